import FileSystem
import Glibc
import Testing

extension EndToEnd {
    /// Certificates for HTTPS that the server makes itself.
    @Suite(.serialized) struct CertificateTests {
        private func openssl(_ arguments: String...) throws -> Program.Outcome {
            try Program.run(
                arguments, program: try #require(findProgram("openssl"), "OpenSSL's command is not installed"))
        }

        private func isValid(_ path: String, days: Int) throws -> Bool {
            try openssl("x509", "-in", path, "-noout", "-checkend", "\(days * 86400)").status == 0
        }

        /// 24.1.3 names both files, and says that they are made where they are not there.
        @Test func certificatesAreMadeWhereTheConfigurationNamesThem() throws {
            let directory = try TestCluster.temporaryDirectory("named-certificate")
            defer { removeTree(directory) }
            let certificate = directory + "/conf/ssl/own.cert"
            let key = directory + "/conf/ssl/own.key"
            let settings = [
                "org.neo4j.server.webserver.https.cert.location=\(certificate)",
                "org.neo4j.server.webserver.https.key.location=\(key)",
            ]
            let server = try ProcessTests.SingleServer(directory: directory, settings: settings)
            #expect(server.output.contains("HTTPS listens"), "\(server.output)")
            // Browsers take 825 days at most.
            #expect(try isValid(certificate, days: 820))
            #expect(try !isValid(certificate, days: 825))
            try server.kill(SIGTERM)

            // Where the key is there, the certificate's name may be wrong: nothing is made, and the key stays.
            let bytes = try POSIXFileSystem().readAll(key)
            try POSIXFileSystem().remove(certificate)
            let lost = try Program.run(
                ["server", "console"] + ProcessTests.SingleServer.settings(directory, port: 0)
                    + settings.flatMap { ["--set", $0] })
            #expect(lost.status == 2 && lost.output.contains(certificate), "\(lost.output)")
            #expect(try POSIXFileSystem().readAll(key) == bytes)
        }

        /// The key may be in use elsewhere, and nowhere else be kept.
        @Test func aKeyWithoutACertificateIsKept() throws {
            let directory = try TestCluster.temporaryDirectory("lost-certificate")
            defer { removeTree(directory) }
            let fileSystem = POSIXFileSystem()
            let (certificate, key) = (directory + "/ssl/snakeoil.cert", directory + "/ssl/snakeoil.key")
            let first = try ProcessTests.SingleServer(directory: directory)
            try first.kill(SIGTERM)
            let bytes = try fileSystem.readAll(key)
            try fileSystem.remove(certificate)
            let second = try ProcessTests.SingleServer(directory: directory)
            #expect(second.output.contains("HTTPS listens"), "\(second.output)")
            #expect(try fileSystem.readAll(key) == bytes)
            #expect(try isValid(certificate, days: 800))
            try second.kill(SIGTERM)

            // One of another kind stays, too.
            try fileSystem.remove(certificate)
            let made = try openssl("genpkey", "-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048", "-out", key)
            #expect(made.status == 0, "\(made.output)")
            let other = try fileSystem.readAll(key)
            let third = try ProcessTests.SingleServer(directory: directory)
            #expect(third.output.contains("no HTTPS: "), "\(third.output)")
            #expect(try fileSystem.readAll(key) == other)
            #expect(!fileSystem.exists(certificate))
            try third.kill(SIGTERM)
        }

        @Test(arguments: [("Martlet, self-signed", true), ("graph.example", false)])
        func onlyItsOwnCertificateIsMadeAnewNearItsEnd(_ name: String, _ isMadeAnew: Bool) throws {
            let directory = try TestCluster.temporaryDirectory("old-certificate")
            defer { removeTree(directory) }
            let fileSystem = POSIXFileSystem()
            let (certificate, key) = (directory + "/ssl/snakeoil.cert", directory + "/ssl/snakeoil.key")
            try fileSystem.createDirectory(directory + "/ssl")
            let made = try openssl(
                "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "10",
                "-subj",
                "/CN=\(name)", "-keyout", key, "-out", certificate)
            #expect(made.status == 0, "\(made.output)")
            let before = try (fileSystem.readAll(certificate), fileSystem.readAll(key))
            let server = try ProcessTests.SingleServer(directory: directory)
            #expect(server.output.contains("HTTPS listens"), "\(server.output)")
            #expect(try (fileSystem.readAll(certificate) != before.0) == isMadeAnew)
            #expect(try fileSystem.readAll(key) == before.1)
            #expect(try isValid(certificate, days: 800) == isMadeAnew)
            try server.kill(SIGTERM)
        }
    }
}
