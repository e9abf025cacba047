internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.nodes.group`: a virtual node for each label and set of values, and a virtual relationship for each type that leads
/// from one such group to another.
struct NodeGrouping {
    static let procedure: UserProcedure = UserProcedure(
        "apoc.nodes.group",
        [
            .strings("labels"), .strings("groupByProperties"),
            Parameter("aggregations", .maps, byDefault: .list([countsMembers, countsMembers])), .config,
        ],
        gives: ["nodes": .nodes, "relationships": .relationships, "node": .node, "relationship": .relationship],
        "A summary of the graph, with a virtual node for each label and set of values."
    ) { context, arguments throws(GraphError) in
        let aggregations = try arguments.list(2)
        let nodeColumns = try GroupSummary.Column.all(in: aggregations.first ?? countsMembers, arguments)
        let linkColumns = try GroupSummary.Column.all(in: aggregations.dropFirst().first ?? countsMembers, arguments)
        let settings = try arguments.options(3, context) { options throws(GraphError) in try Settings(&options) }
        var labels = try arguments.labels(0)
        if labels.contains("*") { labels = context.counts(.label).map(\.name) }
        var grouping = NodeGrouping(context: context, settings: settings, keys: try arguments.strings(1))
        for label in labels.map(CodeUnitKey.init).distinct { try grouping.addNodes(label.text, nodeColumns) }
        try grouping.addRelationships(linkColumns)
        return try grouping.rows()
    }

    private static let countsMembers: Value = .map(["*": .string("count")])

    private struct Settings {
        let includedTypes: Set<CodeUnitKey>?
        let excludedTypes: Set<CodeUnitKey>
        let keepsLoops: Bool
        let keepsOrphans: Bool
        let groupCountMaximum: Int
        let linkCountMaximum: Int
        let linksPerGroupMaximum: Int
        /// Such as `{`Person.count_*.min`: 2}`. Without a label or type a bound holds for all.
        let bounds: MapValue

        init(_ options: inout ProcedureOptions) throws(GraphError) {
            includedTypes = try options.strings("includeRels").map { Set($0.map(CodeUnitKey.init)) }
            excludedTypes = Set((try options.strings("excludeRels") ?? []).map(CodeUnitKey.init))
            keepsLoops = try options.boolean("selfRels") ?? true
            keepsOrphans = try options.boolean("orphans") ?? true
            groupCountMaximum = Self.limit(try options.integer("limitNodes"))
            linkCountMaximum = Self.limit(try options.integer("limitRels"))
            linksPerGroupMaximum = Self.limit(try options.integer("relsPerNode"))
            let filter = options.value("filter") ?? .noOptions
            guard case .map(let map) = filter else { throw options.wrong("filter", "a map", filter) }
            bounds = map
        }

        private static func limit(_ given: Int?) -> Int { given.flatMap { $0 < 0 ? nil : $0 } ?? .max }

        func admits(type: CodeUnitKey) -> Bool {
            (includedTypes?.contains(type) ?? true) && !excludedTypes.contains(type)
        }

        func admits(_ entries: [MapEntry], of owner: String) -> Bool {
            entries.allSatisfy { key, value in
                guard let number = value.asDouble else { return true }
                func bound(_ side: String) -> Double? {
                    (bounds["\(owner).\(key).\(side)"] ?? bounds["\(key).\(side)"])?.asDouble
                }
                return number >= bound("min") ?? -.infinity && number <= bound("max") ?? .infinity
            }
        }
    }

    private struct Group {
        let label: String
        let values: [Value]
        var summary: GroupSummary
    }

    /// The relationships of one type from one group to another.
    private struct Link: Hashable {
        let start: Int
        let end: Int
        let type: CodeUnitKey
    }

    /// An entry of a table that is half full, its small array, and the id in a sorted list.
    private static let memberByteCount: Int = 96

    private let context: any ProcedureContext
    private let settings: Settings
    private let keys: [String]
    private var groups: [Group] = []
    private var groupsOfNodes: [NodeID: [Int]] = [:]
    private var links: [(link: Link, summary: GroupSummary)] = []

    private init(context: any ProcedureContext, settings: Settings, keys: [String]) {
        self.context = context
        self.settings = settings
        self.keys = keys
    }

    private mutating func addNodes(_ label: String, _ columns: [GroupSummary.Column]) throws(GraphError) {
        let context = context
        guard let token = context.transaction.token(.label, label) else { return }
        var places: [[Value]: Int] = [:]
        try context.forEachNode(label: token) { node throws(GraphError) in
            let properties = MapValue(try context.properties(of: .node(node)))
            let values = keys.map { properties[$0] ?? .null }
            let place = places[values] ?? groups.count
            if place == groups.count {
                try context.hold(values.reduce(0) { $0 + ValueFootprint.element + $1.byteCount })
                places[values] = place
                groups.append(Group(label: label, values: values, summary: try GroupSummary(columns, context)))
            }
            try groups[place].summary.add(properties, context)
            try context.hold(Self.memberByteCount)
            groupsOfNodes[node, default: []].append(place)
            context.releaseReads()
        }
    }

    private mutating func addRelationships(_ columns: [GroupSummary.Column]) throws(GraphError) {
        var places: [Link: Int] = [:]
        for node in groupsOfNodes.keys.sorted(by: { $0.rawValue < $1.rawValue }) {
            for record in try context.relationships(of: node, .outgoing) {
                let type = CodeUnitKey(context.type(of: record))
                guard let ends = groupsOfNodes[record.end], settings.admits(type: type) else { continue }
                let properties = MapValue(try context.properties(of: .relationship(record.id)))
                for start in groupsOfNodes[node, default: []] {
                    for end in ends where settings.keepsLoops || start != end {
                        let link = Link(start: start, end: end, type: type)
                        let place = places[link] ?? links.count
                        if place == links.count {
                            places[link] = place
                            links.append((link, try GroupSummary(columns, context)))
                        }
                        try links[place].summary.add(properties, context)
                    }
                }
                context.releaseReads()
            }
        }
    }

    /// As in APOC, the first row of a group has all relationships that leave it, and each further one has a row of its own.
    private func rows() throws(GraphError) -> [[Value]] {
        var nodes: [Int: NodeID] = [:]
        for (place, group) in groups.enumerated() where nodes.count < settings.groupCountMaximum {
            let entries: [MapEntry] = zip(keys, group.values).map { ($0, $1) } + group.summary.entries
            guard settings.admits(entries, of: group.label) else { continue }
            nodes[place] = try context.addVirtualNode(labels: [group.label], context.properties(of: .merged(entries)))
        }
        var leaving = [[Value]](repeating: [], count: groups.count)
        var linked: Set<Int> = []
        var linkCount = 0
        for (link, summary) in links where linkCount < settings.linkCountMaximum {
            let entries = try context.properties(of: .merged(summary.entries))
            guard let start = nodes[link.start], let end = nodes[link.end],
                settings.admits(entries, of: link.type.text),
                leaving[link.start].count < settings.linksPerGroupMaximum
            else { continue }
            leaving[link.start].append(
                .relationship(try context.addVirtualRelationship(link.type.text, from: start, to: end, entries)))
            linked.formUnion([link.start, link.end])
            linkCount += 1
        }
        var rows: [[Value]] = []
        for (place, relationships) in leaving.enumerated() where settings.keepsOrphans || linked.contains(place) {
            guard let node = nodes[place].map(Value.node) else { continue }
            rows.append([.list([node]), .list(relationships), node, relationships.first ?? .null])
            rows += relationships.dropFirst().map { [.list([node]), .list([$0]), node, $0] }
        }
        return rows
    }
}
