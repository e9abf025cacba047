internal import GraphModel
internal import Security

/// Which nodes, relationships and properties of one snapshot a restricted user may see.
///
/// - A node is visible if TRAVERSE is granted for one of its labels or for all nodes, and denied for none. All its labels are
///   visible with it.
/// - A relationship is visible if that holds for its type, and both of its nodes are visible.
/// - A property is visible if its entity is, and the same holds for READ.
///
/// It goes by the labels and values of the snapshot, not by the changes of a transaction. So nothing appears or vanishes under
/// a statement that writes. What the snapshot lacks is the transaction's own, and visible.
///
/// A statement that asks about many nodes gets a ``NodeSurvey``. It takes over that of an earlier statement with the same
/// rights. The first one is made when the questions of all such statements have cost about as much as it will.
final class Visibility {
    private let rights: Rights
    private let state: AppliedState
    private let view: StoreView
    private let base: Base
    private let at: UInt64
    private let nodeIDEnd: UInt64
    private let relationshipIDEnd: UInt64
    private let hasChangedNodes: Bool
    private let hasReusedRelationshipIDs: Bool
    private var nodes: KindTable
    private let relationships: KindTable
    /// A direct-mapped cache of the base's label sets.
    private let labelSets: UnsafeMutableBufferPointer<KnownLabelSet>
    /// Up to the last type that a rule names.
    private let kindsOfTypes: ContiguousArray<Int>
    private(set) var survey: NodeSurvey?
    /// Copies of what the survey has, for loops. Without one, any type may be at a hidden node.
    private var hidden: IDBitmap = IDBitmap()
    private var typesAtHidden: TypeMask = TypeMask([])
    /// So many questions cost as much as a survey; nil if there can be none.
    private var surveyPrice: Int?
    private var questionCount: Int = 0
    /// Beyond this number of questions it looks for a survey again.
    private var questionCountForSurvey: Int = .max
    let hidesNodes: Bool
    /// Also some whose nodes are visible.
    let hidesRelationships: Bool

    private struct KnownLabelSet {
        /// Made of a range of the base and the number of a label set there; -1 in an empty place.
        var key: Int = -1
        var kind: Int32 = 0
        /// Whether all its nodes are, whatever their properties.
        var isVisible: Bool = false
    }

    /// A power of two.
    private static var labelSetCount: Int { 512 }
    /// To survey one node takes about as long as so many questions, unless both have to read a property.
    private static let questionsPerCandidate: Int = 4
    /// A statement with fewer questions takes no lock to look for a survey.
    private static let fewQuestionCount: Int = 64
    /// A survey cannot be cancelled. For so many nodes it takes a tenth of a second, or up to one with property rules.
    private static let candidateCountMaximum: Int = 1 << 22

    init(_ rights: Rights, in state: AppliedState) {
        self.rights = rights
        self.state = state
        view = state.view
        base = state.view.base
        at = state.position.transactionID.rawValue
        nodeIDEnd = state.nextNodeID
        relationshipIDEnd = state.nextRelationshipID
        hasChangedNodes = state.view.hasNodes
        hasReusedRelationshipIDs = state.view.hasReusedRelationshipIDs
        nodes = KindTable(rights, .node, in: state)
        labelSets = .allocate(capacity: Self.labelSetCount)
        labelSets.initialize(repeating: KnownLabelSet())
        var relationships = KindTable(rights, .relationship, in: state)
        let typeCount = relationships.namedTokens.last.map { Int($0) + 1 } ?? 0
        var kindsOfTypes = ContiguousArray(repeating: KindTable.plainKind, count: typeCount)
        for type in relationships.namedTokens {
            kindsOfTypes[Int(type)] = relationships.kind(KindTable.plainKind, with: type)
        }
        self.relationships = relationships
        self.kindsOfTypes = kindsOfTypes
        hidesNodes = nodes.hidesEntities
        hidesRelationships = relationships.hidesEntities
        guard hidesNodes else { return }
        let candidateCount = nodes.tokensOfHidden.reduce(0) { count, label in
            count + (label.map(state.counts.nodes(label:)) ?? state.counts.nodes)
        }
        guard candidateCount <= Self.candidateCountMaximum else { return }
        let price = candidateCount * (nodes.hasConditions ? 1 : Self.questionsPerCandidate)
        surveyPrice = price
        questionCountForSurvey = min(price, Self.fewQuestionCount)
    }

