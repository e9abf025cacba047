internal import Authentication
internal import GraphModel
internal import Security

/// The keys of the directory. Those that Neo4j has too have its names.
enum LDAPSettings {
    static let all: [SettingKey] = [
        hosts.key, startsTLS.key, authority.key, connectionTimeout.key, readTimeout.key, mechanism.key,
        entryTemplate.key,
        searchesEntry.key, nameAttribute.key, usesSystemAccount.key, systemName.key, systemPassword.key, searchBase.key,
        userFilter.key, groupAttributes.key, searchesGroups.key, groupFilter.key, mapping.key, permittedGroup.key,
        isCached.key, lifetime.key, cachedCount.key,
    ]

    static let hosts: OptionalSetting<[DirectoryHost]> = OptionalSetting(
        "dbms.security.ldap.host",
        allowed: "ldaps://host:port or ldap://host:port, separated by commas; the port may be left out",
        "Servers of the directory. When one fails, the next is asked",
        parse: { text in
            let names = Parse.names(text) ?? []
            let hosts = names.compactMap(DirectoryHost.init)
            return hosts.isEmpty || hosts.count < names.count ? nil : hosts
        })
    static let startsTLS: Setting<Bool> = Setting(
        "dbms.security.ldap.use_starttls", default: "false", allowed: "true or false",
        "Whether connections to ldap:// change to TLS first", parse: Parse.boolean)
    static let authority: OptionalSetting<String> = OptionalSetting(
        "martlet.security.ldap.ca_file", allowed: "a path",
        "Authorities of the directory's certificate, in PEM; absent: those of the system", parse: Parse.text)
    static let connectionTimeout: Setting<Milliseconds> = Setting(
        "dbms.security.ldap.connection_timeout", default: "5s", allowed: "a duration above 0",
        "Longest wait for a connection to one of its servers", parse: Parse.positiveDuration)
    static let readTimeout: Setting<Milliseconds> = Setting(
        "dbms.security.ldap.read_timeout", default: "5s", allowed: "a duration above 0",
        "Longest time that this server may then take for one login", parse: Parse.positiveDuration)
    static let mechanism: Setting<String> = Setting(
        "dbms.security.ldap.authentication.mechanism", default: "simple", allowed: "simple",
        "How passwords are checked. There is no SASL", parse: { $0.lowercased() == "simple" ? $0 : nil })
    static let entryTemplate: Setting<String> = Setting(
        "dbms.security.ldap.authentication.user_dn_template", default: "uid={0},ou=users,dc=example,dc=com",
        allowed: "a text with {0} for the user's name", "The name with which a user binds", parse: template)
    static let searchesEntry: Setting<Bool> = Setting(
        "dbms.security.ldap.authentication.search_for_attribute", default: "false", allowed: "true or false",
        "Whether the system account searches for that name instead", parse: Parse.boolean)
    static let nameAttribute: Setting<String> = Setting(
        "dbms.security.ldap.authentication.attribute", default: "samaccountname", allowed: "the name of an attribute",
        "The attribute by which it searches", parse: Parse.text)
    static let usesSystemAccount: Setting<Bool> = Setting(
        "dbms.security.ldap.authorization.use_system_account", default: "false", allowed: "true or false",
        "Whether a system account reads the groups, and not the user", parse: Parse.boolean)
    static let systemName: OptionalSetting<String> = OptionalSetting(
        "dbms.security.ldap.authorization.system_username", allowed: "a distinguished name", "That account",
        parse: Parse.text)
    static let systemPassword: OptionalSetting<String> = OptionalSetting(
        "dbms.security.ldap.authorization.system_password", allowed: "a text", "Its password", isSecret: true,
        parse: Parse.text)
    static let searchBase: Setting<String> = Setting(
        "dbms.security.ldap.authorization.user_search_base", default: "ou=users,dc=example,dc=com",
        allowed: "a distinguished name", "Below which users and groups are searched for", parse: Parse.text)
    static let userFilter: Setting<String> = Setting(
        "dbms.security.ldap.authorization.user_search_filter", default: "(&(objectClass=*)(uid={0}))",
        allowed: "a filter with {0} for the user's name",
        "Finds the user's entry. Unless it finds exactly one, the login is refused",
        parse: template)
    static let groupAttributes: Setting<[String]> = Setting(
        "dbms.security.ldap.authorization.group_membership_attributes", default: "memberOf",
        allowed: "names separated by commas", "The attributes of that entry that name groups", parse: Parse.names)
    static let searchesGroups: Setting<Bool> = Setting(
        "dbms.security.ldap.authorization.nested_groups_enabled", default: "false", allowed: "true or false",
        "Whether the groups are searched for instead", parse: Parse.boolean)
    static let groupFilter: Setting<String> = Setting(
        "dbms.security.ldap.authorization.nested_groups_search_filter",
        default: "(&(objectclass=group)(member:1.2.840.113556.1.4.1941:={0}))",
        allowed: "a filter with {0} for the name of the user's entry",
        "Finds the groups. The default is for Active Directory",
        parse: template)
    static let mapping: OptionalSetting<GroupMapping> = OptionalSetting(
        "dbms.security.ldap.authorization.group_to_role_mapping",
        allowed: #"as in "cn=a,dc=org"=reader; "cn=b,dc=org"=editor,own"#,
        "The roles that groups give; absent: none", parse: { GroupMapping($0) })
    static let permittedGroup: OptionalSetting<String> = OptionalSetting(
        "dbms.security.ldap.authorization.access_permitted_group", allowed: "a distinguished name, or nothing",
        "Only its members may log in", parse: { $0 })
    static let isCached: Setting<Bool> = Setting(
        "dbms.security.ldap.authentication.cache_enabled", default: "true", allowed: "true or false",
        "Whether a login is remembered. Otherwise the directory is asked for each new connection", parse: Parse.boolean)
    static let lifetime: Setting<Milliseconds> = Setting(
        "dbms.security.auth_cache_ttl", default: "10m", allowed: "a duration of 1s or more",
        "After how long the directory is asked again about a password and its groups",
        parse: { Parse.positiveDuration($0).flatMap { $0 >= 1000 ? $0 : nil } })
    static let cachedCount: Setting<Int> = Setting(
        "dbms.security.auth_cache_max_capacity", default: "10000", allowed: "1 to 1000000",
        "Logins of the directory that are remembered meanwhile", parse: Parse.integer(1...1_000_000))

