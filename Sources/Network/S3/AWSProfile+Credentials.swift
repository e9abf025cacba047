internal import FileSystem
internal import GraphModel

// Which identity a profile stands for, in the order of AWS's tools. An identity that is named but cannot be had is an
// error: going on to the next source would sign as somebody else, such as the machine.
extension AWSProfile {
    /// Keys of sources that take a login in a browser or a code from a device.
    private static let interactiveKeys = [
        "sso_session", "sso_start_url", "sso_role_name", "login_session", "mfa_serial",
    ]

    /// Throws `.unavailable` when another try may help, and `.configuration` otherwise.
    func credentials() throws(GraphError) -> Credentials {
        if let found = try keysOfEnvironment() { return found }
        if name != "default" { try requireExisting() }
        if let found = try ownCredentials(after: []) { return found }
        if let unreadable { throw refusal("\(unreadable)") }
        if let found = try temporary.ofContainer() { return found }
        if let found = try temporary.ofInstance() { return found }
        throw GraphError(
            .configuration,
            "there are no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the profile \(name) keys in ~/.aws/credentials"
        )
    }

    private var temporary: TemporaryCredentials {
        TemporaryCredentials(
            environment: environment, settings: settings, region: region ?? "us-east-1", authorityPath: authorityPath)
    }

    /// nil if the profile names no source.
    ///
    /// - Parameter chain: the profiles whose `source_profile` has led here.
    private func ownCredentials(after chain: [String]) throws(GraphError) -> Credentials? {
        let keys = { () throws(GraphError) in
            try self.keys(in: settings, "aws_access_key_id", "aws_secret_access_key", "aws_session_token")
        }
        // The keys of a source go before its role. That is how a profile can be its own source.
        if !chain.isEmpty, let found = try keys() { return found }
        if let role = settings["role_arn"], settings["source_profile"] ?? settings["credential_source"] != nil {
            try requireUnattended()
            return try temporary.assuming(role, as: try sourceOfRole(after: chain))
        }
        if let found = try temporary.ofWebIdentity() { return found }
        if settings["role_arn"] != nil {
            throw refusal("role_arn needs source_profile, credential_source or web_identity_token_file")
        }
        if let found = try keys() { return found }
        if let found = try temporary.ofProcess() { return found }
        try requireUnattended()
        return nil
    }

    /// The credentials with which the profile's role is assumed.
    private func sourceOfRole(after chain: [String]) throws(GraphError) -> Credentials {
        let found: Credentials?
        switch (settings["source_profile"], settings["credential_source"]) {
        case (let source?, nil):
            guard !chain.contains(name) else { throw refusal("source_profile=\(source) leads in a circle") }
            let profile = AWSProfile(named: source)
            try profile.requireExisting()
            found = try profile.ownCredentials(after: chain + [name])
        case (nil, "Environment"): found = try keysOfEnvironment()
        case (nil, "EcsContainer"): found = try temporary.ofContainer()
        case (nil, "Ec2InstanceMetadata"): found = try temporary.ofInstance()
        default:
            throw refusal(
                "name either source_profile, or Environment, EcsContainer or Ec2InstanceMetadata as credential_source")
        }
        guard let found else {
            let key = settings["source_profile"] == nil ? "credential_source" : "source_profile"
            throw refusal("\(key)=\(settings[key] ?? "") has no credentials with which to assume role_arn")
        }
        return found
    }

    private func keysOfEnvironment() throws(GraphError) -> Credentials? {
        try keys(in: environment, "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")
    }

    private func keys(
        in values: [String: String], _ idName: String, _ secretName: String, _ tokenName: String
    ) throws(GraphError) -> Credentials? {
        guard let id = values[idName] else { return nil }
        guard let secret = values[secretName] else {
            throw GraphError(.configuration, "no credentials for S3: \(idName) is set, but \(secretName) is not")
        }
        return Credentials(id: id, secret: secret, sessionToken: values[tokenName])
    }

    private func requireExisting() throws(GraphError) {
        guard !exists else { return }
        throw refusal(
            unreadable.map { "\($0)" }
                ?? "AWS_PROFILE or source_profile names it, but it is neither in ~/.aws/config nor in ~/.aws/credentials"
        )
    }

    private func requireUnattended() throws(GraphError) {
        guard let key = Self.interactiveKeys.first(where: settings.keys.contains) else { return }
        throw refusal(
            "\(key) is not supported. Use another profile with credential_process=aws configure export-credentials --profile \(name)"
        )
    }

    private func refusal(_ reason: String) -> GraphError {
        GraphError(.configuration, "no credentials for S3 from the profile \(name): \(reason)")
    }
}
