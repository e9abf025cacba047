extension QueryNotification {
    /// A notification with the codes by which Neo4j's clients know it.
    package struct Wording {
        package let code: String
        /// The GQL status.
        package let status: String
        package let severity: String
        package let category: String
        package let title: String
        package let description: String

        private enum Severity: String {
            case warning = "WARNING"
            case information = "INFORMATION"
        }

        package init(_ subject: QueryNotification.Subject) {
            switch subject {
            case .unknownLabel(let name): self.init(unknown: "label", name, "UnknownLabelWarning", status: "01N50")
            case .unknownType(let name):
                self.init(unknown: "relationship type", name, "UnknownRelationshipTypeWarning", status: "01N51")
            case .unknownProperty(let name):
                self.init(unknown: "property key", name, "UnknownPropertyKeyWarning", status: "01N52")
            case .unsatisfiableTypes:
                self.init(
                    "Statement.UnsatisfiableRelationshipTypeExpression", status: "01N61", .warning, "GENERIC",
                    title: "No relationship can match this pattern.",
                    "A relationship has exactly one type. For one of several, write A|B.")
            case .repeatedRelationship(let name):
                self.init(
                    "Statement.RepeatedRelationshipReference", status: "01N63", .warning, "GENERIC",
                    title: "No path can match this pattern.",
                    "A MATCH uses each relationship once, and `\(name)` stands for two. Give one another name.")
            case .hintedIndexNotFound(let labelOrType, let keys):
                self.init(
                    "Schema.HintedIndexNotFound", status: "01N31", .warning, "HINT",
                    title: "A hint names an index that does not exist.",
                    "There is no index on :\(labelOrType)(\(keys.joined(separator: ", "))). SHOW INDEXES lists them.")
            case .hintNotObeyed(let hint, let reason):
                self.init(
                    "Statement.DirectiveIgnored", status: "03000", .information, "HINT",
                    title: "A hint or an option has no effect.", "The plan does not follow \(hint): \(reason).")
            case .ignoredDirective(let name):
                self.init(
                    "Statement.DirectiveIgnored", status: "03000", .information, "HINT",
                    title: "A hint or an option has no effect.",
                    "The database chooses its plans and index structures itself, and ignores \(name).")
            case .unknownOption(let name):
                self.init(
                    "Statement.UnknownOption", status: "01000", .warning, "UNRECOGNIZED",
                    title: "The statement has an unknown option.",
                    "The option `\(name)` is unknown and has no effect. Check its spelling.")
            case .procedureWarning(let text):
                self.init(
                    "Procedure.ProcedureWarning", status: "01N62", .warning, "GENERIC",
                    title: "A procedure or function did not do all that it was asked.", text)
            case .parametersNotProvided(let names):
                self.init(
                    "Statement.ParameterNotProvided", status: "01N60", .warning, "GENERIC",
                    title: "The statement uses a parameter that was not given.",
                    "It could not run without a value for: \(names.joined(separator: ", ")).")
            case .ruleExists:
                self.init(
                    "Schema.IndexOrConstraintAlreadyExists", status: "00NA0", .information, "SCHEMA",
                    title: "The statement has no effect.",
                    "An index or a constraint of this name or kind exists already.")
            case .ruleDoesNotExist:
                self.init(
                    "Schema.IndexOrConstraintDoesNotExist", status: "00NA1", .information, "SCHEMA",
                    title: "The statement has no effect.", "There is no index or constraint of this name.")
            case .requestCommitted(let text):
                self.init(
                    "Request.AlreadyCommitted", status: "03N00", .information, "GENERIC",
                    title: "The request was committed before.", text)
            case .unboundedShortestPath:
                self.init(
                    "Statement.UnboundedVariableLengthPattern", status: "03N91", .information, "PERFORMANCE",
                    title: "A shortest path has no upper bound.",
                    "Where there is no path, the search visits all that it can reach. Bound it, as in [*..10].")
            case .cartesianProduct:
                self.init(
                    "Statement.CartesianProduct", status: "03N90", .information, "PERFORMANCE",
                    title: "The query builds a cartesian product.",
                    "Parts of this pattern are not connected. Each match of one is paired with all of the other.")
            }
        }

        private init(unknown kind: String, _ name: String, _ code: String, status: String) {
            self.init(
                "Statement." + code, status: status, .warning, "UNRECOGNIZED",
                title: "The query names an unknown \(kind).",
                "The database has no \(kind) `\(name)`. Check its spelling.")
        }

        private init(
            _ code: String, status: String, _ severity: Severity, _ category: String, title: String,
            _ description: String
        ) {
            self.code = "Neo.ClientNotification." + code
            self.status = status
            self.severity = severity.rawValue
            self.category = category
            self.title = title
            self.description = description
        }
    }
}
