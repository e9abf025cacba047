"""The exceptions of the database. They are the same in this process and on a cluster."""


class Error(Exception):
    """`code` is stable, such as `Neo.ClientError.Statement.SyntaxError`. `message` is for people."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message

    def __str__(self) -> str:
        return f"{self.message} ({self.code})"


class ClientError(Error):
    """The same call fails again."""


class CypherSyntaxError(ClientError):
    """The statement is no valid Cypher."""


class CypherTypeError(ClientError, TypeError):
    """A value is of a kind that does not fit here."""


class ConstraintError(ClientError):
    """The change would break a constraint."""


class TransactionError(ClientError):
    """The transaction has ended, was rolled back, or is in use."""


class QueryTimeoutError(ClientError):
    """The statement did not end within its time limit."""


class ClosedError(ClientError):
    """The database or the stream is closed."""


class ForkError(ClientError):
    """This process was forked from one that has opened a database."""


class TransientError(Error):
    """Nothing was applied, and the same transaction may succeed later."""


class DatabaseError(Error):
    """The fault lies in the store or the machine."""


class StoreLockedError(DatabaseError):
    """The store is open already, in this process or another."""


class OutcomeUnknownError(DatabaseError):
    """The commit may have happened. Repeat only work that changes nothing twice."""


CLOSED: str = "Neo.ClientError.Library.DatabaseClosed"
FORKED: str = "Neo.ClientError.Library.Forked"
OUTCOME_UNKNOWN: str = "Neo.DatabaseError.Transaction.OutcomeUnknown"
TRANSACTION_CLOSED: str = "Neo.ClientError.Transaction.TransactionClosed"
TRANSACTION_FAILED: str = "Neo.ClientError.Transaction.TransactionMarkedAsFailed"
TRANSACTION_IN_USE: str = "Neo.ClientError.Transaction.TransactionAccessedConcurrently"

# The first entry that begins a code gives its class.
_CLASSES: dict[str, type[Error]] = {
    "Neo.ClientError.Statement.SyntaxError": CypherSyntaxError,
    "Neo.ClientError.Statement.SemanticError": CypherSyntaxError,
    "Neo.ClientError.Statement.TypeError": CypherTypeError,
    "Neo.ClientError.Schema.ConstraintValidationFailed": ConstraintError,
    "Neo.DatabaseError.Schema.ConstraintCreationFailed": ConstraintError,
    "Neo.ClientError.Transaction.TransactionTimedOut": QueryTimeoutError,
    "Neo.ClientError.Transaction.": TransactionError,
    CLOSED: ClosedError,
    FORKED: ForkError,
    # Drivers have this name for a lost master.
    "Neo.ClientError.Cluster.NotALeader": TransientError,
    # Whoever has ended the transaction does not want it to run again.
    "Neo.TransientError.Transaction.Terminated": TransactionError,
    "Neo.DatabaseError.Storage.Locked": StoreLockedError,
    OUTCOME_UNKNOWN: OutcomeUnknownError,
    "Neo.Client": ClientError,
    "Neo.TransientError.": TransientError,
}


def make_error(code: str, message: str) -> Error:
    kind = next((kind for prefix, kind in _CLASSES.items() if code.startswith(prefix)), DatabaseError)
    return kind(code, message)
