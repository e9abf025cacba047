/// A command that manages a database. Each case says which arguments its procedure gets.
package enum DatabaseCommand: String, Sendable, CaseIterable {
    /// Name, IF NOT EXISTS, OR REPLACE, options, primaries, secondaries.
    case create = "CREATE DATABASE"
    /// Name, IF EXISTS, DESTROY DATA, CASCADE ALIASES.
    case drop = "DROP DATABASE"
    /// Name, new name.
    case undrop = "UNDROP DATABASE"
    /// Name.
    case start = "START DATABASE"
    /// Name.
    case stop = "STOP DATABASE"
    /// Name, IF EXISTS, READ ONLY, primaries, secondaries.
    case alter = "ALTER DATABASE"
    /// Name, target, IF NOT EXISTS, OR REPLACE.
    case createAlias = "CREATE ALIAS"
    /// Name, target, IF EXISTS.
    case alterAlias = "ALTER ALIAS"
    /// Name, IF EXISTS.
    case dropAlias = "DROP ALIAS"
    /// DRYRUN.
    case reallocate = "REALLOCATE DATABASES"
    /// DRYRUN, the list of servers.
    case deallocate = "DEALLOCATE DATABASES"
    /// Name, mode, IF EXISTS. It changes the store of that database, not the catalog.
    case setOption = "martlet.setCaptureMode"

    package var changesCatalog: Bool { self != .setOption }

    /// With WAIT, a command that changes the catalog returns a row.
    package func procedureName(waits: Bool) -> String { waits && changesCatalog ? rawValue + " WAIT" : rawValue }
}
