/// Scripts and blocks of Unicode 18.0.0, which the standard library does not know.
///
/// Made by `tools/generate/unicode_ranges.py`.
/// - Source: Scripts.txt and Blocks.txt of the Unicode Character Database, © Unicode, Inc.,
///   https://www.unicode.org/terms_of_use.html
enum UnicodeRanges {
    /// Ascending ranges by the name of a script and by its code of four letters, in small letters without `_`.
    static let scripts = table(
        """
        adlam/adlm: 1E900-1E94B 1E950-1E959 1E95E-1E95F; caucasianalbanian/aghb: 10530-10563 1056F; ahom/ahom:
        11700-1171A 1171D-1172B 11730-11746; arabic/arab: 600-604 606-60B 60D-61A 61C-61E 620-63F 641-64A 656-66F
        671-6DC 6DE-6FF 750-77F 870-891 897-8E1 8E3-8FF FB50-FD3D FD40-FDCF FDF0-FDFF FE70-FE74 FE76-FEFC 10E60-10E7E
        10EC2-10EC7 10EC9-10EEE 10EF0-10EFF 1EE00-1EE03 1EE05-1EE1F 1EE21-1EE22 1EE24 1EE27 1EE29-1EE32 1EE34-1EE37
        1EE39 1EE3B 1EE42 1EE47 1EE49 1EE4B 1EE4D-1EE4F 1EE51-1EE52 1EE54 1EE57 1EE59 1EE5B 1EE5D 1EE5F 1EE61-1EE62
        1EE64 1EE67-1EE6A 1EE6C-1EE72 1EE74-1EE77 1EE79-1EE7C 1EE7E 1EE80-1EE89 1EE8B-1EE9B 1EEA1-1EEA3 1EEA5-1EEA9
        1EEAB-1EEBB 1EEF0-1EEF1; imperialaramaic/armi: 10840-10855 10857-1085F; armenian/armn: 531-556 558-58F
        FB13-FB17; avestan/avst: 10B00-10B35 10B39-10B3F; balinese/bali: 1B00-1B4C 1B4E-1B7F; bamum/bamu: A6A0-A6F7
        16800-16A38; bassavah/bass: 16AD0-16AED 16AF0-16AF5; batak/batk: 1BC0-1BF3 1BFC-1BFF; bengali/beng: 980-983
        985-98C 98F-990 993-9A8 9AA-9B0 9B2 9B6-9B9 9BC-9C4 9C7-9C8 9CB-9CE 9D7 9DC-9DD 9DF-9E3 9E6-9FE 11DF0-11DF1;
        beriaerfe/berf: 16EA0-16EB8 16EBB-16ED3; bhaiksuki/bhks: 11C00-11C08 11C0A-11C36 11C38-11C45 11C50-11C6C;
        bopomofo/bopo: 2EA-2EB 3105-312F 31A0-31BF; brahmi/brah: 11000-1104D 11052-11075 1107F; braille/brai: 2800-28FF;
        buginese/bugi: 1A00-1A1B 1A1E-1A1F; buhid/buhd: 1740-1753; chakma/cakm: 11100-11134 11136-11147;
        canadianaboriginal/cans: 1400-167F 18B0-18F5 11AB0-11ABF; carian/cari: 102A0-102D0; cham/cham: AA00-AA36
        AA40-AA4D AA50-AA59 AA5C-AA5F; cherokee/cher: 13A0-13F5 13F8-13FD AB70-ABBF; chorasmian/chrs: 10FB0-10FCB;
        coptic/copt: 3E2-3EF 2C80-2CF3 2CF9-2CFF; cyprominoan/cpmn: 12F90-12FF2; cypriot/cprt: 10800-10805 10808
        1080A-10835 10837-10838 1083C 1083F; cyrillic/cyrl: 400-484 487-52F 1C80-1C8A 1D2B 1D78 2DE0-2DFF A640-A69F
        FE2E-FE2F 1E030-1E06D 1E08F; devanagari/deva: 900-950 955-963 966-97F A8E0-A8FF 11B00-11B0A; divesakuru/diak:
        11900-11906 11909 1190C-11913 11915-11916 11918-11935 11937-11938 1193B-11946 11950-11959; dogra/dogr:
        11800-1183B; deseret/dsrt: 10400-1044F; duployan/dupl: 1BC00-1BC6A 1BC70-1BC7C 1BC80-1BC88 1BC90-1BC99
        1BC9C-1BC9F; egyptianhieroglyphs/egyp: 13000-13455 13460-143FA; elbasan/elba: 10500-10527; elymaic/elym:
        10FE0-10FF6; ethiopic/ethi: 1200-1248 124A-124D 1250-1256 1258 125A-125D 1260-1288 128A-128D 1290-12B0 12B2-12B5
        12B8-12BE 12C0 12C2-12C5 12C8-12D6 12D8-1310 1312-1315 1318-135A 135D-137C 1380-1399 2D80-2D96 2DA0-2DA6
        2DA8-2DAE 2DB0-2DB6 2DB8-2DBE 2DC0-2DC6 2DC8-2DCE 2DD0-2DD6 2DD8-2DDE AB01-AB06 AB09-AB0E AB11-AB16 AB20-AB26
        AB28-AB2E 1E7E0-1E7E6 1E7E8-1E7EB 1E7ED-1E7EE 1E7F0-1E7FE; garay/gara: 10D40-10D65 10D69-10D85 10D8E-10D8F;
        georgian/geor: 10A0-10C5 10C7 10CD 10D0-10FA 10FC-10FF 1C90-1CBA 1CBD-1CBF 2D00-2D25 2D27 2D2D; glagolitic/glag:
        2C00-2C5F 1E000-1E006 1E008-1E018 1E01B-1E021 1E023-1E024 1E026-1E02A; gunjalagondi/gong: 11D60-11D65
        11D67-11D68 11D6A-11D8E 11D90-11D91 11D93-11D98 11DA0-11DA9; masaramgondi/gonm: 11D00-11D06 11D08-11D09
        11D0B-11D36 11D3A 11D3C-11D3D 11D3F-11D47 11D50-11D59; gothic/goth: 10330-1034A; grantha/gran: 11300-11303
        11305-1130C 1130F-11310 11313-11328 1132A-11330 11332-11333 11335-11339 1133C-11344 11347-11348 1134B-1134D
        11350 11357 1135D-11363 11366-1136C 11370-11374; greek/grek: 370-373 375-377 37A-37D 37F 384 386 388-38A 38C
        38E-3A1 3A3-3E1 3F0-3FF 1D26-1D2A 1D5D-1D61 1D66-1D6A 1DBF 1F00-1F15 1F18-1F1D 1F20-1F45 1F48-1F4D 1F50-1F57
        1F59 1F5B 1F5D 1F5F-1F7D 1F80-1FB4 1FB6-1FC4 1FC6-1FD3 1FD6-1FDB 1FDD-1FEF 1FF2-1FF4 1FF6-1FFE 2126 AB65
        10140-1018E 101A0 1D200-1D245 1DFF3-1DFF4; gujarati/gujr: A81-A83 A85-A8D A8F-A91 A93-AA8 AAA-AB0 AB2-AB3
        AB5-AB9 ABC-AC5 AC7-AC9 ACB-ACD AD0 AE0-AE3 AE6-AF1 AF9-AFF; gurungkhema/gukh: 16100-16139; gurmukhi/guru:
        A01-A03 A05-A0A A0F-A10 A13-A28 A2A-A30 A32-A33 A35-A36 A38-A39 A3C A3E-A42 A47-A48 A4B-A4D A51 A59-A5C A5E
        A66-A76; hangul/hang: 1100-11FF 302E-302F 3131-318E 3200-321E 3260-327E A960-A97C AC00-D7A3 D7B0-D7C6 D7CB-D7FB
        FFA0-FFBE FFC2-FFC7 FFCA-FFCF FFD2-FFD7 FFDA-FFDC; han/hani: 2E80-2E99 2E9B-2EF3 2F00-2FD5 3005 3007 3021-3029
        3038-303B 3400-4DBF 4E00-9FFF F900-FA6D FA70-FAD9 16FE2-16FE3 16FF0-16FF6 20000-2A6DF 2A700-2B81E 2B820-2CEAD
        2CEB0-2EBE0 2EBF0-2EE5D 2F800-2FA1D 30000-3134A 31350-33479; hanunoo/hano: 1720-1734; hatran/hatr: 108E0-108F2
        108F4-108F5 108FB-108FF; hebrew/hebr: 591-5C9 5D0-5EA 5EF-5F4 FB1D-FB36 FB38-FB3C FB3E FB40-FB41 FB43-FB44
        FB46-FB4F; hiragana/hira: 3041-3096 309D-309F 1B001-1B11F 1B123 1B132 1B150-1B152 1F200;
        anatolianhieroglyphs/hluw: 14400-14646; pahawhhmong/hmng: 16B00-16B45 16B50-16B59 16B5B-16B61 16B63-16B77
        16B7D-16B8F; nyiakengpuachuehmong/hmnp: 1E100-1E12C 1E130-1E13D 1E140-1E149 1E14E-1E14F; oldhungarian/hung:
        10C80-10CB2 10CC0-10CF2 10CFA-10CFF; olditalic/ital: 10300-10323 1032D-1032F; javanese/java: A980-A9CD A9D0-A9D9
        A9DE-A9DF; jurchen/jurc: 18E00-19191 191A0-191D2; kayahli/kali: A900-A92D A92F; katakana/kana: 30A1-30FA
        30FD-30FF 31F0-31FF 32D0-32FE 3300-3357 FF66-FF6F FF71-FF9D 1AFF0-1AFF3 1AFF5-1AFFB 1AFFD-1AFFE 1B000
        1B120-1B122 1B124-1B128 1B155 1B164-1B168; kawi/kawi: 11F00-11F10 11F12-11F3A 11F3E-11F5A; kharoshthi/khar:
        10A00-10A03 10A05-10A06 10A0C-10A13 10A15-10A17 10A19-10A35 10A38-10A3A 10A3F-10A48 10A50-10A58; khmer/khmr:
        1780-17DD 17E0-17E9 17F0-17F9 19E0-19FF; khojki/khoj: 11200-11211 11213-11241; khitansmallscript/kits: 16FE4
        18B00-18CDA 18CFF; kannada/knda: C80-C8C C8E-C90 C92-CA8 CAA-CB3 CB5-CB9 CBC-CC4 CC6-CC8 CCA-CCD CD5-CD6 CDC-CDE
        CE0-CE3 CE6-CEF CF1-CF3; kiratrai/krai: 16D40-16D79; kaithi/kthi: 11080-110C2 110CD; taitham/lana: 1A20-1A5E
        1A60-1A7C 1A7F-1A89 1A90-1A99 1AA0-1AAD; lao/laoo: E81-E82 E84 E86-E8A E8C-EA3 EA5 EA7-EBD EC0-EC4 EC6 EC8-ECE
        ED0-ED9 EDC-EDF; latin/latn: 41-5A 61-7A AA BA C0-D6 D8-F6 F8-2B8 2E0-2E4 1D00-1D25 1D2C-1D5C 1D62-1D65
        1D6B-1D77 1D79-1DBE 1E00-1EFF 2071 207F 2090-209F 212A-212B 2132 214E 2160-2188 2C60-2C7F A722-A787 A78B-A7DD
        A7E2 A7F1-A7FF AB30-AB5A AB5C-AB64 AB66-AB69 AB6C-AB6D FB00-FB06 FF21-FF3A FF41-FF5A 10780-10785 10787-107B0
        107B2-107BF 1DF00-1DF81 1DF90-1DF96 1DFCD-1DFF2 1DFF5-1DFFF; lepcha/lepc: 1C00-1C37 1C3B-1C49 1C4D-1C4F;
        limbu/limb: 1900-191E 1920-192B 1930-193B 1940 1944-194F; lineara/lina: 10600-10736 10740-10755 10760-10767;
        linearb/linb: 10000-1000B 1000D-10026 10028-1003A 1003C-1003D 1003F-1004D 10050-1005D 10080-100FA; lisu/lisu:
        A4D0-A4FF 11FB0; lycian/lyci: 10280-1029C; lydian/lydi: 10920-10939 1093F; mahajani/mahj: 11150-11176;
        makasar/maka: 11EE0-11EF8; mandaic/mand: 840-85B 85E; manichaean/mani: 10AC0-10AE6 10AEB-10AF6; marchen/marc:
        11C70-11C8F 11C92-11CA7 11CA9-11CB6; medefaidrin/medf: 16E40-16E9A; mendekikakui/fix: 1E800-1E8C4 1E8C7-1E8D6;
        meroiticcursive/merc: 109A0-109B7 109BC-109CF 109D2-109FF; meroitichieroglyphs/mero: 10980-1099F;
        malayalam/mlym: D00-D0C D0E-D10 D12-D44 D46-D48 D4A-D4F D54-D63 D66-D7F; modi/modi: 11600-11644 11650-11659;
        mongolian/mong: 1800-1801 1804 1806-1819 1820-1878 1880-18AA 11660-1166C; mro/mroo: 16A40-16A5E 16A60-16A69
        16A6E-16A6F; meeteimayek/mtei: AAE0-AAF6 ABC0-ABED ABF0-ABF9; multani/mult: 11280-11286 11288 1128A-1128D
        1128F-1129D 1129F-112A9; myanmar/mymr: 1000-109F A9E0-A9FE AA60-AA7F 116D0-116E3; nagmundari/nagm: 1E4D0-1E4F9;
        nandinagari/nand: 119A0-119A7 119AA-119D7 119DA-119E4; oldnortharabian/narb: 10A80-10A9F; nabataean/nbat:
        10880-1089E 108A7-108AF; newa/newa: 11400-1145B 1145D-11461; nko/nkoo: 7C0-7FA 7FD-7FF; nushu/nshu: 16FE1
        1B170-1B2FB; ogham/ogam: 1680-169C; olchiki/olck: 1C50-1C7F; olonal/onao: 1E5D0-1E5FA 1E5FF; oldturkic/orkh:
        10C00-10C48; oriya/orya: B01-B03 B05-B0C B0F-B10 B13-B28 B2A-B30 B32-B33 B35-B39 B3C-B44 B47-B48 B4B-B4D B53-B57
        B5C-B5D B5F-B63 B66-B77; osage/osge: 104B0-104D3 104D8-104FB; osmanya/osma: 10480-1049D 104A0-104A9;
        olduyghur/ougr: 10F70-10F89; palmyrene/palm: 10860-1087F; paucinhau/pauc: 11AC0-11AF8; protocuneiform/pcun:
        125A8-1264B; oldpermic/perm: 10350-1037A; phagspa/phag: A840-A877; inscriptionalpahlavi/phli: 10B60-10B72
        10B78-10B7F; psalterpahlavi/phlp: 10B80-10B91 10B99-10B9C 10BA9-10BAF; phoenician/phnx: 10900-1091B 1091F;
        miao/plrd: 16F00-16F4A 16F4F-16F87 16F8F-16F9F; inscriptionalparthian/prti: 10B40-10B55 10B58-10B5F;
        rejang/rjng: A930-A953 A95F; hanifirohingya/rohg: 10D00-10D27 10D30-10D39; runic/runr: 16A0-16EA 16EE-16F8;
        samaritan/samr: 800-82D 830-83E; oldsoutharabian/sarb: 10A60-10A7F; saurashtra/saur: A880-A8C5 A8CE-A8D9;
        seal/seal: 3D000-3FC3F; signwriting/sgnw: 1D800-1DA8B 1DA9B-1DA9F 1DAA1-1DAAF; shavian/shaw: 10450-1047F;
        sharada/shrd: 11180-111DF 11B60-11B67; siddham/sidd: 11580-115B5 115B8-115DD; sidetic/sidt: 10940-10959;
        khudawadi/sind: 112B0-112EA 112F0-112F9; sinhala/sinh: D81-D83 D85-D96 D9A-DB1 DB3-DBB DBD DC0-DC6 DCA DCF-DD4
        DD6 DD8-DDF DE6-DEF DF2-DF4 111E1-111F4; sogdian/sogd: 10F30-10F59; oldsogdian/sogo: 10F00-10F27;
        sorasompeng/sora: 110D0-110E8 110F0-110F9; soyombo/soyo: 11A50-11AA2; sundanese/sund: 1B80-1BBF 1CC0-1CC7;
        sunuwar/sunu: 11BC0-11BE1 11BF0-11BF9; sylotinagri/sylo: A800-A82C; syriac/syrc: 700-70D 70F-74A 74D-74F
        860-86A; tagbanwa/tagb: 1760-176C 176E-1770 1772-1773; takri/takr: 11680-116B9 116C0-116C9; taile/tale:
        1950-196D 1970-1974; newtailue/talu: 1980-19AB 19B0-19C9 19D0-19DA 19DE-19DF; tamil/taml: B82-B83 B85-B8A
        B8E-B90 B92-B95 B99-B9A B9C B9E-B9F BA3-BA4 BA8-BAA BAE-BB9 BBE-BC2 BC6-BC8 BCA-BCD BD0 BD7 BE6-BFA 11FC0-11FF1
        11FFF; tangut/tang: 16FE0 17000-18AFF 18D00-18D20 18D80-18DF2; taiviet/tavt: AA80-AAC2 AADB-AADF; taiyo/tayo:
        1E6C0-1E6DE 1E6E0-1E6F5 1E6FE-1E6FF; telugu/telu: C00-C0C C0E-C10 C12-C28 C2A-C39 C3C-C44 C46-C48 C4A-C4D
        C55-C56 C58-C5A C5C-C5D C60-C63 C66-C6F C77-C7F; tifinagh/tfng: 2D30-2D67 2D6F-2D70 2D7F; tagalog/tglg:
        1700-1715 171F; thaana/thaa: 780-7B1; thai/thai: E01-E3A E40-E5B; tibetan/tibt: F00-F47 F49-F6C F71-F97 F99-FBC
        FBE-FCC FCE-FD4 FD9-FDA; tirhuta/tirh: 11480-114C7 114D0-114D9; tangsa/tnsa: 16A70-16ABE 16AC0-16AC9;
        todhri/todr: 105C0-105F3; tolongsiki/tols: 11DB0-11DDB 11DE0-11DE9; toto/toto: 1E290-1E2AE; tulutigalari/tutg:
        11380-11389 1138B 1138E 11390-113B5 113B7-113C0 113C2 113C5 113C7-113CA 113CC-113D5 113D7-113D8 113E1-113E2;
        ugaritic/ugar: 10380-1039D 1039F; vai/vaii: A500-A62B; vithkuqi/vith: 10570-1057A 1057C-1058A 1058C-10592
        10594-10595 10597-105A1 105A3-105B1 105B3-105B9 105BB-105BC; warangciti/wara: 118A0-118F2 118FF; wancho/wcho:
        1E2C0-1E2F9 1E2FF; oldpersian/xpeo: 103A0-103C3 103C8-103D5; cuneiform/xsux: 12000-12399 12400-12543 12550-125A7
        1264C-12686; yezidi/yezi: 10E80-10EA9 10EAB-10EAD 10EB0-10EB1; yi/yiii: A000-A48C A490-A4C6;
        zanabazarsquare/zanb: 11A00-11A47; inherited/zinh: 300-36F 485-486 64B-655 670 951-954 1AB0-1AF0 1CD0-1CD2
        1CD4-1CE0 1CE2-1CE8 1CED 1CF4 1CF8-1CF9 1DC0-1DFF 200C-200D 20D0-20F0 302A-302D 3099-309A FE00-FE0F FE20-FE2D
        101FD 102E0 1133B 1CF00-1CF2D 1CF30-1CF46 1D127-1D128 1D167-1D169 1D17B-1D182 1D185-1D18B 1D1AA-1D1AD
        1D25B-1D25C E0100-E01EF; common/zyyy: 0-40 5B-60 7B-A9 AB-B9 BB-BF D7 F7 2B9-2DF 2E5-2E9 2EC-2FF 374 37E 385 387
        605 60C 61B 61F 640 6DD 8E2 964-965 E3F FD5-FD8 10FB 16EB-16ED 1735-1736 1802-1803 1805 1CD3 1CE1 1CE9-1CEC
        1CEE-1CF3 1CF5-1CF7 1CFA 2000-200B 200E-2064 2066-2070 2074-207E 2080-208F 20A0-20C4 2100-2125 2127-2129
        212C-2131 2133-214D 214F-215F 2189-218B 2190-2429 2440-244A 2460-27FF 2900-2B73 2B76-2BFF 2E00-2E5D 2E60-2E63
        2FF0-3004 3006 3008-3020 3030-3037 303C-303F 309B-309C 30A0 30FB-30FC 3190-319F 31C0-31E5 31EF 3220-325F
        327F-32CF 32FF 3358-33FF 4DC0-4DFF A700-A721 A788-A78A A830-A839 A92E A9CF AB5B AB6A-AB6B FD3E-FD3F FE10-FE19
        FE30-FE52 FE54-FE66 FE68-FE6B FEFF FF01-FF20 FF3B-FF40 FF5B-FF65 FF70 FF9E-FF9F FFE0-FFE6 FFE8-FFEE FFF9-FFFD
        10100-10102 10107-10133 10137-1013F 10190-1019C 101D0-101FC 102E1-102FB 1BCA0-1BCA3 1CC00-1CCFC 1CD00-1CEB3
        1CEBA-1CED0 1CED2-1CED4 1CEDD-1CEFD 1CF50-1CFC3 1D000-1D0F5 1D100-1D126 1D129-1D166 1D16A-1D17A 1D183-1D184
        1D18C-1D1A9 1D1AE-1D1FF 1D250-1D25A 1D25D-1D281 1D2C0-1D2D3 1D2E0-1D2F3 1D300-1D356 1D360-1D378 1D400-1D454
        1D456-1D49C 1D49E-1D49F 1D4A2 1D4A5-1D4A6 1D4A9-1D4AC 1D4AE-1D4B9 1D4BB 1D4BD-1D4C3 1D4C5-1D505 1D507-1D50A
        1D50D-1D514 1D516-1D51C 1D51E-1D539 1D53B-1D53E 1D540-1D544 1D546 1D54A-1D550 1D552-1D6A6 1D6A8-1D7CB
        1D7CE-1D7FF 1DB00-1DB1C 1EC71-1ECB4 1ED01-1ED3D 1F000-1F02B 1F030-1F093 1F0A0-1F0AE 1F0B1-1F0BF 1F0C1-1F0CF
        1F0D1-1F0F5 1F100-1F1AE 1F1E6-1F1FF 1F201-1F202 1F210-1F23B 1F240-1F248 1F250-1F251 1F260-1F265 1F300-1F6D9
        1F6DC-1F6EC 1F6F0-1F6FC 1F700-1F7DB 1F7E0-1F7EB 1F7F0-1F80B 1F810-1F847 1F850-1F859 1F860-1F887 1F890-1F8AD
        1F8B0-1F8BB 1F8C0-1F8C1 1F8D0-1F8D8 1F900-1FA57 1FA60-1FA6D 1FA70-1FA7C 1FA80-1FAC6 1FAC8 1FACC-1FADD
        1FADF-1FAEB 1FAEF-1FAFA 1FB00-1FB92 1FB94-1FBFA E0001 E0020-E007F;
        """)

