// swift-tools-version:6.2
import Foundation
import PackageDescription

// The module graph of docs/internals/architecture.md: a target depends only on targets above it.
// MARTLET_CORE_ONLY=1 leaves out everything that needs a networking package, so that the core and its
// tests build in seconds.
let coreOnly = Context.environment["MARTLET_CORE_ONLY"] != nil
// MARTLET_BENCH=1 adds the measuring program of tools/bench.
let withBenchmarks = Context.environment["MARTLET_BENCH"] != nil
// MARTLET_TSAN=1, with `swift build --sanitize=thread`: mutexes that the sanitizer sees; see tools/test.
let sanitizesThreads = Context.environment["MARTLET_TSAN"] != nil
let warningsAsErrors = Context.environment["CI"] != nil || Context.environment["MARTLET_STRICT"] != nil

// What the program calls itself beside its version. An archive without a repository has no commit.
let commit = Context.gitInformation.map { String($0.currentCommit.prefix(12)) }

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

let swiftSettings: [SwiftSetting] =
    [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
    ] + (sanitizesThreads ? [.define("MARTLET_TSAN")] : [withoutExclusivityChecks] + alignedJumps)
    + (warningsAsErrors ? [.treatAllWarnings(as: .error)] : [])

func module(_ name: String, _ dependencies: [Target.Dependency] = [], exclude: [String] = []) -> Target {
    .target(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: swiftSettings)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
    .testTarget(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: swiftSettings)
}

var targets: [Target] = [
    .target(name: "CBuild"),
    .target(name: "CCommit", cSettings: commit.map { [.define("MARTLET_COMMIT", to: $0)] }),
    module("GraphModel", ["CBuild"]),
    module("Security", ["GraphModel"], exclude: ["DESIGN.md"]),
    .systemLibrary(name: "COpenSSL", providers: [.apt(["libssl-dev"])]),
    .target(name: "CCRC32C"),
    .target(name: "CPrefetch"),
    .target(name: "CWords", cSettings: alignedJumpsInC),
    .target(name: "CMalloc"),
    .target(name: "CBriefLock"),
    .target(name: "CByteSearch"),
    .target(name: "CThreadStack"),
    .systemLibrary(name: "CZlib", providers: [.apt(["zlib1g-dev"])]),
    module("Gzip", ["CZlib"]),
    module("FileSystem", ["CBriefLock", "CByteSearch", "CMalloc", "CCRC32C", "CThreadStack"]),
    module("LuceneQuery", ["GraphModel"]),
    module("JSON", ["GraphModel"]),
    module("Tar", ["GraphModel"]),
    module("Cryptography", ["COpenSSL"]),
    module("Authentication", ["GraphModel", "Security", "FileSystem", "JSON", "COpenSSL", "Cryptography"]),
    module(
        "Storage", ["GraphModel", "Security", "FileSystem", "LuceneQuery", "Gzip", "JSON", "CPrefetch", "CWords"],
        exclude: ["DESIGN.md"]),
    module("Transfer", ["GraphModel", "FileSystem", "JSON", "Storage"]),
    module("Cypher", ["GraphModel"]),
    module("Traversal", ["GraphModel", "Storage"], exclude: ["DESIGN.md"]),
    module(
        "QueryEngine",
        [
            "GraphModel", "Security", "FileSystem", "LuceneQuery", "Storage", "Cypher", "Traversal", "CPrefetch",
            "CWords",
        ],
        exclude: ["DESIGN.md"]),
    module("Gremlin", ["GraphModel", "JSON", "LuceneQuery", "Storage"], exclude: ["DESIGN.md"]),
    module("Coordination", ["GraphModel", "FileSystem"], exclude: ["DESIGN.md"]),
    module("EtcdCoordination", ["GraphModel", "FileSystem", "JSON", "Coordination"]),
    module("Replication", ["GraphModel", "FileSystem", "Storage", "Coordination"], exclude: ["DESIGN.md"]),
    module(
        "Database",
        ["GraphModel", "Security", "FileSystem", "Storage", "Cypher", "QueryEngine", "Coordination", "Replication"]),
    module(
        "Martlet",
        ["GraphModel", "FileSystem", "LuceneQuery", "Storage", "Cypher", "QueryEngine", "Traversal", "Database"]),
    // Built with everything else, so that the pages that quote it stay true.
    .executableTarget(
        name: "EmbeddedExample",
        // What Martlet exports, too: or a change in there would not build this anew.
        dependencies: [
            "GraphModel", "LuceneQuery", "Storage", "Cypher", "QueryEngine", "Traversal", "Database", "Martlet",
        ], path: "Examples/Embedded", swiftSettings: swiftSettings),
    module("TestSupport", ["GraphModel", "Security", "FileSystem", "Authentication", "Storage"]),
    module("Simulation", ["GraphModel", "FileSystem", "Storage", "Coordination", "Replication", "TestSupport"]),
    tests("GraphModelTests", ["GraphModel", "TestSupport"]),
    tests("SecurityTests", ["GraphModel", "Security"]),
    tests("AuthenticationTests", ["GraphModel", "Security", "Authentication"]),
    tests("JSONTests", ["GraphModel", "JSON", "TestSupport"]),
    tests("TransferTests", ["GraphModel", "Transfer", "TestSupport"]),
    tests("FileSystemTests", ["FileSystem", "TestSupport"]),
    tests("LuceneQueryTests", ["GraphModel", "LuceneQuery", "TestSupport"]),
    tests("CoordinationTests", ["GraphModel", "FileSystem", "Coordination", "TestSupport"]),
    tests(
        "EtcdCoordinationTests",
        ["GraphModel", "FileSystem", "JSON", "Coordination", "EtcdCoordination", "TestSupport"]),
    tests("ReplicationTests", ["GraphModel", "FileSystem", "Storage", "Coordination", "Replication", "TestSupport"]),
    tests(
        "SimulationTests", ["GraphModel", "FileSystem", "Replication", "Simulation", "TestSupport"],
        exclude: ["Transcripts"]),
    .executableTarget(
        name: "crash-writer", dependencies: ["GraphModel", "FileSystem", "Storage"], path: "Tests/CrashWriter",
        swiftSettings: swiftSettings),
    tests(
        "StorageTests",
        [
            "GraphModel", "Security", "FileSystem", "LuceneQuery", "Storage", "CWords", "CZlib", "crash-writer",
            "TestSupport",
        ]),
    tests(
        "DatabaseTests",
        [
            "GraphModel", "Security", "FileSystem", "Storage", "Cypher", "QueryEngine", "Coordination", "Replication",
            "Database", "TestSupport",
        ]),
    tests(
        "MartletTests",
        [
            "GraphModel", "FileSystem", "LuceneQuery", "Storage", "Cypher", "QueryEngine", "Traversal", "Database",
            "Martlet",
            "EmbeddedExample",
        ]),
    tests("CypherTests", ["GraphModel", "Cypher"]),
    tests("TraversalTests", ["GraphModel", "Storage", "Traversal", "TestSupport"]),
    tests("GremlinTests", ["GraphModel", "Storage", "Gremlin", "TestSupport"]),
    tests("QueryEngineTests", ["GraphModel", "FileSystem", "Storage", "Cypher", "QueryEngine", "TestSupport"]),
]
var dependencies: [Package.Dependency] = []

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

