-- SqliteFenceTable Add
INSERT OR IGNORE INTO the_name (scope, format, number) VALUES ('the_scope', 1, 0)

-- SqliteFenceTable AddJob
INSERT OR IGNORE INTO the_name (scope, format, number) VALUES (@scope, 1, 0), (@membership, 1, 0)

-- SqliteFenceTable Condition
EXISTS (SELECT 1 FROM the_name WHERE scope='the_scope' AND token='the_scope#7'||char(64)||'the'||char(37)||'20holder' AND number=7 AND format=1)

-- SqliteFenceTable Create
CREATE TABLE IF NOT EXISTS the_name (scope TEXT PRIMARY KEY, format INTEGER NOT NULL, number INTEGER NOT NULL, token TEXT)

-- SqliteFenceTable Grant
GRANT SELECT, INSERT, UPDATE ON the_name TO the_user

-- SqliteFenceTable ListKeys
SELECT scope, number FROM the_name

-- SqliteFenceTable ListTokens
SELECT token FROM the_name WHERE token IS NOT NULL

-- SqliteFenceTable Lock
UPDATE the_name SET number = number WHERE 0; SELECT format, number, token, 0 FROM the_name WHERE scope = @scope

-- SqliteFenceTable LockForTick
UPDATE the_name SET number = number WHERE 0; SELECT format, number, token, 0 FROM the_name WHERE scope = @scope

-- SqliteFenceTable LockOwned
UPDATE the_name SET number = number WHERE 0; SELECT format, number, token, 0 FROM the_name WHERE scope = @scope

-- SqliteFenceTable Name
the_name

-- SqliteFenceTable Provision
CREATE TABLE IF NOT EXISTS the_name (scope TEXT PRIMARY KEY, format INTEGER NOT NULL, number INTEGER NOT NULL, token TEXT);
INSERT OR IGNORE INTO the_name (scope, format, number) VALUES ('the_scope', 1, 0)

-- SqliteFenceTable Raise
UPDATE the_name SET number = @number, token = @token WHERE scope = @scope AND number < @number

-- SqliteFenceTable Read
SELECT format, number, token FROM the_name WHERE scope = @scope

-- SqliteFenceTable ReadJob
SELECT format, number, token, (SELECT number FROM the_name WHERE scope = @membership)
FROM the_name WHERE scope = @scope

-- SqliteGuards BeginBypass
CREATE TABLE IF NOT EXISTS tenure_bypass (since TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP);
INSERT INTO tenure_bypass DEFAULT VALUES;

-- SqliteGuards Create
CREATE TABLE IF NOT EXISTS tenure_bypass (since TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP);
DROP TRIGGER IF EXISTS tenure_the_table_insert;
DROP TRIGGER IF EXISTS tenure_the_table_update;
DROP TRIGGER IF EXISTS tenure_the_table_delete;
CREATE TRIGGER tenure_the_table_insert BEFORE INSERT ON the_table
WHEN NOT EXISTS (
    SELECT 1 FROM the_name AS fence
    WHERE scope = substr(char(), 1, instr(char(), '#') - 1) AND format = 1
        AND instr(token, scope || '#' || number || char(64)) = 1
        AND (char() = token || ' the_election' OR instr(char(), token || ' the_group/') = 1 OR char() = token || ' the_tenants/' || NEW.the_column OR (instr(char(), token || ' ') = 1
    AND EXISTS (SELECT 1 FROM the_name WHERE scope = 'the_election#' || fence.scope))))
BEGIN
    SELECT RAISE(ABORT, 'Only the leader of ''the_election'' or an owner in ''the_group'' or the row''s owner in ''the_tenants'' may change the_table. Write in its work, with FenceDbContext or SqlFence.')
    WHERE NOT EXISTS (SELECT 1 FROM tenure_bypass WHERE since > datetime('now', '-10 minutes'));
END;
CREATE TRIGGER tenure_the_table_update BEFORE UPDATE ON the_table
WHEN NOT EXISTS (
    SELECT 1 FROM the_name AS fence
    WHERE scope = substr(char(), 1, instr(char(), '#') - 1) AND format = 1
        AND instr(token, scope || '#' || number || char(64)) = 1
        AND (char() = token || ' the_election' OR instr(char(), token || ' the_group/') = 1 OR char() = token || ' the_tenants/' || OLD.the_column AND char() = token || ' the_tenants/' || NEW.the_column OR (instr(char(), token || ' ') = 1
    AND EXISTS (SELECT 1 FROM the_name WHERE scope = 'the_election#' || fence.scope))))
BEGIN
    SELECT RAISE(ABORT, 'Only the leader of ''the_election'' or an owner in ''the_group'' or the row''s owner in ''the_tenants'' may change the_table. Write in its work, with FenceDbContext or SqlFence.')
    WHERE NOT EXISTS (SELECT 1 FROM tenure_bypass WHERE since > datetime('now', '-10 minutes'));
