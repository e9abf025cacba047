import GraphModel
import Testing

@Suite struct PipeTests {
    @Test(arguments: [
        ("g.v(0)", "v0"),
        ("g.v('3')", "v3"),
        ("g.v(99)", "null"),
        ("g.v(0, 1)", "[v0, v1]"),
        ("g.V.name", #"["marko", "vadas", "lop", "josh", "ripple", "peter"]"#),
        ("g.E.label.dedup", #"["knows", "created"]"#),
        ("g.v(0).out", "[v1, v3, v2]"),
        ("g.v(0).out('knows').name", #"["vadas", "josh"]"#),
        ("g.v(0).outE('knows').inV.out('created')", "[v4, v2]"),
        ("g.v(2).in('created').dedup{it.name}.count()", "3"),
        ("g.v(0).both.id", "[1, 3, 2]"),
        ("g.v(0).out.filter{it.age > 30}.name", #"["josh"]"#),
        ("g.v(0).out.has('age', T.gt, 30).name", #"["josh"]"#),
        ("g.v(0).out.has('name', 'lop')", "[v2]"),
        ("g.v(0).outE[[label: 'knows']].inV[0].name", #"["vadas"]"#),
        ("g.V[1..2]", "[v1, v2]"),
        ("g.v(0).out('knows').back(1)", "[v0]"),
        ("g.v(0).out.as('x').out('created').back('x').name", #"["josh"]"#),
        ("g.v(0).out.loop(1){it.loops < 3}", "[v4, v2]"),
        ("g.v(0).as('x').out.loop('x'){it.loops < 3}{true}.name", #"["vadas", "josh", "lop", "ripple", "lop"]"#),
        ("g.v(0).out('knows').name.paths", #"[[v0, v1, "vadas"], [v0, v3, "josh"]]"#),
        ("g.v(0).out.path{it.name}", #"[["marko", "vadas"], ["marko", "josh"], ["marko", "lop"]]"#),
        ("x = []; g.v(0).out.aggregate(x).out.except(x)", "[v4]"),
        ("x = []; g.v(0).out.aggregate(x).out.retain(x)", "[v2]"),
        ("m = [:]; g.V.out.groupCount(m).iterate(); m", "{v[1]: 1, v[3]: 1, v[2]: 3, v[4]: 1}"),
        ("g.V.out.groupCount{it.name}.cap.next()['lop']", "3"),
        ("m = [:]; g.V.groupBy(m){it.lang}{it.name}.iterate(); m['java']", #"["lop", "ripple"]"#),
        (
            "t = new Table(); g.v(0).as('a').out.as('b').table(t){it.name}.iterate(); t",
            #"{columns: ["a", "b"], data: [["marko", "vadas"], ["marko", "josh"], ["marko", "lop"]]}"#
        ),
        ("g.v(0).copySplit(_().out('knows'), _().out('created')).fairMerge", "[v1, v2, v3]"),
        ("g.v(0).copySplit(_().out('knows'), _().out('created')).exhaustMerge", "[v1, v3, v2]"),
        ("g.V.and(_().out('created'), _().has('age', T.gte, 32))", "[v3, v5]"),
        ("g.V.or(_().has('lang'), _().out('knows'))", "[v0, v2, v4]"),
        ("g.V.ifThenElse{it.lang}{it.in('created')}{it.name}.count()", "8"),
        ("g.V.transform{it.age}.filter{it}.gather{it.size()}", "[4]"),
        ("g.V.age.order{it.b <=> it.a}", "[35, 32, 29, 27, null, null]"),
        ("g.v(0).out('knows').out('created').in('created').simplePath", "[v5]"),
        ("g.v(3).outE.sideEffect{it.weight = it.weight + 1}.weight", "[2.0, 1.4]"),
        ("g.v(0).map", #"[{name: "marko", age: 29}]"#),
        ("g.v(0).out.each{it.seen = true}; g.V.has('seen', true).count()", "3"),
        ("p = g.v(0).out; p.next(); p.name", #"["josh", "lop"]"#),
        ("g.v(0).out.toList().collect{it.name}.sort()", #"["josh", "lop", "vadas"]"#),
        ("g.v(0).outE.inV.sort{a, b -> b.name <=> a.name}", "[v1, v2, v3]"),
        ("[g.v(0), g.v(5)]._().out('created')", "[v2, v2]"),
        ("g.v(0).outE.next()", "e0"),
        ("g.e(0).outV.next().name + g.e(0).inVertex.name", #""markovadas""#),
        ("g.v(0).bothE.each{g.removeEdge(it)}", "[]"),
        ("g.removeVertex(g.v(3)); [g.V.count(), g.E.count()]", "[5, 3]"),
        ("g.clear(); g.V.count()", "0"),
        // One letter, encoded in two ways.
        (#"g.v(0).as('\u00e9').out('knows').as('e\u0301').back('\u00e9').name"#, #"["marko"]"#),
        (
            #"t = new Table(); g.v(0).as('\u00e9').out('knows').as('e\u0301').table(t){it.name}.iterate(); t.columns.size()"#,
            "2"
        ),
        ("g.v(0).name.toUpperCase() + \" is ${g.v(0).age + 1}\"", #""MARKO is 30""#),
    ])
    func stepsGiveWhatTheyAreFor(_ script: String, _ result: String) throws {
        #expect(try TestGraph.tinker().run(script) == result, "\(script)")
    }
}