    deinit {
        labelSets.deallocate()
        if survey == nil, surveyPrice != nil, questionCount > Self.fewQuestionCount {
            base.surveys.addQuestions(questionCount, for: rights)
        }
    }

    // MARK: The whole graph

    /// Whether all nodes with the same labels are visible, or none.
    var goesByLabelsAlone: Bool { !hidesNodes || !nodes.hasConditions }

    func mayHide(_ key: TokenID, ofNodes: Bool) -> Bool { ofNodes ? nodes.mayHide(key) : relationships.mayHide(key) }

    func mayShow(_ key: TokenID) -> Bool { nodes.mayShow(key) || relationships.mayShow(key) }

    /// Whether a relationship of these types is visible whenever its nodes are. No types stand for all.
    func showsAll(ofTypes types: [TokenID]) -> Bool {
        !hidesRelationships
            || !types.isEmpty && types.allSatisfy { relationships.visibility(of: kind(ofType: $0)) == .yes }
    }

    // MARK: The survey

    /// Says that so many questions about single nodes or relationships follow.
    @inline(__always)
    func expect(questionCount: Int) {
        self.questionCount &+= questionCount
        if self.questionCount > questionCountForSurvey { findSurvey(atAnyPrice: false) }
    }

    /// For work that costs more than a survey does. nil if there are too many candidates.
    func requireSurvey() -> NodeSurvey? {
        if survey == nil { findSurvey(atAnyPrice: true) }
        return survey
    }

    @inline(never)
    private func findSurvey(atAnyPrice: Bool) {
        guard let surveyPrice else { return }
        let shared = base.surveys.entry(for: rights)
        let isHidden = { (id: UInt64) in !self.shows(node: id) }
        if let earlier = shared.survey, earlier.transactionID <= at {
            if earlier.transactionID == at { return adopt(earlier) }
            return share(NodeSurvey(of: state, after: earlier, aspects: decidingAspects, isHidden: isHidden))
        }
        // A snapshot that is older than the shared survey pays for its own.
        questionCountForSurvey = surveyPrice - (shared.survey == nil ? shared.questionCount : 0)
        guard atAnyPrice || questionCount > questionCountForSurvey else { return }
        share(NodeSurvey(of: state, labels: nodes.tokensOfHidden, isHidden: isHidden))
    }

    /// They come from the privileges, because ``KindTable`` leaves out a label that the last node has lost.
    private var decidingAspects: [ChangeMarks.Aspect] {
        let grants = rights.grants(for: .traverse, on: .node)
        let labels = Set(grants.compactMap(\.name).compactMap { state.tokens.token(.label, $0) })
        let keys = Set(grants.compactMap(\.rule).compactMap { state.tokens.token(.propertyKey, $0.key) })
        return [.existence] + labels.map(ChangeMarks.Aspect.label) + keys.map(ChangeMarks.Aspect.property)
    }

    private func share(_ new: NodeSurvey) {
        // A damaged segment reads as empty, and its nodes would seem to be visible.
        if (try? base.damage.requireNone()) != nil { base.surveys.keep(new, for: rights) }
        adopt(new)
    }

    private func adopt(_ found: NodeSurvey) {
        invariant(survey == nil && found.transactionID == at, "a snapshot has one survey, and that is its own")
        survey = found
        hidden = found.hidden
        typesAtHidden = found.types
        questionCountForSurvey = .max
    }

    /// False only if no relationship of these types has a hidden node in the snapshot. No types stand for all.
    @inline(__always)
    func mayHideNodes(ofTypes types: [TokenID]) -> Bool { hidesNodes && typesAtHidden.meets(TypeMask(types)) }

    /// False only if all of these nodes are visible. It reads nothing of the store.
    func mayHide(anyOf ids: ArraySlice<UInt64>) -> Bool {
        let hidden = hidden
        return hidesNodes && (survey == nil || ids.contains { hidden.contains($0) })
    }

    // MARK: Nodes

    @inline(__always)
    func shows(node id: UInt64) -> Bool {
        if !hidesNodes { return true }
        if survey != nil { return !hidden.contains(id) }
        let isStored = id < nodeIDEnd && !(hasChangedNodes && view.mayHaveChanged(id))
        return isStored && labelSet(ofNode: id)?.isVisible == true || decides(node: id)
    }

    private func decides(node id: UInt64) -> Bool {
        guard let kind = kind(ofNode: id) else { return true }
        return nodes.shows(kind) { view.property($0, ofNode: id, at: at) }
    }