END;
CREATE TRIGGER tenure_the_table_delete BEFORE DELETE ON the_table
WHEN NOT EXISTS (
    SELECT 1 FROM the_name AS fence
    WHERE scope = substr(char(), 1, instr(char(), '#') - 1) AND format = 1
        AND instr(token, scope || '#' || number || char(64)) = 1
        AND (char() = token || ' the_election' OR instr(char(), token || ' the_group/') = 1 OR char() = token || ' the_tenants/' || OLD.the_column OR (instr(char(), token || ' ') = 1
    AND EXISTS (SELECT 1 FROM the_name WHERE scope = 'the_election#' || fence.scope))))
BEGIN
    SELECT RAISE(ABORT, 'Only the leader of ''the_election'' or an owner in ''the_group'' or the row''s owner in ''the_tenants'' may change the_table. Write in its work, with FenceDbContext or SqlFence.')
    WHERE NOT EXISTS (SELECT 1 FROM tenure_bypass WHERE since > datetime('now', '-10 minutes'));
END;

-- SqliteGuards Drop
DROP TRIGGER IF EXISTS tenure_the_table_insert;
DROP TRIGGER IF EXISTS tenure_the_table_update;
DROP TRIGGER IF EXISTS tenure_the_table_delete;

-- SqliteGuards EndBypass
DELETE FROM tenure_bypass;

-- SqliteGuards Find
SELECT 1 FROM sqlite_master WHERE name = 'tenure_the_table_the_change' COLLATE NOCASE AND tbl_name = 'the_table' COLLATE NOCASE

-- SqliteGuards FindTable
SELECT 1 FROM sqlite_master WHERE type = 'table' AND name = 'the_table' COLLATE NOCASE
AND 'the_column' COLLATE NOCASE IN (SELECT name FROM pragma_table_xinfo('the_table'))

-- SqlitePartitionStatements Add
INSERT OR IGNORE INTO the_table (scope, format, number, token) SELECT scope, 1, number, token FROM (SELECT json_extract(value, '$.scope') AS scope, json_extract(value, '$.number') AS number, json_extract(value, '$.token') AS token
FROM json_each(@batch)) AS wanted

-- SqlitePartitionStatements Create
INSERT OR IGNORE INTO the_table (scope, format, number) SELECT scope, 1, 0 FROM (SELECT json_extract(value, '$.scope') AS scope, json_extract(value, '$.number') AS number, json_extract(value, '$.token') AS token
FROM json_each(@batch)) AS wanted

-- SqlitePartitionStatements List
SELECT fence.format, fence.number, fence.token, fence.scope FROM the_table AS fence WHERE substr(scope, 1, length(@scope)) = @scope

-- SqlitePartitionStatements Raise
INSERT INTO the_table AS fence (scope, format, number, token) SELECT scope, 1, number, token FROM (SELECT json_extract(value, '$.scope') AS scope, json_extract(value, '$.number') AS number, json_extract(value, '$.token') AS token
FROM json_each(@batch)) AS wanted
WHERE scope IN (SELECT scope FROM the_table)
ON CONFLICT (scope) DO UPDATE SET number = excluded.number, token = excluded.token
WHERE fence.number < excluded.number AND fence.format = excluded.format

-- SqlitePartitionStatements Read
SELECT fence.format, fence.number, fence.token, fence.scope FROM (SELECT json_extract(value, '$.scope') AS scope, json_extract(value, '$.number') AS number, json_extract(value, '$.token') AS token
FROM json_each(@batch)) AS wanted CROSS JOIN the_table AS fence ON fence.scope = wanted.scope

-- SqlitePartitionStatements ReadHighest
SELECT fence.format, fence.number, fence.token, fence.scope FROM the_table AS fence WHERE substr(scope, 1, length(@scope)) = @scope ORDER BY number DESC LIMIT 1

-- SqlitePositionTables Advance
INSERT INTO the_fences_position AS present (scope, kind, number) VALUES (@scope, @kind, @first)
ON CONFLICT (scope, kind) DO UPDATE SET number = present.number + @step

-- SqlitePositionTables AdvanceAndRead
INSERT INTO the_fences_position AS present (scope, kind, number) VALUES (@scope, @kind, @first)
ON CONFLICT (scope, kind) DO UPDATE SET number = present.number + @step;
SELECT number, CAST(strftime('%s', 'now') AS INTEGER), NULL FROM the_fences_position WHERE scope = @scope AND kind = @kind

-- SqlitePositionTables Append
SAVEPOINT tenure_log;
INSERT INTO the_fences_position AS present (scope, kind, number) VALUES (@scope, @kind, @first)
ON CONFLICT (scope, kind) DO UPDATE SET number = present.number + @step;
INSERT INTO the_fences_log (scope, number, content) SELECT scope, number, @content FROM the_fences_position WHERE scope = @scope AND kind = @kind;
RELEASE tenure_log;
SELECT number, CAST(strftime('%s', 'now') AS INTEGER), NULL FROM the_fences_position WHERE scope = @scope AND kind = @kind

