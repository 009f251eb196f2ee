-- AtomicSession (literal)
CALL

-- AtomicTransaction (literal)
RELEASE SAVEPOINT tenure_command

-- AtomicTransaction (literal)
ROLLBACK TO SAVEPOINT tenure_command; RELEASE SAVEPOINT tenure_command

-- CommandTransaction (literal)
RELEASE SAVEPOINT tenure_command

-- CommandTransaction (literal)
SAVEPOINT tenure_command

-- ConnectionSettings (literal)
RESET

-- ReopenCheck (literal)
BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY

-- TransactionStatements (literal)
LOCK TABLES, which locks out the fence. Use BeginTransaction, and SELECT with FOR UPDATE

-- TransactionStatements (literal)
PRAGMA foreign_keys in a fenced transaction. Open the connection, and send it as a command of its own
