extension Settings {
    /// Those that may change while a server runs.
    static let changeable: [SettingKey] = [
        logLevel.key, queryTimeout.key, slowQueryThreshold.key, slowQueryParameters.key, queryMemory.key, dialect.key,
        bookmarkTimeout.key, lockTimeout.key, isolation.key,
        transactionLimit.key, queryParallelism.key, readOnly.key, drained.key,
    ]

    /// Those that exist once for each identity provider, role or database.
    static let families: [SettingKey] = OIDCSettings.all + RoleSettings.all + DatabaseSettings.all

    static func key(named name: String) -> SettingKey? { all.first { $0.name == name } ?? keyOfFamily(named: name) }

    static func keyOfFamily(named name: String) -> SettingKey? {
        families.lazy.compactMap { family in family.member(in: name).map(family.named) }.first
    }

    /// All others, in the order of the documentation.
    public static let all: [SettingKey] =
        [
            mode.key, location.key, databaseName.key, databaseCommands.key, databaseLimit.key, droppedKeepTime.key,
            primaryCount.key, secondaryCount.key, edition.key, webAddress.key, webPort.key, webAdvertisedAddress.key,
            secureEnabled.key,
            securePort.key, certificate.key, certificateKey.key,
            boltEnabled.key, boltListenAddress.key, boltAdvertisedAddress.key, router.key, routingLifetime.key,
            boltTLSLevel.key,
            boltReceiveTimeout.key,
            boltConnectionLimit.key, connectionLimit.key,
            tuningFile.key, bodyLimit.key, transactionTimeout.key, wadl.key, compatibility.key, defaultLanguage.key,
            elementIDForm.key,
            lookupIndexes.key,
            queryAPIStatuses.key,
            allowedOrigins.key, corsOrigins.key, consoleEngines.key, activityLocation.key, drainDelay.key,
            stopLimit.key, logLevel.key,
            logFile.key, logFormat.key,
            logByteCount.key, logPeriod.key, logFileCount.key, requestLogEnabled.key, requestLogFile.key,
            requestLogFormat.key, requestLogPeriod.key, dumpsConfiguration.key,
            queryThreads.key, queryParallelism.key, queryNiceness.key, queryTimeout.key, slowQueryThreshold.key,
            slowQueryParameters.key, queueTimeout.key,
            memoryBudget.key, memoryOverflow.key, queryMemory.key, spillDirectory.key, spillLimit.key,
            dialect.key, importDirectory.key, csvSources.key, csvBackslashEscapes.key, documentSources.key,
            nodeAutoIndexing.key, nodeKeys.key,
            relationshipAutoIndexing.key,
            relationshipKeys.key, readOnly.key, referenceNode.key, lockTimeout.key, isolation.key, separateBatches.key,
            transactionLimit.key, checkpointThreshold.key, checkpointInterval.key, scrubInterval.key,
            diskReserve.key, transactionLogDirectory.key, logRotation.key,
            logRetention.key, changeAge.key, changeSize.key,
            serverID.key, haServer.key, haListenAddress.key, mayFound.key, waitsForFounders.key, coordinators.key,
            coordinator.key, coordinatorClientPort.key, coordination.key, etcdTLS.key, etcdAuthority.key,
            etcdCertificate.key, etcdKey.key, etcdUser.key, etcdPassword.key,
            peerTLS.key, peerAuthority.key, peerCertificate.key, peerKey.key, peerFallback.key,
            clusterName.key, commitMode.key, pushFactor.key, pushStrategy.key,
            pullInterval.key, branchedDataPolicy.key, comparisonInterval.key,
            heartbeatInterval.key,
            leaseTime.key, syncTimeout.key, writeTimeout.key,
            syncSetMinimum.key, slaveOnly.key, zone.key, commitZones.key, priority.key, failbackDelay.key, drained.key,
            lagLimit.key, stallLimit.key,
            updateMode.key, protocolVersion.key, bookmarkTimeout.key,
            agentCheckPort.key, installation.key, restoreSource.key, restoreKey.key,
            backupEnabled.key, backupAddress.key, backupPort.key, copyRate.key,
            authEnabled.key, failedLoginMaximum.key, loginLockTime.key, passwordLength.key, passwordCost.key,
            privilegesAgeMaximum.key, writesNeedEveryLabel.key,
            secretFile.key,
            securityRules.key, auditLog.key, auditLogLength.key, auditLogCount.key, auditedData.key,
            requiresHTTPS.key, clientAuthority.key, providers.key,
        ] + LDAPSettings.all + ofStandbys
}
