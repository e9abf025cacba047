// swift-tools-version:6.2
import Foundation
import PackageDescription

// docs/internals/architecture.md explains the modules, and docs/internals/testing.md the MARTLET_ variables.
// Only our own scripts set those.
let environment = Context.environment
let sanitizesThreads = environment["MARTLET_TSAN"] != nil

// MARK: Settings

// An archive without a repository has no commit.
let commit = (environment["MARTLET_COMMIT"] ?? Context.gitInformation?.currentCommit ?? "").prefix(12)
let buildInfo: [CSetting] = [
    .define("MARTLET_COMMIT", to: String(commit)),
    .define("MARTLET_INVARIANTS", to: environment["MARTLET_INVARIANTS"] == "1" ? "1" : "0"),
]

// Checks of exclusive access at run time take a fifth of a query's time. Debug and sanitizer builds keep them, and the
// compiler's own checks stay in all builds.
let withoutExclusivityChecks = SwiftSetting.unsafeFlags(
    ["-enforce-exclusivity=unchecked"], .when(configuration: .release))

// Intel's processors from Skylake to Cascade Lake decode a loop anew in each round if one of its jumps touches a boundary
// of 32 bytes. Without this, a change elsewhere moves such a loop and makes a query take a quarter longer.
#if arch(x86_64)
let alignedJumps = [
    SwiftSetting.unsafeFlags(["-Xllvm", "-x86-branches-within-32B-boundaries"], .when(configuration: .release))
]
let alignedJumpsInC = [CSetting.unsafeFlags(["-mbranches-within-32B-boundaries"])]
#else
let (alignedJumps, alignedJumpsInC) = ([SwiftSetting](), [CSetting]())
#endif

// Backtraces and profiles need functions and lines. Describing types and variables as well takes a sixth of the compiler's
// time. The option goes to the front end because SwiftPM puts its own -g behind ours.
let lineTablesOnly = SwiftSetting.unsafeFlags(["-Xfrontend", "-gline-tables-only"], .when(configuration: .release))

// A compiler that was built with assertions checks its own intermediate code, which takes a tenth of its time and does not
// change the result. Debug and sanitizer builds keep that.
let withoutSelfChecks = SwiftSetting.unsafeFlags(
    ["-Xfrontend", "-sil-verify-none", "-Xfrontend", "-disable-llvm-verify"], .when(configuration: .release))

let releaseSettings: [SwiftSetting] = [withoutExclusivityChecks, lineTablesOnly, withoutSelfChecks] + alignedJumps

let swiftSettings: [SwiftSetting] =
    [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
    ] + (sanitizesThreads ? [.define("MARTLET_TSAN")] : releaseSettings)

// The program is one file that travels: the Swift runtime is linked into it. The last four are what Foundation's archives need
// of each other, which modules that are compiled against the shared libraries do not say. A test
// target that depended on this one would be linked in the same way, and fail.
let oneFile: [LinkerSetting] = [
    .unsafeFlags(
        [
            "-static-stdlib", "-use-ld=lld", "-Xlinker", "--no-export-dynamic",
            "-lCoreFoundation", "-l_FoundationICU", "-l_FoundationCollections", "-l_FoundationCShims",
        ], .when(platforms: [.linux], configuration: .release))
]

// The shared library has the runtime inside too, and shows only the functions of martlet.h. Its threads outlive dlclose.
let sharedLibraryOptions: [String] = [
    "--version-script=\(Context.packageDirectory)/Sources/Server/SharedLibrary/exports.map",
    "-soname=libmartlet.so", "--no-undefined", "-znodelete",
]
let onlyCInterface: [LinkerSetting] = [.unsafeFlags(sharedLibraryOptions.flatMap { ["-Xlinker", $0] })]

/// Sends the product's own calls of these functions to `__wrap_NAME`.
func wrapping(_ names: [String]) -> LinkerSetting { .unsafeFlags(names.flatMap { ["-Xlinker", "--wrap=\($0)"] }) }

