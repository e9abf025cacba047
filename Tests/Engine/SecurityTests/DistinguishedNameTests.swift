import Security
import Testing

@Suite struct DistinguishedNameTests {
    @Test(arguments: [
        ("CN=Analysts, OU=groups , DC = example", "cn=analysts,ou=groups,dc=example"),
        (#"cn=Smith\, John,dc=org"#, #"cn=smith\2C  john,dc=org"#),
        (#"cn="Smith, John";dc=org"#, #"cn=smith\, john,dc=org"#),
        ("2.5.4.3=a+uid=b,domainComponent=org", "UID=b+commonName=a,dc=org"),
        (#"cn=\C3\84rzte,dc=org"#, "cn=a\u{308}rzte,dc=org"),
    ])
    func spellingsOfOneNameAreEqual(one: String, other: String) throws {
        let name = try #require(DistinguishedName(one))
        #expect(name == DistinguishedName(other))
    }

    @Test(arguments: [
        (#"cn=a\,dc=org"#, "cn=a,dc=org"), ("cn=a+dc=org", "cn=a,dc=org"), ("dc=org,cn=a", "cn=a,dc=org"),
        ("cn=a b", "cn=ab"), ("cn=a,dc=org", "cn=a"), ("ou=a", "cn=a"), ("cn=a", "a"),
    ])
    func otherNamesDiffer(one: String, other: String) {
        #expect(DistinguishedName(ofGroup: one) != DistinguishedName(ofGroup: other))
    }

    @Test(arguments: ["", "staff", "=a", "cn=a,", #"cn=a\"#, #"cn="a"#, #"cn=\ff"#, "c n=a"])
    func otherTextsAreComparedAsTexts(text: String) {
        #expect(DistinguishedName(text) == nil)
        #expect(DistinguishedName(ofGroup: text) == DistinguishedName(ofGroup: text.uppercased()))
    }
}
