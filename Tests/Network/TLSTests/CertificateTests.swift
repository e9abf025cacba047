import FileSystem
import Glibc
import TLS
import TestSupport
import Testing

@Suite struct CertificateTests {
    /// Runs OpenSSL's command and returns what it printed.
    private func openssl(_ arguments: [String], in directory: TemporaryDirectory) throws -> String {
        let log = directory.path + "/log"
        let process = try ChildProcess.start("openssl", arguments, outputPath: log, detached: false)
        var status: Int32 = 0
        waitpid(process.processID, &status, 0)
        let output = String(decoding: try POSIXFileSystem().readAll(log), as: UTF8.self)
        #expect(status == 0, "\(output)")
        return output
    }

    @Test func whatIsMadeIsWhatOthersRead() throws {
        let directory = try TemporaryDirectory()
        let made = try SelfMade(names: ["localhost", "127.0.0.1", "::1", "graph.example"], validSeconds: 825 * 86400)
        let path = directory.path + "/made.pem"
        try POSIXFileSystem().replace(path, with: made.certificates.pem)
        let text = try openssl(["x509", "-in", path, "-noout", "-text"], in: directory)
        for part in [
            "Version: 3", "Issuer: CN = a test", "Subject: CN = a test", "prime256v1", "CA:FALSE", "Digital Signature",
            "TLS Web Server Authentication", "ecdsa-with-SHA256",
            "DNS:localhost, IP Address:127.0.0.1, IP Address:0:0:0:0:0:0:0:1, DNS:graph.example",
        ] { #expect(text.contains(part), "\(part) is missing in \(text)") }

        let again = try Certificates(pem: made.certificates.pem)
        #expect(again.isSelfSigned(commonName: "a test") && !again.isSelfSigned(commonName: "another"))
        #expect(again.isValid(afterSeconds: 824 * 86400) && !again.isValid(afterSeconds: 825 * 86400))
        let key = try PrivateKey(pem: made.key.pem)
        #expect(key.isP256)
        #expect(String(decoding: try key.pem, as: UTF8.self).hasPrefix("-----BEGIN PRIVATE KEY-----\n"))
    }

    @Test func keysOfAllFormsAreRead() throws {
        let directory = try TemporaryDirectory()
        let path = directory.path + "/key"
        let fileSystem = POSIXFileSystem()
        // Parameters before the key, as the command writes them.
        _ = try openssl(["ecparam", "-name", "prime256v1", "-genkey", "-out", path], in: directory)
        #expect(try PrivateKey(pem: fileSystem.readAll(path)).isP256)
        _ = try openssl(["genrsa", "-traditional", "-out", path, "2048"], in: directory)
        #expect(try !PrivateKey(pem: fileSystem.readAll(path)).isP256)
        _ = try openssl(["genpkey", "-algorithm", "ed25519", "-out", path], in: directory)
        #expect(try !PrivateKey(pem: fileSystem.readAll(path)).isP256)
        // Behind a certificate in the same file.
        let made = try SelfMade()
        #expect(try PrivateKey(pem: made.certificates.pem + made.key.pem).isP256)
        #expect(try Certificates(pem: made.key.pem + made.certificates.pem).isSelfSigned(commonName: "a test"))
        // Nobody is asked for a passphrase.
        _ = try openssl(["genrsa", "-aes128", "-passout", "pass:secret", "-out", path, "2048"], in: directory)
        #expect(throws: TLSError.self) { try PrivateKey(pem: fileSystem.readAll(path)) }
    }

    @Test func brokenFilesAreErrors() throws {
        let made = try SelfMade()
        let (certificate, key) = (try made.certificates.pem, try made.key.pem)
        #expect(throws: TLSError(.unusable, "found none")) { try Certificates(pem: []) }
        #expect(throws: TLSError(.unusable, "found none")) { try Certificates(pem: key) }
        #expect(throws: TLSError.self) { try PrivateKey(pem: certificate) }
        // One good certificate does not excuse the next.
        #expect(throws: TLSError.self) {
            try Certificates(pem: certificate + certificate.prefix(certificate.count / 2))
        }
        for seed in 0..<500 as Range<UInt64> {
            var generator = SeededGenerator(seed: seed)
            var bytes = seed % 2 == 0 ? certificate : key
            for _ in 0..<3 {
                bytes[Int.random(in: 0..<bytes.count, using: &generator)] = UInt8.random(
                    in: .min ... .max, using: &generator)
            }
            // Whatever it is, it can be shown or it cannot.
            if let odd = try? Certificates(pem: bytes) {
                _ = try? TLSContext(identity: .init(certificates: odd, key: made.key), trust: .authorities(odd))
            }
            if let odd = try? PrivateKey(pem: bytes) {
                _ = try? TLSContext(identity: .init(certificates: made.certificates, key: odd), trust: .nobody)
            }
        }
        let other = try SelfMade()
        #expect(throws: TLSError(.unusable, "KEY_VALUES_MISMATCH")) {
            try TLSContext(identity: .init(certificates: made.certificates, key: other.key), trust: .nobody)
        }
    }
}