// The program's allocations pass through CAllocator/overflow.c on their way to jemalloc, and the library's through CLargeBlocks.
let allocator: [LinkerSetting] = [
    .linkedLibrary("jemalloc"), wrapping(["malloc", "calloc", "realloc", "posix_memalign", "aligned_alloc", "free"]),
]
let largeBlocks: [LinkerSetting] = [wrapping(["malloc", "realloc", "posix_memalign", "malloc_usable_size", "free"])]

// MARK: Kinds of targets

func dependency(_ name: String) -> Target.Dependency {
    if name.hasPrefix("NIO") { return .product(name: name, package: "swift-nio") }
    if name == "Logging" { return .product(name: name, package: "swift-log") }
    return name == "ArgumentParser" ? .product(name: name, package: "swift-argument-parser") : .byName(name: name)
}

func name(of path: String) -> String { path.split(separator: "/").suffix(1).joined() }

/// No benchmark spends its time in these. Optimized for size, they compile a quarter faster.
let coldModules: Set = ["EtcdCoordination", "Gremlin", "MartletCommand", "S3", "ServerRuntime", "Shell"]
let forSize = SwiftSetting.unsafeFlags(["-Osize"], .when(configuration: .release))

func module(_ path: String, in root: String = "Sources", _ imports: [String], exclude: [String] = []) -> Target {
    .target(
        name: name(of: path), dependencies: imports.map(dependency), path: "\(root)/\(path)", exclude: exclude,
        swiftSettings: swiftSettings + (coldModules.contains(name(of: path)) ? [forSize] : []))
}

func systemLibrary(_ name: String, apt: String) -> Target {
    .systemLibrary(name: name, path: "Sources/Base/\(name)", providers: [.apt([apt])])
}

func program(_ name: String, at path: String, _ imports: [String], linking: [LinkerSetting] = []) -> Target {
    .executableTarget(
        name: name, dependencies: imports.map(dependency), path: path, swiftSettings: swiftSettings,
        linkerSettings: linking)
}

/// Nothing waits for the interfaces of tests, which a second process would type-check again.
let quickToCompile = SwiftSetting.unsafeFlags(["-no-emit-module-separately-wmo"], .when(configuration: .release))

/// - Parameter optimized: for tests that compute much themselves. Others compile several times faster without it.
func tests(_ path: String, _ imports: [String], exclude: [String] = [], optimized: Bool = false) -> Target {
    .testTarget(
        name: name(of: path), dependencies: imports.map(dependency) + ["CBuildInfo"], path: "Tests/\(path)",
        exclude: exclude,
        swiftSettings: swiftSettings + [quickToCompile] + (optimized ? [] : [.unsafeFlags(["-Onone"])]))
}

// MARK: Targets

/// A program lists these too, or a change in one of them would not build it anew.
let exportedByMartlet = [
    "GraphModel", "LuceneQuery", "Storage", "Cypher", "Traversal", "QueryEngine", "Database", "Martlet",
]

