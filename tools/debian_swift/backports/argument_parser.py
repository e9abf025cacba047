"""What Martlet uses of swift-argument-parser and 1.4 lacks: an option whose value may be left out."""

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
]


def apply(package: Path) -> None:
    add_file(package / "Sources", "ArgumentParser")
    apply_edits(package / "Sources", EDITS)
