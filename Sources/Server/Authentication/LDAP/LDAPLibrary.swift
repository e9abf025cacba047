internal import FileSystem
internal import Glibc
internal import GraphModel

/// The functions of OpenLDAP's `libldap`. It is loaded only where a directory is configured: it brings a dozen libraries with
/// it, and its name differs between distributions.
struct LDAPLibrary: Sendable {
    typealias Handle = OpaquePointer
    typealias Text = UnsafePointer<CChar>?
    /// What is never given.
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
            _ namesOnly: Int32, _ controls: UnsafePointer<Handle?>?, Unused, _ timeout: Unused, _ countMaximum: Int32,
            UnsafeMutablePointer<Handle?>
        ) -> Int32
    let firstEntry: @convention(c) (Handle, Handle?) -> Handle?
    let nextEntry: @convention(c) (Handle, Handle) -> Handle?
    let nameOfEntry: @convention(c) (Handle, Handle) -> UnsafeMutablePointer<CChar>?
    let firstAttribute:
        @convention(c) (Handle, Handle, _ cursor: UnsafeMutablePointer<Handle?>) -> UnsafeMutablePointer<CChar>?
    let nextAttribute: @convention(c) (Handle, Handle, _ cursor: Handle?) -> UnsafeMutablePointer<CChar>?
    let freeCursor: @convention(c) (Handle?, _ withBuffer: Int32) -> Void
    /// A cookie is a `berval`: its length, and its address.
    let makePageControl:
        @convention(c) (
            Handle, _ count: Int32, _ cookie: UnsafePointer<UInt>?, _ isCritical: Int32, UnsafeMutablePointer<Handle?>
        ) -> Int32
    let readPageControl:
        @convention(c) (Handle, Handle, _ estimate: UnsafeMutablePointer<Int32>, _ cookie: UnsafeMutablePointer<UInt>)
            -> Int32
    let readResult:
        @convention(c) (
            Handle, Handle?, Unused, Unused, Unused, Unused, _ controls: UnsafeMutablePointer<Handle?>, _ frees: Int32
        ) -> Int32
    let findControl: @convention(c) (_ name: Text, _ controls: Handle?, Unused) -> Handle?
    let freeControl: @convention(c) (Handle?) -> Void
    let freeControls: @convention(c) (Handle?) -> Void
    /// Ends with nil.
    let values:
        @convention(c) (Handle, Handle, _ attribute: Text) -> UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>?
    let freeValues: @convention(c) (UnsafeMutableRawPointer?) -> Void
    let freeMemory: @convention(c) (UnsafeMutableRawPointer?) -> Void
    let freeMessage: @convention(c) (Handle?) -> Int32
    let unbind: @convention(c) (Handle, Unused, Unused) -> Int32
    let describe: @convention(c) (Int32) -> Text
    /// What the library would look for in the certificate of `localhost`; nil where it cannot be kept from that.
    let machineName: String?

    /// The same for the whole process, once it is known.
    private static let replacedName: BriefMutex<String?> = BriefMutex(nil)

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
        firstAttribute = try function("ldap_first_attribute")
        nextAttribute = try function("ldap_next_attribute")
        freeCursor = try function("ber_free")
        makePageControl = try function("ldap_create_page_control")
        readPageControl = try function("ldap_parse_pageresponse_control")
        readResult = try function("ldap_parse_result")
        findControl = try function("ldap_control_find")
        freeControl = try function("ldap_control_free")
        freeControls = try function("ldap_controls_free")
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
        machineName = Self.replaceMachineName(in: library)
    }

    /// Has the library take `localhost` as it takes any other host. Returns the name that it had in its place.
    private static func replaceMachineName(in library: UnsafeMutableRawPointer) -> String? {
        guard let symbol = dlsym(library, "ldap_int_hostname") else { return nil }
        let variable = symbol.assumingMemoryBound(to: UnsafeMutablePointer<CChar>?.self)
        return replacedName.withLock { name in
            if name == nil, let old = variable.pointee {
                name = String(cString: old)
                variable.pointee = strdup("localhost")
            }
            return name
        }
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
    static let onlyBase: Int32 = 0
    static let subtree: Int32 = 2
    static let pagedResults: String = "1.2.840.113556.1.4.319"
    static let demandCertificate: Int32 = 2
    static let tls12: Int32 = 0x0303
    /// The results of a bind that mean the user: locked, unknown, misspelt, without a password, wrong password, disabled.
    static let refusalsOfUser: [Int32] = [19, 32, 34, 48, 49, 53]
}