// Layer by layer: a target depends only on targets before it.
var targets: [Target] = [
    .target(name: "CMartlet", path: "Sources/Base/CMartlet"),
    .target(name: "CBuildInfo", path: "Sources/Base/CBuildInfo", cSettings: buildInfo),
    .target(name: "CWords", path: "Sources/Base/CWords", cSettings: alignedJumpsInC),
    .target(name: "CDistance", path: "Sources/Base/CDistance"),
    systemLibrary("COpenSSL", apt: "libssl-dev"),
    systemLibrary("CStemmer", apt: "libstemmer-dev"),
    systemLibrary("CUTF8Proc", apt: "libutf8proc-dev"),
    systemLibrary("CZlib", apt: "zlib1g-dev"),
    systemLibrary("CZstd", apt: "libzstd-dev"),
    module("Base/GraphModel", ["CMartlet"]),
    module("Base/FileSystem", ["CMartlet"]),
    module("Base/JSON", ["GraphModel"]),
    module("Base/Gzip", ["CZlib"]),
    module("Base/Tar", ["GraphModel"]),
    module("Base/Cryptography", ["COpenSSL"]),
    module("Base/MartletText", ["GraphModel", "CUTF8Proc"]),
    module("Base/MartletTime", ["GraphModel", "FileSystem"]),

    module("Engine/Security", ["GraphModel"], exclude: ["DESIGN.md"]),
    module("Engine/LuceneQuery", ["GraphModel"]),
    module(
        "Engine/SearchIndex",
        ["GraphModel", "FileSystem", "MartletText", "LuceneQuery", "CDistance", "CMartlet", "CStemmer"],
        exclude: ["DESIGN.md", "NOTICE"]),
    module(
        "Engine/Storage",
        ["GraphModel", "FileSystem", "JSON", "Gzip", "Security", "LuceneQuery", "CMartlet", "CWords", "SearchIndex"],
        exclude: ["DESIGN.md"]),
    module("Engine/Cypher", ["GraphModel", "Security"]),
    module("Engine/Traversal", ["GraphModel", "Storage"], exclude: ["DESIGN.md"]),
    module("Engine/GraphAlgorithms", ["GraphModel", "FileSystem", "CMartlet"], exclude: ["DESIGN.md"]),
    module("Engine/ProcedureAPI", ["GraphModel", "Security", "LuceneQuery", "Storage", "Cypher", "Traversal"]),
    module(
        "Engine/DataScience",
        ["GraphModel", "FileSystem", "Security", "Storage", "Cypher", "GraphAlgorithms", "ProcedureAPI"],
        exclude: ["DESIGN.md"]),
    module(
        "Engine/APOC",
        [
            "GraphModel", "FileSystem", "JSON", "Gzip", "Cryptography", "MartletText", "MartletTime", "Storage",
            "Cypher", "Traversal", "ProcedureAPI",
        ]),
    module(
        "Engine/QueryEngine",
        [
            "GraphModel", "FileSystem", "MartletText", "MartletTime", "Security", "LuceneQuery", "Storage", "Cypher",
            "Traversal", "ProcedureAPI", "APOC", "DataScience", "CMartlet", "CWords", "SearchIndex",
        ], exclude: ["DESIGN.md"]),
    module("Engine/Gremlin", ["GraphModel", "JSON", "MartletText", "LuceneQuery", "Storage"], exclude: ["DESIGN.md"]),

    module("Cluster/Coordination", ["GraphModel", "FileSystem"], exclude: ["DESIGN.md"]),
    module("Cluster/EtcdCoordination", ["GraphModel", "FileSystem", "JSON", "Coordination"]),
    module(
        "Cluster/Replication", ["GraphModel", "FileSystem", "Security", "Storage", "Coordination"],
        exclude: ["DESIGN.md"]),
    module("Cluster/Reconciliation", ["GraphModel", "FileSystem", "Storage", "Coordination", "Replication"]),
    module("Cluster/Standby", ["GraphModel", "FileSystem", "Security", "Storage", "Coordination"]),

    module(
        "Library/Database",
        [
            "GraphModel", "FileSystem", "Security", "Storage", "Cypher", "DataScience", "QueryEngine", "Coordination",
            "Replication", "Reconciliation", "Standby",
        ]),
    module(
        "Library/Martlet",
        [
            "GraphModel", "FileSystem", "LuceneQuery", "Storage", "Cypher", "Traversal", "QueryEngine", "Database",
            "Security", "ProcedureAPI",
        ]),

    module("Network/TLS", ["COpenSSL", "NIOCore", "NIOTLS"]),
    module("Network/Transport", ["GraphModel", "FileSystem", "TLS", "NIOCore", "NIOPosix", "NIOTLS"]),
    module("Network/HTTPClient", ["GraphModel", "FileSystem", "JSON", "Transport", "NIOCore", "NIOHTTP1", "NIOPosix"]),
    module("Network/HTTPServer", ["GraphModel", "NIOCore", "NIOHTTP1", "NIOPosix"]),
    module("Network/BoltProtocol", ["GraphModel", "FileSystem", "MartletTime", "NIOCore"]),
    module("Network/BoltClient", ["GraphModel", "FileSystem", "Transport", "BoltProtocol", "NIOCore", "NIOPosix"]),
    module(
        "Network/S3", ["GraphModel", "FileSystem", "Cryptography", "MartletText", "Transport", "HTTPClient", "JSON"]),

    module("Data/Transfer", ["GraphModel", "FileSystem", "JSON", "Storage"]),
    module(
        "Data/Backup",
        [
            "GraphModel", "FileSystem", "Gzip", "Tar", "Cryptography", "Storage", "Transport", "S3", "NIOCore",
            "NIOPosix",
        ]),
    module("Data/Neo4jStore", ["GraphModel", "FileSystem", "Gzip", "Tar", "CZstd"], exclude: ["DESIGN.md"]),

    // The files of the web administration become part of the program.
    .target(name: "CWebAdmin", path: "Sources/Server/CWebAdmin", exclude: ["DESIGN.md", "NOTICE", "page"]),
    module("Server/Authentication", ["GraphModel", "FileSystem", "JSON", "Cryptography", "Security", "COpenSSL"]),
    module(
        "Server/RESTServer",
        [
            "GraphModel", "FileSystem", "JSON", "Gzip", "MartletText", "MartletTime", "Security", "LuceneQuery",
            "Storage", "Cypher", "Traversal", "QueryEngine", "Gremlin", "Database", "Transport", "HTTPServer",
            "HTTPClient", "Transfer", "Authentication", "Standby", "CWebAdmin", "NIOCore", "NIOPosix",
        ], exclude: ["DESIGN.md"]),
    module(
        "Server/BoltServer",
        [
            "GraphModel", "FileSystem", "Cryptography", "Security", "Storage", "QueryEngine", "Database", "Transport",
            "HTTPServer", "BoltProtocol", "Authentication", "NIOCore", "NIOHTTP1", "NIOPosix", "NIOWebSocket",
        ], exclude: ["DESIGN.md"]),
    module(
        "Server/ServerRuntime",
        [
            "GraphModel", "FileSystem", "Security", "Storage", "Cypher", "QueryEngine", "Coordination",
            "EtcdCoordination", "Replication", "Database", "TLS", "Transport", "HTTPClient", "Backup", "Authentication",
            "Standby", "RESTServer", "BoltServer", "NIOCore", "NIOPosix",
        ], exclude: ["DESIGN.md"]),

    module("Server/MartletServer", ["FileSystem", "Martlet", "RESTServer", "ServerRuntime", "Logging"]),
    .systemLibrary(name: "CHeader", path: "Sources/Server/CHeader"),
    module(
        "Server/CInterface",
        [
            "GraphModel", "FileSystem", "MartletTime", "Storage", "Cypher", "QueryEngine", "Database", "ServerRuntime",
            "CHeader",
        ],
        exclude: ["DESIGN.md"]),
    .target(name: "CLargeBlocks", path: "Sources/Server/CLargeBlocks", linkerSettings: largeBlocks),
    .target(
        name: "SharedLibrary", dependencies: ["CInterface", "CLargeBlocks", "CBuildInfo"],
        path: "Sources/Server/SharedLibrary",
        exclude: ["exports.map"], swiftSettings: swiftSettings, linkerSettings: oneFile + onlyCInterface),

    module(
        "CLI/Tools",
        [
            "GraphModel", "FileSystem", "JSON", "Gzip", "Cryptography", "MartletTime", "Security", "Storage", "Cypher",
            "QueryEngine", "Replication", "Standby", "Database", "Transport", "HTTPClient", "BoltClient", "Transfer",
            "Neo4jStore",
        ], exclude: ["DESIGN.md"]),
    module(
        "CLI/Shell",
        ["GraphModel", "FileSystem", "JSON", "Storage", "Cypher", "Transport", "BoltClient", "CMartlet", "CWebAdmin"],
        exclude: ["DESIGN.md"]),
    module(
        "CLI/MartletCommand",
        [
            "GraphModel", "FileSystem", "JSON", "Transport", "BoltClient", "Backup", "ServerRuntime", "Tools", "Shell",
            "ArgumentParser",
        ]),
    .target(name: "CAllocator", dependencies: ["CMartlet"], path: "Sources/CLI/CAllocator", linkerSettings: allocator),
    program("martlet", at: "Sources/CLI/Main", ["MartletCommand", "CAllocator", "CBuildInfo"], linking: oneFile),

    // Built with the tests, so that the pages that quote them stay true.
    program("EmbeddedExample", at: "Examples/Embedded", exportedByMartlet),
    program("ClusterExample", at: "Examples/Cluster", exportedByMartlet + ["MartletServer"]),
    program("PluginsExample", at: "Examples/Plugins", exportedByMartlet + ["RESTServer", "MartletServer"]),
]