-- SqlitePositionTables BeginEffect
SAVEPOINT tenure_tick

-- SqlitePositionTables Create
CREATE TABLE IF NOT EXISTS the_fences_position (scope TEXT, kind TEXT, number INTEGER NOT NULL, PRIMARY KEY (scope, kind));
CREATE TABLE IF NOT EXISTS the_fences_log (scope TEXT, number INTEGER, content BLOB NOT NULL, PRIMARY KEY (scope, number))

-- SqlitePositionTables EndEffect
RELEASE SAVEPOINT tenure_tick

-- SqlitePositionTables Grant
GRANT SELECT, INSERT, UPDATE ON the_fences_position TO the_user; GRANT SELECT, INSERT, DELETE ON the_fences_log TO the_user

-- SqlitePositionTables LockClaim
INSERT INTO the_fences_position AS present (scope, kind, number) VALUES (@scope, 'tick', @first), (@scope, 'transaction', 0), (@scope, 'ledger', 0)
ON CONFLICT (scope, kind) DO UPDATE SET number = present.number;
SELECT number, CAST(strftime('%s', 'now') AS INTEGER), NULL, kind FROM the_fences_position WHERE scope = @scope AND kind = 'tick';
SELECT number, CAST(strftime('%s', 'now') AS INTEGER), NULL, kind FROM the_fences_position WHERE scope = @scope AND kind = 'transaction';
SELECT number, CAST(strftime('%s', 'now') AS INTEGER), NULL, kind FROM the_fences_position WHERE scope = @scope AND kind = 'ledger'

-- SqlitePositionTables LogName
the_fences_log

-- SqlitePositionTables PositionName
the_fences_position

-- SqlitePositionTables Put
INSERT INTO the_fences_position (scope, kind, number) VALUES (@scope, @kind0, @next0), (@scope, @kind1, @next1)
ON CONFLICT (scope, kind) DO UPDATE SET number = excluded.number

-- SqlitePositionTables ReadAll
SELECT kind, number FROM the_fences_position WHERE scope = @scope

-- SqlitePositionTables ReadAllAsWriter
SELECT kind, number FROM the_fences_position WHERE scope = @scope

-- SqlitePositionTables ReadEnds
SELECT coalesce((SELECT min(number) FROM the_fences_log WHERE scope = @scope), 0), coalesce((SELECT max(number) FROM the_fences_log WHERE scope = @scope), 0)

-- SqlitePositionTables ReadEntries
SELECT number, content FROM the_fences_log WHERE scope = @scope AND number > @after ORDER BY number LIMIT @count

-- SqlitePositionTables ReadLatest
SELECT kind, number FROM the_fences_position WHERE scope = @scope AND kind IN ('tick', 'transaction')

-- SqlitePositionTables Replace
UPDATE the_fences_position SET number = @next WHERE scope = @scope AND kind = @kind AND number = @seen

-- SqlitePositionTables ReplaceAfterWork
UPDATE the_fences_position SET number = @next WHERE scope = @scope AND kind = @kind AND number = @seen

-- SqlitePositionTables Trim
DELETE FROM the_fences_log WHERE scope = @scope AND number BETWEEN @first AND @last

-- SqlitePositionTables UndoAppend
ROLLBACK TO tenure_log; RELEASE tenure_log

-- SqliteProvider (literal)
CREATE TABLE IF NOT EXISTS "__EFMigrationsLock" (
    "Id" INTEGER NOT NULL CONSTRAINT "PK___EFMigrationsLock" PRIMARY KEY, "Timestamp" TEXT NOT NULL);
DELETE FROM "__EFMigrationsLock"

-- SqliteRecordTable (literal)
PRAGMA

-- SqliteRecordTable (literal)
PRAGMA synchronous is below FULL, so a power failure can lose commits, and a token can repeat if the clock is also set back. Set it to FULL.

-- SqliteRecordTable (literal)
SELECT file FROM pragma_database_list WHERE name = '

-- SqliteRecordTable Create
CREATE TABLE IF NOT EXISTS the_name (
    id TEXT PRIMARY KEY, name TEXT NOT NULL, version TEXT NOT NULL, content BLOB NOT NULL
)

-- SqliteRecordTable Encode
the_text

-- SqliteRecordTable Grant
GRANT SELECT, INSERT, UPDATE ON the_name TO the_user

-- SqliteRecordTable Insert
INSERT OR IGNORE INTO the_name (id, name, version, content) VALUES (@id, @name, @version, @content)

-- SqliteRecordTable List
SELECT name FROM the_name WHERE name LIKE @pattern

-- SqliteRecordTable Name
the_name

-- SqliteRecordTable Read
SELECT version, content FROM the_name WHERE id = @id

-- SqliteRecordTable Update
UPDATE the_name SET version = @version, content = @content WHERE id = @id AND version = @expected