    /// The same by the name of a block.
    static let blocks = table(
        """
        basiclatin: 0-7F; latin1supplement: 80-FF; latinextendeda: 100-17F; latinextendedb: 180-24F; ipaextensions:
        250-2AF; spacingmodifierletters: 2B0-2FF; combiningdiacriticalmarks: 300-36F; greekandcoptic: 370-3FF; cyrillic:
        400-4FF; cyrillicsupplement: 500-52F; armenian: 530-58F; hebrew: 590-5FF; arabic: 600-6FF; syriac: 700-74F;
        arabicsupplement: 750-77F; thaana: 780-7BF; nko: 7C0-7FF; samaritan: 800-83F; mandaic: 840-85F;
        syriacsupplement: 860-86F; arabicextendedb: 870-89F; arabicextendeda: 8A0-8FF; devanagari: 900-97F; bengali:
        980-9FF; gurmukhi: A00-A7F; gujarati: A80-AFF; oriya: B00-B7F; tamil: B80-BFF; telugu: C00-C7F; kannada:
        C80-CFF; malayalam: D00-D7F; sinhala: D80-DFF; thai: E00-E7F; lao: E80-EFF; tibetan: F00-FFF; myanmar:
        1000-109F; georgian: 10A0-10FF; hanguljamo: 1100-11FF; ethiopic: 1200-137F; ethiopicsupplement: 1380-139F;
        cherokee: 13A0-13FF; unifiedcanadianaboriginalsyllabics: 1400-167F; ogham: 1680-169F; runic: 16A0-16FF; tagalog:
        1700-171F; hanunoo: 1720-173F; buhid: 1740-175F; tagbanwa: 1760-177F; khmer: 1780-17FF; mongolian: 1800-18AF;
        unifiedcanadianaboriginalsyllabicsextended: 18B0-18FF; limbu: 1900-194F; taile: 1950-197F; newtailue: 1980-19DF;
        khmersymbols: 19E0-19FF; buginese: 1A00-1A1F; taitham: 1A20-1AAF; combiningdiacriticalmarksextended: 1AB0-1AFF;
        balinese: 1B00-1B7F; sundanese: 1B80-1BBF; batak: 1BC0-1BFF; lepcha: 1C00-1C4F; olchiki: 1C50-1C7F;
        cyrillicextendedc: 1C80-1C8F; georgianextended: 1C90-1CBF; sundanesesupplement: 1CC0-1CCF; vedicextensions:
        1CD0-1CFF; phoneticextensions: 1D00-1D7F; phoneticextensionssupplement: 1D80-1DBF;
        combiningdiacriticalmarkssupplement: 1DC0-1DFF; latinextendedadditional: 1E00-1EFF; greekextended: 1F00-1FFF;
        generalpunctuation: 2000-206F; superscriptsandsubscripts: 2070-209F; currencysymbols: 20A0-20CF;
        combiningdiacriticalmarksforsymbols: 20D0-20FF; letterlikesymbols: 2100-214F; numberforms: 2150-218F; arrows:
        2190-21FF; mathematicaloperators: 2200-22FF; miscellaneoustechnical: 2300-23FF; controlpictures: 2400-243F;
        opticalcharacterrecognition: 2440-245F; enclosedalphanumerics: 2460-24FF; boxdrawing: 2500-257F; blockelements:
        2580-259F; geometricshapes: 25A0-25FF; miscellaneoussymbols: 2600-26FF; dingbats: 2700-27BF;
        miscellaneousmathematicalsymbolsa: 27C0-27EF; supplementalarrowsa: 27F0-27FF; braillepatterns: 2800-28FF;
        supplementalarrowsb: 2900-297F; miscellaneousmathematicalsymbolsb: 2980-29FF; supplementalmathematicaloperators:
        2A00-2AFF; miscellaneoussymbolsandarrows: 2B00-2BFF; glagolitic: 2C00-2C5F; latinextendedc: 2C60-2C7F; coptic:
        2C80-2CFF; georgiansupplement: 2D00-2D2F; tifinagh: 2D30-2D7F; ethiopicextended: 2D80-2DDF; cyrillicextendeda:
        2DE0-2DFF; supplementalpunctuation: 2E00-2E7F; cjkradicalssupplement: 2E80-2EFF; kangxiradicals: 2F00-2FDF;
        ideographicdescriptioncharacters: 2FF0-2FFF; cjksymbolsandpunctuation: 3000-303F; hiragana: 3040-309F; katakana:
        30A0-30FF; bopomofo: 3100-312F; hangulcompatibilityjamo: 3130-318F; kanbun: 3190-319F; bopomofoextended:
        31A0-31BF; cjkstrokes: 31C0-31EF; katakanaphoneticextensions: 31F0-31FF; enclosedcjklettersandmonths: 3200-32FF;
        cjkcompatibility: 3300-33FF; cjkunifiedideographsextensiona: 3400-4DBF; yijinghexagramsymbols: 4DC0-4DFF;
        cjkunifiedideographs: 4E00-9FFF; yisyllables: A000-A48F; yiradicals: A490-A4CF; lisu: A4D0-A4FF; vai: A500-A63F;
        cyrillicextendedb: A640-A69F; bamum: A6A0-A6FF; modifiertoneletters: A700-A71F; latinextendedd: A720-A7FF;
        sylotinagri: A800-A82F; commonindicnumberforms: A830-A83F; phagspa: A840-A87F; saurashtra: A880-A8DF;
        devanagariextended: A8E0-A8FF; kayahli: A900-A92F; rejang: A930-A95F; hanguljamoextendeda: A960-A97F; javanese:
        A980-A9DF; myanmarextendedb: A9E0-A9FF; cham: AA00-AA5F; myanmarextendeda: AA60-AA7F; taiviet: AA80-AADF;
        meeteimayekextensions: AAE0-AAFF; ethiopicextendeda: AB00-AB2F; latinextendede: AB30-AB6F; cherokeesupplement:
        AB70-ABBF; meeteimayek: ABC0-ABFF; hangulsyllables: AC00-D7AF; hanguljamoextendedb: D7B0-D7FF; highsurrogates:
        D800-DB7F; highprivateusesurrogates: DB80-DBFF; lowsurrogates: DC00-DFFF; privateusearea: E000-F8FF;
        cjkcompatibilityideographs: F900-FAFF; alphabeticpresentationforms: FB00-FB4F; arabicpresentationformsa:
        FB50-FDFF; variationselectors: FE00-FE0F; verticalforms: FE10-FE1F; combininghalfmarks: FE20-FE2F;
        cjkcompatibilityforms: FE30-FE4F; smallformvariants: FE50-FE6F; arabicpresentationformsb: FE70-FEFF;
        halfwidthandfullwidthforms: FF00-FFEF; specials: FFF0-FFFF; linearbsyllabary: 10000-1007F; linearbideograms:
        10080-100FF; aegeannumbers: 10100-1013F; ancientgreeknumbers: 10140-1018F; ancientsymbols: 10190-101CF;
        phaistosdisc: 101D0-101FF; lycian: 10280-1029F; carian: 102A0-102DF; copticepactnumbers: 102E0-102FF; olditalic:
        10300-1032F; gothic: 10330-1034F; oldpermic: 10350-1037F; ugaritic: 10380-1039F; oldpersian: 103A0-103DF;
        deseret: 10400-1044F; shavian: 10450-1047F; osmanya: 10480-104AF; osage: 104B0-104FF; elbasan: 10500-1052F;
        caucasianalbanian: 10530-1056F; vithkuqi: 10570-105BF; todhri: 105C0-105FF; lineara: 10600-1077F;
        latinextendedf: 10780-107BF; cypriotsyllabary: 10800-1083F; imperialaramaic: 10840-1085F; palmyrene:
        10860-1087F; nabataean: 10880-108AF; hatran: 108E0-108FF; phoenician: 10900-1091F; lydian: 10920-1093F; sidetic:
        10940-1095F; meroitichieroglyphs: 10980-1099F; meroiticcursive: 109A0-109FF; kharoshthi: 10A00-10A5F;
        oldsoutharabian: 10A60-10A7F; oldnortharabian: 10A80-10A9F; manichaean: 10AC0-10AFF; avestan: 10B00-10B3F;
        inscriptionalparthian: 10B40-10B5F; inscriptionalpahlavi: 10B60-10B7F; psalterpahlavi: 10B80-10BAF; oldturkic:
        10C00-10C4F; oldhungarian: 10C80-10CFF; hanifirohingya: 10D00-10D3F; garay: 10D40-10D8F; ruminumeralsymbols:
        10E60-10E7F; yezidi: 10E80-10EBF; arabicextendedc: 10EC0-10EFF; oldsogdian: 10F00-10F2F; sogdian: 10F30-10F6F;
        olduyghur: 10F70-10FAF; chorasmian: 10FB0-10FDF; elymaic: 10FE0-10FFF; brahmi: 11000-1107F; kaithi: 11080-110CF;
        sorasompeng: 110D0-110FF; chakma: 11100-1114F; mahajani: 11150-1117F; sharada: 11180-111DF;
        sinhalaarchaicnumbers: 111E0-111FF; khojki: 11200-1124F; multani: 11280-112AF; khudawadi: 112B0-112FF; grantha:
        11300-1137F; tulutigalari: 11380-113FF; newa: 11400-1147F; tirhuta: 11480-114DF; siddham: 11580-115FF; modi:
        11600-1165F; mongoliansupplement: 11660-1167F; takri: 11680-116CF; myanmarextendedc: 116D0-116FF; ahom:
        11700-1174F; dogra: 11800-1184F; warangciti: 118A0-118FF; divesakuru: 11900-1195F; nandinagari: 119A0-119FF;
        zanabazarsquare: 11A00-11A4F; soyombo: 11A50-11AAF; unifiedcanadianaboriginalsyllabicsextendeda: 11AB0-11ABF;
        paucinhau: 11AC0-11AFF; devanagariextendeda: 11B00-11B5F; sharadasupplement: 11B60-11B7F; sunuwar: 11BC0-11BFF;
        bhaiksuki: 11C00-11C6F; marchen: 11C70-11CBF; masaramgondi: 11D00-11D5F; gunjalagondi: 11D60-11DAF; tolongsiki:
        11DB0-11DEF; bengalisupplement: 11DF0-11DFF; makasar: 11EE0-11EFF; kawi: 11F00-11F5F; lisusupplement:
        11FB0-11FBF; tamilsupplement: 11FC0-11FFF; cuneiform: 12000-123FF; cuneiformnumbersandpunctuation: 12400-1247F;
        earlydynasticcuneiform: 12480-1254F; archaiccuneiformnumerals: 12550-1268F; cyprominoan: 12F90-12FFF;
        egyptianhieroglyphs: 13000-1342F; egyptianhieroglyphformatcontrols: 13430-1345F; egyptianhieroglyphsextendeda:
        13460-143FF; anatolianhieroglyphs: 14400-1467F; gurungkhema: 16100-1613F; bamumsupplement: 16800-16A3F; mro:
        16A40-16A6F; tangsa: 16A70-16ACF; bassavah: 16AD0-16AFF; pahawhhmong: 16B00-16B8F; kiratrai: 16D40-16D7F;
        medefaidrin: 16E40-16E9F; beriaerfe: 16EA0-16EDF; miao: 16F00-16F9F; ideographicsymbolsandpunctuation:
        16FE0-16FFF; tangut: 17000-187FF; tangutcomponents: 18800-18AFF; khitansmallscript: 18B00-18CFF;
        tangutsupplement: 18D00-18D7F; tangutcomponentssupplement: 18D80-18DFF; jurchen: 18E00-1919F; jurchenradicals:
        191A0-191DF; kanaextendedb: 1AFF0-1AFFF; kanasupplement: 1B000-1B0FF; kanaextendeda: 1B100-1B12F;
        smallkanaextension: 1B130-1B16F; nushu: 1B170-1B2FF; duployan: 1BC00-1BC9F; shorthandformatcontrols:
        1BCA0-1BCAF; symbolsforlegacycomputingsupplement: 1CC00-1CEBF; miscellaneoussymbolssupplement: 1CEC0-1CEFF;
        znamennymusicalnotation: 1CF00-1CFCF; byzantinemusicalsymbols: 1D000-1D0FF; musicalsymbols: 1D100-1D1FF;
        ancientgreekmusicalnotation: 1D200-1D24F; musicalsymbolssupplement: 1D250-1D28F; kaktoviknumerals: 1D2C0-1D2DF;
        mayannumerals: 1D2E0-1D2FF; taixuanjingsymbols: 1D300-1D35F; countingrodnumerals: 1D360-1D37F;
        mathematicalalphanumericsymbols: 1D400-1D7FF; suttonsignwriting: 1D800-1DAAF;
        miscellaneoussymbolsandarrowsextended: 1DB00-1DBFF; latinextendedg: 1DF00-1DFFF; glagoliticsupplement:
        1E000-1E02F; cyrillicextendedd: 1E030-1E08F; nyiakengpuachuehmong: 1E100-1E14F; toto: 1E290-1E2BF; wancho:
        1E2C0-1E2FF; nagmundari: 1E4D0-1E4FF; olonal: 1E5D0-1E5FF; taiyo: 1E6C0-1E6FF; ethiopicextendedb: 1E7E0-1E7FF;
        mendekikakui: 1E800-1E8DF; adlam: 1E900-1E95F; indicsiyaqnumbers: 1EC70-1ECBF; ottomansiyaqnumbers: 1ED00-1ED4F;
        arabicmathematicalalphabeticsymbols: 1EE00-1EEFF; mahjongtiles: 1F000-1F02F; dominotiles: 1F030-1F09F;
        playingcards: 1F0A0-1F0FF; enclosedalphanumericsupplement: 1F100-1F1FF; enclosedideographicsupplement:
        1F200-1F2FF; miscellaneoussymbolsandpictographs: 1F300-1F5FF; emoticons: 1F600-1F64F; ornamentaldingbats:
        1F650-1F67F; transportandmapsymbols: 1F680-1F6FF; alchemicalsymbols: 1F700-1F77F; geometricshapesextended:
        1F780-1F7FF; supplementalarrowsc: 1F800-1F8FF; supplementalsymbolsandpictographs: 1F900-1F9FF; chesssymbols:
        1FA00-1FA6F; symbolsandpictographsextendeda: 1FA70-1FAFF; symbolsforlegacycomputing: 1FB00-1FBFF;
        cjkunifiedideographsextensionb: 20000-2A6DF; cjkunifiedideographsextensionc: 2A700-2B73F;
        cjkunifiedideographsextensiond: 2B740-2B81F; cjkunifiedideographsextensione: 2B820-2CEAF;
        cjkunifiedideographsextensionf: 2CEB0-2EBEF; cjkunifiedideographsextensioni: 2EBF0-2EE5F;
        cjkcompatibilityideographssupplement: 2F800-2FA1F; cjkunifiedideographsextensiong: 30000-3134F;
        cjkunifiedideographsextensionh: 31350-323AF; cjkunifiedideographsextensionj: 323B0-3347F; seal: 3D000-3FC3F;
        tags: E0000-E007F; variationselectorssupplement: E0100-E01EF; supplementaryprivateuseareaa: F0000-FFFFF;
        supplementaryprivateuseareab: 100000-10FFFF;
        """)

    /// From entries like `latin/latn: 41-5A 61-7A AA;`.
    private static func table(_ text: String) -> [String: [ClosedRange<UInt32>]] {
        var result: [String: [ClosedRange<UInt32>]] = [:]
        for entry in text.split(separator: ";") {
            let parts = entry.split { $0 == " " || $0 == "\n" }
            guard let names = parts.first?.dropLast() else { continue }
            var ranges: [ClosedRange<UInt32>] = []
            for part in parts.dropFirst() {
                let bounds = part.split(separator: "-").compactMap { UInt32($0, radix: 16) }
                if let first = bounds.first, let last = bounds.last, first <= last { ranges.append(first...last) }
            }
            for name in names.split(separator: "/") { result[String(name)] = ranges }
        }
        return result
    }
}