targets += [
    .systemLibrary(name: "CHeap", path: "Tests/Support/CHeap"),
    module("Support/TestSupport", in: "Tests", ["GraphModel", "FileSystem", "Security", "Storage", "Authentication"]),
    module(
        "Support/Simulation", in: "Tests",
        [
            "GraphModel", "FileSystem", "Security", "Storage", "Coordination", "Replication", "Reconciliation",
            "TestSupport",
        ]),
    module(
        "Support/QueryTestSupport", in: "Tests",
        ["GraphModel", "FileSystem", "Storage", "Cypher", "QueryEngine", "TestSupport"]),
    program("crash-writer", at: "Tests/Support/CrashWriter", ["GraphModel", "FileSystem", "Storage"]),
    tests("Base/CryptographyTests", ["Cryptography"]),
    tests("Base/FileSystemTests", ["FileSystem", "TestSupport"]),
    tests("Base/GraphModelTests", ["GraphModel", "FileSystem", "TestSupport"]),
    tests("Base/GzipTests", ["Gzip", "TestSupport"]),
    tests("Base/JSONTests", ["GraphModel", "JSON", "TestSupport"]),
    tests("Base/MartletTextTests", ["GraphModel", "MartletText", "TestSupport"]),
    tests("Base/TarTests", ["GraphModel", "Tar"]),
    tests("Engine/CypherTests", ["GraphModel", "Cypher"]),
    tests(
        "Engine/DataScienceTests",
        [
            "GraphModel", "FileSystem", "Security", "Storage", "Cypher", "Traversal", "ProcedureAPI", "DataScience",
            "TestSupport",
        ]),
    tests("Engine/GraphAlgorithmsTests", ["GraphModel", "FileSystem", "GraphAlgorithms", "TestSupport"]),
    tests("Engine/GremlinTests", ["GraphModel", "Storage", "Gremlin", "TestSupport"]),
    tests("Engine/LuceneQueryTests", ["GraphModel", "LuceneQuery", "TestSupport"]),
    tests(
        "Engine/QueryEngineTests",
        [
            "GraphModel", "FileSystem", "MartletTime", "Storage", "Cypher", "QueryEngine", "TestSupport",
            "SearchIndex", "Security", "QueryTestSupport",
        ]),
    tests(
        "Engine/QueryReferenceTests",
        [
            "GraphModel", "FileSystem", "Security", "Storage", "Cypher", "QueryEngine", "CDistance", "TestSupport",
            "QueryTestSupport",
        ],
        optimized: true),
    tests(
        "Engine/SearchIndexTests", ["GraphModel", "FileSystem", "SearchIndex", "TestSupport"],
        exclude: ["Lucene", "Samples"]),
    tests("Engine/SecurityTests", ["GraphModel", "Security", "TestSupport"]),
    tests(
        "Engine/StorageTests",
        [
            "GraphModel", "FileSystem", "Security", "LuceneQuery", "Storage", "TestSupport", "CWords", "CZlib",
            "crash-writer",
        ], optimized: true),
    tests("Engine/TraversalTests", ["GraphModel", "Storage", "Traversal", "TestSupport"], optimized: true),
    tests("Cluster/CoordinationTests", ["GraphModel", "FileSystem", "Coordination", "TestSupport"], optimized: true),
    tests(
        "Cluster/EtcdCoordinationTests",
        ["GraphModel", "FileSystem", "JSON", "Coordination", "EtcdCoordination", "TestSupport"]),
    tests("Cluster/ReconciliationTests", ["GraphModel", "FileSystem", "Storage", "Replication", "Reconciliation"]),
    tests(
        "Cluster/ReplicationTests",
        ["GraphModel", "FileSystem", "Security", "Storage", "Coordination", "Replication", "TestSupport"]),
    tests(
        "Cluster/StandbyTests",
        [
            "GraphModel", "FileSystem", "Security", "Storage", "Coordination", "Replication", "Reconciliation",
            "Standby", "Database", "Simulation", "TestSupport",
        ], optimized: true),
    tests(
        "Cluster/SimulationTests",
        ["GraphModel", "FileSystem", "Storage", "Replication", "Simulation", "TestSupport"],
        exclude: ["Transcripts"]),
    tests(
        "Library/DatabaseTests",
        [
            "GraphModel", "FileSystem", "Security", "Storage", "Cypher", "QueryEngine", "Coordination", "Replication",
            "Database", "TestSupport",
        ]),
    tests(
        "Library/MartletTests",
        [
            "GraphModel", "FileSystem", "LuceneQuery", "Storage", "Cypher", "Traversal", "QueryEngine", "Database",
            "Martlet", "EmbeddedExample",
        ]),
    tests(
        "Network/BoltClientTests", ["GraphModel", "FileSystem", "Transport", "BoltClient", "NIOCore", "NIOEmbedded"]),
    tests("Network/HTTPClientTests", ["GraphModel", "Transport", "HTTPClient"]),
    tests("Network/HTTPServerTests", ["GraphModel", "HTTPServer", "TestSupport", "NIOCore"]),
    tests("Network/S3Tests", ["S3"]),
    tests(
        "Network/TLSTests",
        ["FileSystem", "TLS", "TestSupport", "CHeap", "COpenSSL", "NIOCore", "NIOEmbedded", "NIOPosix", "NIOTLS"],
        optimized: true),
    tests(
        "Network/TransportTests", ["GraphModel", "FileSystem", "Transport", "TestSupport", "NIOCore", "NIOPosix"],
        optimized: true),
    tests(
        "Data/BackupTests",
        ["GraphModel", "FileSystem", "Storage", "Transport", "Backup", "TestSupport", "NIOCore", "NIOPosix"]),
    tests("Data/Neo4jStoreTests", ["GraphModel", "FileSystem", "Neo4jStore", "TestSupport"]),
    tests("Data/TransferTests", ["GraphModel", "Transfer", "TestSupport"]),
    tests("Server/AuthenticationTests", ["GraphModel", "Security", "Authentication"]),
    tests(
        "Server/BoltServerTests",
        [
            "GraphModel", "FileSystem", "Security", "Storage", "QueryEngine", "Database", "BoltProtocol", "BoltServer",
            "TestSupport", "NIOCore", "NIOEmbedded", "NIOWebSocket",
        ]),
    tests("Server/MartletServerTests", ["FileSystem", "MartletServer", "TestSupport"]),
    tests(
        "Server/RESTServerTests",
        [
            "GraphModel", "FileSystem", "JSON", "Gzip", "Security", "Storage", "Traversal", "QueryEngine", "Database",
            "Authentication", "RESTServer", "TestSupport", "NIOCore",
        ]),
    tests(
        "Server/ServerRuntimeTests",
        [
            "GraphModel", "FileSystem", "Storage", "Coordination", "Database", "RESTServer", "ServerRuntime",
            "TestSupport",
        ]),
    tests("CLI/MartletCommandTests", ["GraphModel", "MartletCommand"]),
    tests("CLI/ShellTests", ["GraphModel", "BoltClient", "Shell"]),
    tests(
        "CLI/ToolsTests",
        ["GraphModel", "FileSystem", "JSON", "Storage", "Transfer", "ServerRuntime", "Tools", "TestSupport"]),
    tests(
        "EndToEnd/EndToEndTests", ["GraphModel", "FileSystem", "JSON", "Storage", "Database", "Tools", "TestSupport"],
        optimized: true),
]

