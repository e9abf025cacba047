internal import Glibc
internal import GraphModel

/// The functions of OpenLDAP's `libldap`. It is loaded only where a directory is configured: it brings a dozen libraries with
/// it, and its name differs between distributions.
struct LDAPLibrary: Sendable {
    typealias Handle = OpaquePointer
    typealias Text = UnsafePointer<CChar>?
    /// Controls, which are never given.
    typealias Unused = UnsafeRawPointer?

    let initWithSocket: @convention(c) (Int32, _ transport: Int32, _ url: Text, UnsafeMutablePointer<Handle?>) -> Int32
    let setOption: @convention(c) (Handle, Int32, UnsafeRawPointer?) -> Int32
    let installTLS: @convention(c) (Handle) -> Int32
    let startTLS: @convention(c) (Handle, Unused, Unused) -> Int32
    let bind: @convention(c) (Handle, _ name: Text, _ password: Text) -> Int32
    let search:
        @convention(c) (
            Handle, _ base: Text, _ scope: Int32, _ filter: Text,
            _ attributes: UnsafePointer<UnsafeMutablePointer<CChar>?>,
            _ namesOnly: Int32, Unused, Unused, _ timeout: Unused, _ countMaximum: Int32, UnsafeMutablePointer<Handle?>
        ) -> Int32
    let firstEntry: @convention(c) (Handle, Handle?) -> Handle?
    let nextEntry: @convention(c) (Handle, Handle) -> Handle?
    let nameOfEntry: @convention(c) (Handle, Handle) -> UnsafeMutablePointer<CChar>?
    /// Ends with nil.
    let values:
        @convention(c) (Handle, Handle, _ attribute: Text) -> UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>?
    let freeValues: @convention(c) (UnsafeMutableRawPointer?) -> Void
    let freeMemory: @convention(c) (UnsafeMutableRawPointer?) -> Void
    let freeMessage: @convention(c) (Handle?) -> Int32
    let unbind: @convention(c) (Handle, Unused, Unused) -> Int32
    let describe: @convention(c) (Int32) -> Text

    /// From OpenLDAP 2.5 on, the library without `_r` serves several threads.
    private static let fileNames: [String] = ["libldap.so.2", "libldap-2.5.so.0", "libldap_r-2.4.so.2"]

    /// Throws `.configuration`.
    init() throws(GraphError) {
        let missing = GraphError(
            .configuration,
            "LDAP needs OpenLDAP's library, and none of \(Self.fileNames.joined(separator: ", ")) can be used: install it; Debian 12 has it in libldap-2.5-0"
        )
        guard let library = Self.fileNames.lazy.compactMap({ dlopen($0, RTLD_NOW) }).first else { throw missing }
        func function<Function>(_ name: String) throws(GraphError) -> Function {
            guard let symbol = dlsym(library, name) else { throw missing }
            return unsafeBitCast(symbol, to: Function.self)
        }
        initWithSocket = try function("ldap_init_fd")
        setOption = try function("ldap_set_option")
        installTLS = try function("ldap_install_tls")
        startTLS = try function("ldap_start_tls_s")
        bind = try function("ldap_simple_bind_s")
        search = try function("ldap_search_ext_s")
        firstEntry = try function("ldap_first_entry")
        nextEntry = try function("ldap_next_entry")
        nameOfEntry = try function("ldap_get_dn")
        values = try function("ldap_get_values")
        freeValues = try function("ldap_value_free")
        freeMemory = try function("ldap_memfree")
        freeMessage = try function("ldap_msgfree")
        unbind = try function("ldap_unbind_ext")
        describe = try function("ldap_err2string")

        // The first call sets the library up, and must not race with another.
        let getOption: @convention(c) (Handle?, Int32, UnsafeMutableRawPointer) -> Int32 = try function(
            "ldap_get_option")
        var version: Int32 = 0
        _ = getOption(nil, Option.protocolVersion, &version)
    }

    // The numbers of ldap.h.

    enum Option {
        static let protocolVersion: Int32 = 0x0011
        static let referrals: Int32 = 0x0008
        static let authorityFile: Int32 = 0x6002
        static let requiresCertificate: Int32 = 0x6006
        static let tlsVersionMinimum: Int32 = 0x6007
        static let newTLSContext: Int32 = 0x600F
    }

    static let tcp: Int32 = 1
    static let subtree: Int32 = 2
    static let demandCertificate: Int32 = 2
    static let tls12: Int32 = 0x0303
    /// The results of a bind that mean the user: locked, unknown, misspelt, without a password, wrong password, disabled.
    static let refusalsOfUser: [Int32] = [19, 32, 34, 48, 49, 53]
}