    func shows(_ key: TokenID, ofNode id: UInt64) -> Bool {
        guard nodes.mayHide(key) else { return shows(node: id) }
        guard let kind = kind(ofNode: id) else { return true }
        func value(_ key: TokenID) -> Value? { view.property(key, ofNode: id, at: at) }
        return nodes.shows(key, of: kind, value: value) && nodes.shows(kind, value: value)
    }

    /// Starts loading what ``shows(node:)`` needs.
    @inline(__always)
    func prefetch(node id: UInt64) { if survey == nil { base.prefetchLabelSet(ofNode: id) } }

    /// nil for a node that the snapshot lacks.
    private func kind(ofNode id: UInt64) -> Int? {
        guard id < nodeIDEnd else { return nil }
        if hasChangedNodes, view.mayHaveChanged(id), let version = view.version(ofNode: id, at: at) {
            return version.exists ? kind(ofNodeWith: version.hasLabel) : nil
        }
        return labelSet(ofNode: id).map { Int($0.kind) }
    }

    /// nil for a node that the base lacks.
    @inline(__always)
    private func labelSet(ofNode id: UInt64) -> KnownLabelSet? {
        guard let (range, number) = base.labelSet(ofNode: id) else { return nil }
        let spread = 101
        let place = (range &+ spread &* Int(number)) & (Self.labelSetCount &- 1)
        let key = range &<< UInt16.bitWidth | Int(number)
        if labelSets[place].key != key { labelSets[place] = learn(number, in: range, key: key) }
        return labelSets[place]
    }

    @inline(never)
    private func learn(_ labelSet: UInt16, in range: Int, key: Int) -> KnownLabelSet {
        let kind = kind(ofNodeWith: { base.labelSet(labelSet, range: range, contains: $0) })
        return KnownLabelSet(key: key, kind: Int32(kind), isVisible: nodes.visibility(of: kind) == .yes)
    }

    private func kind(ofNodeWith hasLabel: (TokenID) -> Bool) -> Int {
        var kind = KindTable.plainKind
        for label in nodes.namedTokens where hasLabel(label) { kind = nodes.kind(kind, with: label) }
        return kind
    }

    // MARK: Relationships

    func shows(relationship id: UInt64) -> Bool {
        guard hidesNodes || hidesRelationships, !showsByType(id), let record = record(id) else { return true }
        return showsByItself(record) && showsNodes(of: record)
    }

    /// Whether the type alone tells that it is visible. That is much less to read than its nodes.
    private func showsByType(_ id: UInt64) -> Bool {
        guard survey != nil, !hasReusedRelationshipIDs, let (segment, slot) = base.relationship(id),
            let type = segment.type(slot)
        else { return false }
        return !typesAtHidden.meets(TypeMask(type: type)) && relationships.visibility(of: kind(ofType: type)) == .yes
    }

    /// The same for one whose nodes are known to be visible.
    func shows(linking id: UInt64) -> Bool { record(id).map(showsByItself) ?? true }

    func shows(_ key: TokenID, ofRelationship id: UInt64) -> Bool {
        guard let record = record(id) else { return true }
        let kind = kind(ofType: record.type)
        let isReadable = relationships.shows(key, of: kind) { view.property($0, ofRelationship: id, at: at) }
        return isReadable && showsByItself(record) && showsNodes(of: record)
    }

    private func record(_ id: UInt64) -> RelationshipRecord? {
        id < relationshipIDEnd ? view.relationship(id, at: at) : nil
    }

    private func showsNodes(of record: RelationshipRecord) -> Bool {
        shows(node: record.start.rawValue) && shows(node: record.end.rawValue)
    }

    private func showsByItself(_ record: RelationshipRecord) -> Bool {
        let kind = kind(ofType: record.type)
        return relationships.shows(kind) { view.property($0, ofRelationship: record.id.rawValue, at: at) }
    }

    private func kind(ofType type: TokenID) -> Int {
        Int(type) < kindsOfTypes.count ? kindsOfTypes[Int(type)] : KindTable.plainKind
    }

    // MARK: Either

    @inline(__always)
    func shows(_ id: UInt64, isNode: Bool) -> Bool { isNode ? shows(node: id) : shows(relationship: id) }

    @inline(__always)
    func shows(_ key: TokenID, of id: UInt64, isNode: Bool) -> Bool {
        isNode ? shows(key, ofNode: id) : shows(key, ofRelationship: id)
    }
}
