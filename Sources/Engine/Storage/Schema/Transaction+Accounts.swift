package import GraphModel
package import Security

extension Store {
    /// The users of the database, as of the last applied transaction. Costs no more than a look at a variable.
    package var accounts: Accounts { state.view.schema.schema.accounts }

    /// The same with the last transaction that is applied.
    package var accountsAndPosition: (accounts: Accounts, position: LogPosition) {
        let state = state
        return (state.view.schema.schema.accounts, state.position)
    }
}

extension Transaction {
    /// The users as this transaction sees them, with its own changes.
    package var accounts: Accounts { isReadOnly ? accountsOfSnapshot : currentSchema.accounts }

    /// Without its own changes.
    package var accountsOfSnapshot: Accounts { view.schema.schema.accounts }

    /// Changes users and roles. Like all changes of the schema it is refused as a conflict when another one was faster.
    package func changeAccounts(_ body: (inout Accounts) throws(GraphError) -> Void) throws(GraphError) {
        try requireWritable()
        try view.schema.schema.catalog.role.requireAdministration()
        var schema = currentSchema
        let before = schema.accounts
        var after = before
        try body(&after)
        var commands: [Command] = []
        for account in after.all where before[account.name] != account { commands.append(.setAccount(account)) }
        for account in before.all where after[account.name] == nil { commands.append(.dropAccount(name: account.name)) }
        for (name, grants) in after.roles.stored.sorted(by: { $0.key < $1.key })
        where before.roles.stored[name] != grants {
            commands.append(.setRole(name: name, grants))
        }
        for name in before.roles.stored.keys.sorted() where after.roles.stored[name] == nil {
            commands.append(.dropRole(name: name))
        }
        for command in commands {
            try schema.apply(command)
            try record(command)
        }
        writes?.schema = schema
    }

    /// Whether it has introduced a label, a type or a property name.
    package var introducesNames: Bool { !(writes?.newNames.isEmpty ?? true) }
}
