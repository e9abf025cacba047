/// Which notifications a client wants. Over Bolt it says so for its connection, and may say otherwise for a transaction.
package struct NotificationFilter: Sendable {
    /// `OFF`, `WARNING` or `INFORMATION`.
    package var minimumSeverity: String?
    package var disabledCategories: [String]?

    package init(minimumSeverity: String? = nil, disabledCategories: [String]? = nil) {
        self.minimumSeverity = minimumSeverity
        self.disabledCategories = disabledCategories
    }

    /// Takes from another filter what this one leaves open.
    package func completed(by other: NotificationFilter) -> NotificationFilter {
        NotificationFilter(
            minimumSeverity: minimumSeverity ?? other.minimumSeverity,
            disabledCategories: disabledCategories ?? other.disabledCategories)
    }

    package func admits(_ notification: QueryNotification) -> Bool {
        let wording = QueryNotification.Wording(notification.subject)
        if minimumSeverity == "OFF" || minimumSeverity == "WARNING" && wording.severity != "WARNING" { return false }
        return !(disabledCategories ?? []).contains(wording.category)
    }
}