if !coreOnly {
    dependencies = [
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
    ]
    targets += [
        module(
            "TLS",
            [
                "COpenSSL",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOTLS", package: "swift-nio"),
            ]),
        module(
            "Transport",
            [
                "GraphModel", "FileSystem", "TLS",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "NIOTLS", package: "swift-nio"),
            ]),
        module(
            "Backup",
            [
                "GraphModel", "FileSystem", "Gzip", "Tar", "Cryptography", "Storage", "Transport", "S3",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        tests(
            "TLSTests",
            [
                "FileSystem", "CMalloc", "COpenSSL", "TLS", "TestSupport",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOEmbedded", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "NIOTLS", package: "swift-nio"),
            ]),
        tests(
            "TransportTests",
            [
                "GraphModel", "FileSystem", "Transport", "TestSupport",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        tests(
            "BackupTests",
            [
                "GraphModel", "FileSystem", "Storage", "Transport", "Backup", "S3", "TestSupport",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        module(
            "HTTPClient",
            [
                "GraphModel", "FileSystem", "JSON", "Transport",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        module("S3", ["GraphModel", "FileSystem", "Cryptography", "Transport", "HTTPClient"]),
        .systemLibrary(name: "CZstd", providers: [.apt(["libzstd-dev"])]),
        module("Neo4jStore", ["GraphModel", "FileSystem", "Gzip", "Tar", "CZstd"], exclude: ["DESIGN.md"]),
        module(
            "Tools",
            [
                "GraphModel", "Security", "FileSystem", "Gzip", "JSON", "Storage", "Transfer", "Cypher", "QueryEngine",
                "Replication", "Database", "HTTPClient", "BoltClient", "Neo4jStore", "Cryptography",
            ], exclude: ["DESIGN.md"]),
        module(
            "HTTPServer",
            [
                "GraphModel",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        // The files of the web administration become part of the program.
        .target(name: "CWebAdmin", exclude: ["DESIGN.md", "page"]),
        module(
            "RESTServer",
            [
                "GraphModel", "Security", "FileSystem", "Gzip", "JSON", "Authentication", "LuceneQuery", "Storage",
                "Transfer", "Cypher", "QueryEngine", "Traversal", "Gremlin", "Database", "Transport", "CWebAdmin",
                "HTTPServer",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ], exclude: ["DESIGN.md"]),
        module(
            "BoltServer",
            [
                "GraphModel", "Security", "FileSystem", "Authentication", "Storage", "QueryEngine", "COpenSSL",
                "Database", "Transport", "HTTPServer",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ], exclude: ["DESIGN.md"]),
        module(
            "BoltClient",
            [
                "GraphModel", "FileSystem", "Transport", "BoltServer",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        .systemLibrary(name: "CWideCharacters"),
        module(
            "Shell",
            ["GraphModel", "FileSystem", "JSON", "Storage", "Cypher", "Transport", "BoltClient", "CWideCharacters"],
            exclude: ["DESIGN.md"]),
        module(
            "ServerRuntime",
            [
                "GraphModel", "Security", "FileSystem", "Authentication", "Storage", "Cypher", "QueryEngine",
                "Coordination", "EtcdCoordination", "Replication", "TLS", "Transport", "Database", "Backup",
                "HTTPClient", "BoltServer", "RESTServer",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ], exclude: ["DESIGN.md"]),
        .executableTarget(
            name: "martlet",
            dependencies: [
                "GraphModel", "FileSystem", "JSON", "Transport", "Backup", "BoltClient", "Tools", "Shell",
                "ServerRuntime", "CCommit",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ], path: "Sources/MartletCommand", swiftSettings: swiftSettings, linkerSettings: oneFile),
        tests(
            "EndToEndTests",
            ["GraphModel", "FileSystem", "JSON", "Storage", "Database", "Tools", "TestSupport"]),
        tests(
            "HTTPServerTests",
            ["GraphModel", "HTTPServer", "TestSupport", .product(name: "NIOCore", package: "swift-nio")]),
        tests(
            "BoltServerTests",
            [
                "GraphModel", "Security", "FileSystem", "Storage", "QueryEngine", "Database", "BoltServer",
                "TestSupport",
                .product(name: "NIOCore", package: "swift-nio"),
            ]),
        tests(
            "RESTServerTests",
            [
                "GraphModel", "Security", "FileSystem", "JSON", "Authentication", "Storage", "QueryEngine", "Traversal",
                "Database",
                "Gzip", "RESTServer", "TestSupport",
                .product(name: "NIOCore", package: "swift-nio"),
            ]),
        tests(
            "ToolsTests",
            ["GraphModel", "FileSystem", "JSON", "Storage", "Transfer", "Tools", "ServerRuntime", "TestSupport"]),
        tests(
            "ServerRuntimeTests",
            [
                "GraphModel", "FileSystem", "Storage", "Coordination", "Database", "RESTServer", "ServerRuntime",
                "TestSupport",
            ]),
    ]
}

if withBenchmarks {
    targets.append(
        .executableTarget(
            name: "storage-bench", dependencies: ["GraphModel", "FileSystem", "LuceneQuery", "Storage", "Traversal"],
            path: "Benchmarks/Storage",
            swiftSettings: swiftSettings))
    targets.append(
        .executableTarget(
            name: "cypher-bench",
            dependencies: [
                "GraphModel", "FileSystem", "JSON", "Storage", "Cypher", "QueryEngine", "Database", "Martlet",
            ], path: "Benchmarks/Cypher", swiftSettings: swiftSettings))
}
if withBenchmarks && !coreOnly {
    targets.append(
        .executableTarget(
            name: "martlet-bench",
            dependencies: [
                "GraphModel", "FileSystem", "Storage", "QueryEngine", "Cypher", "Database", "RESTServer", "BoltServer",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ], path: "Benchmarks", exclude: ["Storage", "Cypher", "questions.toml", "held-out.toml", "loops.c"],
            swiftSettings: swiftSettings))
}

var products: [Product] = [.library(name: "Martlet", targets: ["Martlet"])]
if !coreOnly { products.append(.library(name: "MartletBackup", targets: ["Backup"])) }

// The sanitizer's build has only the files whose tests it runs, and what these need.
if sanitizesThreads {
    let files = [
        "StorageTests": ["ConcurrencyTests.swift"], "QueryEngineTests": ["VectorTests.swift", "Support.swift"],
    ]
    for target in targets {
        guard let wanted = files[target.name] else { continue }
        let all = try FileManager.default.contentsOfDirectory(
            atPath: "\(Context.packageDirectory)/Tests/\(target.name)")
        target.sources = wanted
        // This only silences a warning. SwiftPM keeps what a manifest has returned, so the list may lack new files.
        target.exclude = all.filter { !wanted.contains($0) }
    }
    var needed = Set(files.keys)
    for target in targets.reversed() where needed.contains(target.name) {
        for case .byNameItem(let name, _) in target.dependencies { needed.insert(name) }
    }
    (products, targets) = ([], targets.filter { needed.contains($0.name) })
}

let package = Package(name: "Martlet", products: products, dependencies: dependencies, targets: targets)