    private static func template(_ text: String) -> String? { text.contains("{0}") ? text : nil }
}

extension Directory.Options {
    /// Throws `.configuration`.
    init(_ configuration: Configuration) throws(GraphError) {
        self.init()
        hosts = try configuration.required(LDAPSettings.hosts, because: configuration.naming("ldap"))
        startsTLS = configuration.value(LDAPSettings.startsTLS)
        authorityPath = configuration.path(LDAPSettings.authority)
        connectionTimeout = configuration.value(LDAPSettings.connectionTimeout)
        readTimeout = configuration.value(LDAPSettings.readTimeout)
        lifetime = configuration.value(LDAPSettings.lifetime)
        cachedCountMaximum =
            configuration.value(LDAPSettings.isCached) ? configuration.value(LDAPSettings.cachedCount) : 0

        entryTemplate = configuration.value(LDAPSettings.entryTemplate)
        if configuration.value(LDAPSettings.searchesEntry) {
            nameAttribute = configuration.value(LDAPSettings.nameAttribute)
        }
        if nameAttribute != nil || configuration.value(LDAPSettings.usesSystemAccount) {
            let reason = "the system account searches the directory"
            systemAccount = (
                try configuration.required(LDAPSettings.systemName, because: reason),
                try configuration.required(LDAPSettings.systemPassword, because: reason)
            )
        }
        searchBase = configuration.value(LDAPSettings.searchBase)
        userFilter = configuration.value(LDAPSettings.userFilter)
        groupAttributes = configuration.value(LDAPSettings.groupAttributes)
        if configuration.value(LDAPSettings.searchesGroups) {
            groupFilter = configuration.value(LDAPSettings.groupFilter)
        }
        permittedGroup = configuration.value(LDAPSettings.permittedGroup).flatMap(Parse.text)
        mapping = configuration.value(LDAPSettings.mapping)
    }
}