if environment["MARTLET_BENCH"] != nil {
    targets += [
        program(
            "storage-bench", at: "Benchmarks/Storage",
            ["GraphModel", "FileSystem", "LuceneQuery", "Storage", "Traversal"]),
        program("algorithms-bench", at: "Benchmarks/Algorithms", ["GraphModel", "FileSystem", "GraphAlgorithms"]),
        program(
            "cypher-bench", at: "Benchmarks/Cypher",
            ["GraphModel", "FileSystem", "JSON", "Storage", "Cypher", "QueryEngine", "Database", "Martlet"]),
        program(
            "martlet-bench", at: "Benchmarks/Server",
            [
                "GraphModel", "FileSystem", "Storage", "Cypher", "QueryEngine", "Database", "RESTServer", "BoltServer",
                "NIOCore", "NIOHTTP1", "NIOPosix", "ArgumentParser",
            ]),
    ]
}

/// Whether `tools/toolchain --packages` has put Debian's older copies in the place of those on GitHub.
let hasDebiansPackages = FileManager.default.fileExists(atPath: "/usr/local/lib/debian-swift/packages")

func applePackage(_ name: String, from version: Version, inDebian: Version) -> Package.Dependency {
    .package(url: "https://github.com/apple/\(name)", from: hasDebiansPackages ? inDebian : version)
}

