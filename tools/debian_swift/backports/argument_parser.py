"""What Martlet uses of swift-argument-parser and 1.4 lacks, such as an option whose value may be left out."""

import re
from pathlib import Path

from .edits import Edit, add_file, apply_edits

EDITS: list[Edit] = [
    # Without this, Swift 6.2 warns that a command's conformance might be isolated to an actor.
    Edit(
        "ArgumentParser/Parsable Types/ParsableArguments.swift",
        "public protocol ParsableArguments: Decodable {",
        "public protocol ParsableArguments: Decodable, SendableMetatype {",
    ),
    Edit(
        "ArgumentParser/Parsing/ArgumentDefinition.swift",
        "var defaultValue: String?",
        "var defaultValue: String?\nvar defaultAsFlag: String?",
    ),
    Edit(
        "ArgumentParser/Parsing/ArgumentSet.swift",
        """      } else {
        throw ParserError.missingValueForOption(origin, parsed.name)
      }
      \n    case .scanningForValue:""",
        """      } else if let value = argument.help.defaultAsFlag {
        try update(origin, parsed.name, value, &result)
        usedOrigins.formUnion(origin)
      } else {
        throw ParserError.missingValueForOption(origin, parsed.name)
      }

    case .scanningForValue:""",
    ),
    Edit(
        "ArgumentParser/Usage/UsageGenerator.swift",
        r'return "\(joinedSynopsisString) <\(valueName)>"',
        r'return "\(joinedSynopsisString) \(valueSynopsis)"',
    ),
    Edit(
        "ArgumentParser/Usage/UsageGenerator.swift",
        r'return "\(name.synopsisString) <\(valueName)>"',
        r'return "\(name.synopsisString) \(valueSynopsis)"',
    ),
    Edit(
        "ArgumentParser/Usage/HelpGenerator.swift",
        r'"(default: \(defaultValue))"',
        r'"(default\(arg.help.defaultAsFlag == nil ? "" : " as flag"): \(defaultValue))"',
    ),
    # The manual is made from this description, which has a row for each flag in later versions.
    Edit("ArgumentParser/Usage/DumpHelpGenerator.swift", ".mergingCompositeArguments()", ""),
    # The whole of Foundation would bring 35 MB of Unicode tables into the program.
    Edit(
        "ArgumentParser/Usage/MessageInfo.swift",
        """if Swift.type(of: error) is NSError.Type {
          self = .other(message: error.localizedDescription, exitCode: .failure)
        } else {""",
        "do {",
    ),
    Edit("ArgumentParser/Parsable Types/ParsableArguments.swift", "name.range(of:", "name.firstRange(of:"),
    Edit(
        "ArgumentParser/Completions/ZshCompletionsGenerator.swift",
        r'self.replacingOccurrences(of: #"[\\\[\]]"#, with: #"\\$0"#, options: .regularExpression)',
        r'map { #"\[]"#.contains($0) ? #"\"# + String($0) : String($0) }.joined()',
    ),
]


def apply(package: Path) -> None:
    add_file(package / "Sources", "ArgumentParser")
    apply_edits(package / "Sources", EDITS)
    for file in package.glob("Sources/ArgumentParser/Usage/*.swift"):
        text = re.sub(r"import \w+ Foundation\.\w+", "import FoundationEssentials", file.read_text())
        file.write_text(text)
