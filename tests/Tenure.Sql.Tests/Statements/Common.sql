-- AtomicTransaction (literal)
CALL

-- AtomicTransaction (literal)
RELEASE SAVEPOINT tenure_command

-- AtomicTransaction (literal)
ROLLBACK TO SAVEPOINT tenure_command; RELEASE SAVEPOINT tenure_command

-- ConnectionSettings (literal)
RESET

-- ReopenCheck (literal)
BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY

-- WorkConnection (literal)
PRAGMA foreign_keys together with other statements