var dependencies = [
    applePackage("swift-nio", from: "2.101.2", inDebian: "2.65.0"),
    applePackage("swift-argument-parser", from: "1.8.2", inDebian: "1.4.0"),
    applePackage("swift-log", from: "1.6.0", inDebian: "1.5.4"),
]

// MARK: Partial builds

if let layer = environment["MARTLET_LAYER"] {
    targets.removeAll { $0.isTest && $0.path?.hasPrefix("Tests/\(layer)/") == false }
}

// Only what needs no other package.
if environment["MARTLET_CORE_ONLY"] != nil {
    dependencies = []
    targets = targets.reduce(into: []) { core, target in
        let isCore = target.dependencies.allSatisfy {
            if case .byNameItem(let name, _) = $0 { core.contains { $0.name == name } } else { false }
        }
        if isCore { core.append(target) }
    }
}

// The sanitizer's build has only the files whose tests it runs, and what these need.
if sanitizesThreads {
    let files = [
        "StorageTests": ["ConcurrencyTests.swift"],
        "QueryEngineTests": ["VectorTests.swift", "ParallelTests.swift", "ForumGraph.swift"],
        "QueryReferenceTests": ["SearchModelTests.swift"],
        "DatabaseTests": ["BackgroundWorkTests.swift", "TestMembers.swift", "Support.swift"],
    ]
    for target in targets {
        guard let wanted = files[target.name], let path = target.path else { continue }
        let all = try FileManager.default.contentsOfDirectory(atPath: "\(Context.packageDirectory)/\(path)")
        target.sources = wanted
        // This only silences a warning. SwiftPM keeps what a manifest has returned, so the list may lack new files.
        target.exclude = all.filter { !wanted.contains($0) }
    }
    var needed = Set(files.keys)
    for target in targets.reversed() where needed.contains(target.name) {
        for case .byNameItem(let name, _) in target.dependencies { needed.insert(name) }
    }
    targets.removeAll { !needed.contains($0.name) }
}

/// A module and all that it needs. SwiftPM applies an application's module aliases only two levels below a product's targets.
func closure(of module: String, in targets: [Target]) -> [String] {
    var needed: Set = [module]
    for target in targets.reversed() where needed.contains(target.name) {
        for case .byNameItem(let name, _) in target.dependencies { needed.insert(name) }
    }
    return targets.filter { $0.type == .regular && needed.contains($0.name) }.map(\.name)
}

let products = [("Martlet", "Martlet"), ("MartletServer", "MartletServer"), ("MartletBackup", "Backup")]
    .filter { _, module in targets.contains { $0.name == module } }
    .map { name, module in Product.library(name: name, targets: closure(of: module, in: targets)) }

// The wheel has it as libmartlet.so.
let sharedLibrary: [Product] = targets.filter { $0.name == "SharedLibrary" }
    .map { Product.library(name: "MartletC", type: .dynamic, targets: [$0.name]) }

let package = Package(name: "Martlet", products: products + sharedLibrary, dependencies: dependencies, targets: targets)
