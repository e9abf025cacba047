extension QueryStatistics {
    /// The notifications that arose while the query ran. They are placed at its beginning.
    package var notifications: [QueryNotification] {
        warnings.map { QueryNotification(subject: .procedureWarning($0), offset: 0, position: (line: 1, column: 1)) }
    }
}
