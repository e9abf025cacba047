extension QueryStatistics {
    /// The notifications that arose while the query ran. They are placed at its beginning.
    package var notifications: [QueryNotification] {
        var subjects = warnings.map(QueryNotification.Subject.procedureWarning)
        if !missingParameters.isEmpty { subjects.append(.parametersNotProvided(missingParameters)) }
        if let reasonForNoChange { subjects.append(reasonForNoChange) }
        return subjects.map { QueryNotification(subject: $0, offset: 0, position: (line: 1, column: 1)) }
    }
}
