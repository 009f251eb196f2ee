-- MySqlFenceTable (literal)
DO GET_LOCK(CONCAT('tenure.unreset.', CONNECTION_ID()), 0);

-- MySqlFenceTable Add
INSERT IGNORE INTO the_name (scope, format, number) VALUES ('the_scope', 1, 0);
COMMIT AND NO CHAIN NO RELEASE

-- MySqlFenceTable AddJob
INSERT IGNORE INTO the_name (scope, format, number) VALUES (@scope, 1, 0), (@membership, 1, 0); COMMIT AND NO CHAIN NO RELEASE

-- MySqlFenceTable AllWithoutRollback
(SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND table_schema = DATABASE())

-- MySqlFenceTable CannotRaise
(SELECT CAST(@@read_only AS char) NOT IN ('0', 'OFF'))

-- MySqlFenceTable CommitAfterEffect
COMMIT AND NO CHAIN NO RELEASE

-- MySqlFenceTable CommitIfIntact
RELEASE SAVEPOINT tenure_fence; COMMIT AND NO CHAIN NO RELEASE

-- MySqlFenceTable Condition
EXISTS (SELECT 1 FROM (SELECT 1 FROM the_name WHERE scope=_ascii x'7468655F73636F7065' AND token=_ascii x'7468655F73636F7065233740746865253230686F6C646572' AND number=7 AND format=1 AND GET_LOCK(CONCAT('tenure.', LEFT(SHA2(token, 256), 40), '.', CONNECTION_ID()), 0) = 1 AND GET_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID()), 0) = 1 LIMIT 1 LOCK IN SHARE MODE) AS once)

-- MySqlFenceTable Create
CREATE TABLE IF NOT EXISTS the_name (
    scope varchar(2048) PRIMARY KEY, format int NOT NULL, number bigint NOT NULL, token text
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET ascii COLLATE ascii_bin

-- MySqlFenceTable End
DO 0; SELECT COUNT(*) INTO /*! @tenure_listed */ FROM ((SELECT session.id FROM the_name AS fence JOIN information_schema.processlist AS session
WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
    AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', session.id)) = session.id AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', session.id)) IS NULL)) AS listed WHERE id = 53;
KILL IF(/*! @tenure_listed */ > 0 AND 53 IN (IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', CONVERT(@scope USING ascii)), 256), 40), '.', 53))), 53, 0)

-- MySqlFenceTable EndLost
DO 0; KILL IF(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', @lost)) = @lost, @lost, 0)

-- MySqlFenceTable Grant
GRANT SELECT, INSERT, UPDATE ON the_name TO the_user

-- MySqlFenceTable Holders
(SELECT session.id FROM the_name AS fence JOIN information_schema.processlist AS session
WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
    AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', session.id)) = session.id AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', session.id)) IS NULL)

-- MySqlFenceTable IdleStragglers
(SELECT session.id FROM the_name AS fence JOIN information_schema.processlist AS session
WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
    AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', session.id)) = session.id AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', session.id)) IS NULL AND session.command = 'Sleep')

-- MySqlFenceTable KeepSession
DO 0; SET completion_type = REPLACE(@@completion_type, 'RELEASE', 'NO_CHAIN')

-- MySqlFenceTable LimitIdleTime
DO 0; SET completion_type = REPLACE(@@completion_type, 'RELEASE', 'NO_CHAIN'), /*! @tenure_wait_timeout */ = @@wait_timeout, wait_timeout = 53

-- MySqlFenceTable ListKeys
SELECT scope, number FROM the_name

-- MySqlFenceTable ListTokens
SELECT token FROM the_name WHERE token IS NOT NULL

-- MySqlFenceTable Lock
SELECT format, number, token, 0,
    COALESCE(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID()), 0)), COALESCE(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID())), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID()), 0)),
    CONNECTION_ID()
FROM the_name WHERE scope = @scope LOCK IN SHARE MODE

-- MySqlFenceTable LockForTick
SELECT format, number, token, 0,
    COALESCE(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID()), 0)), COALESCE(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID())), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID()), 0)),
    CONNECTION_ID()
FROM the_name WHERE scope = @scope LOCK IN SHARE MODE; SET completion_type = REPLACE(@@completion_type, 'RELEASE', 'NO_CHAIN')

-- MySqlFenceTable LockOwned
SELECT format, number, token, 0,
    COALESCE(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID()), 0)), COALESCE(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID())), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID()), 0)),
    CONNECTION_ID()
FROM the_name WHERE scope = @scope LOCK IN SHARE MODE; SET completion_type = REPLACE(@@completion_type, 'RELEASE', 'NO_CHAIN'); SAVEPOINT tenure_fence

-- MySqlFenceTable MarkSession
SELECT format, number, token, 0,
    COALESCE(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID()), 0)), COALESCE(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID())), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID()), 0)),
    CONNECTION_ID()
FROM the_name WHERE scope = @scope LOCK IN SHARE MODE

-- MySqlFenceTable Name
the_name

-- MySqlFenceTable OwnWithoutRollback
(SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND table_schema = DATABASE() AND table_name = 'the_name')
UNION ALL (SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND table_schema = DATABASE() AND table_name = 'the_name_position')
UNION ALL (SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND table_schema = DATABASE() AND table_name = 'the_name_log')

-- MySqlFenceTable Provision
CREATE TABLE IF NOT EXISTS the_name (
    scope varchar(2048) PRIMARY KEY, format int NOT NULL, number bigint NOT NULL, token text
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET ascii COLLATE ascii_bin;
INSERT IGNORE INTO the_name (scope, format, number) VALUES ('the_scope', 1, 0);
COMMIT AND NO CHAIN NO RELEASE

-- MySqlFenceTable Raise
/*M! SET STATEMENT max_statement_time = 250 / 1000 FOR */
SELECT /*+ MAX_EXECUTION_TIME(250) */ number FROM the_name WHERE scope = @scope FOR UPDATE;
UPDATE the_name SET number = @number, token = @token WHERE scope = @scope AND number < @number;
COMMIT AND NO CHAIN NO RELEASE

-- MySqlFenceTable Read
(SELECT format, number, token FROM the_name WHERE scope = @scope)

-- MySqlFenceTable ReadInSnapshot
SAVEPOINT tenure_snapshot; SELECT number FROM the_name WHERE scope = @scope;
ROLLBACK TO SAVEPOINT tenure_snapshot; RELEASE SAVEPOINT tenure_snapshot

-- MySqlFenceTable ReadJob
(SELECT format, number, token, (SELECT number FROM the_name WHERE scope = @membership)
FROM the_name WHERE scope = @scope)

-- MySqlFenceTable Refresh
COMMIT AND NO CHAIN NO RELEASE

-- MySqlFenceTable RequireIntact
RELEASE SAVEPOINT tenure_fence

-- MySqlFenceTable RequireTransaction
SAVEPOINT tenure_probe; RELEASE SAVEPOINT tenure_probe

-- MySqlFenceTable RestoreIdleTime
DO 0; SET wait_timeout = /*! @tenure_wait_timeout */

-- MySqlFenceTable RightToEnd
PROCESS, and CONNECTION_ADMIN on MySQL or CONNECTION ADMIN on MariaDB

-- MySqlFenceTable Stragglers
(SELECT session.id FROM the_name AS fence JOIN information_schema.processlist AS session
WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
    AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', session.id)) = session.id AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', session.id)) IS NULL)

-- MySqlFenceTable Unmark
(SELECT IF(RELEASE_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', CONVERT(@scope USING ascii)), 256), 40), '.', CONNECTION_ID())),
    RELEASE_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())) IS TRUE, 0))

-- MySqlFenceTable UnmarkIfIdle
DO 0; SET TRANSACTION READ WRITE; (SELECT IF(RELEASE_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', CONVERT(@scope USING ascii)), 256), 40), '.', CONNECTION_ID())),
    RELEASE_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())) IS TRUE, 0))

-- MySqlGuards (literal)
CREATE on

-- MySqlGuards (literal)
SELECT and INSERT on

-- MySqlGuards (literal)
SELECT on

-- MySqlGuards (literal)
SHOW CREATE TRIGGER

-- MySqlGuards BeginBypass
SET /*! @tenure_bypass */ = 1;

-- MySqlGuards Create
SET sql_mode = IF(EXISTS (SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND table_schema = DATABASE() AND table_name = 'the_table'),
    'The guard of the_table needs ENGINE = InnoDB', @@sql_mode);
DROP TRIGGER IF EXISTS tenure_the_table_insert2;
CREATE TRIGGER tenure_the_table_insert2 AFTER INSERT
ON the_table FOR EACH ROW guard: BEGIN
DECLARE wanted, present text CHARACTER SET ascii COLLATE ascii_bin;
DECLARE rest blob;
IF /*! @tenure_bypass */ = 1 THEN LEAVE guard; END IF;
IF IS_USED_LOCK(CONCAT('tenure.unreset.', CONNECTION_ID())) THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'the_table is guarded: set ConnectionReset=true, or the pool passes the leader''s token on to requests.'; END IF;
SET wanted = 'the_election';
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = IF(LEFT(/*! @tenure_partition */, 12) = CAST('the_group%2F' AS binary), /*! @tenure_partition */, '#');
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = 'the_tenants%2F', rest = IF(CAST(CONVERT(NEW.the_column USING utf8mb4) AS binary) = CAST(CONVERT(NEW.the_column USING utf8mb4) AS binary), CAST(CONVERT(NEW.the_column USING utf8mb4) AS binary), NULL);
WHILE LENGTH(rest) > 0 DO
    SET wanted = CONCAT(wanted, IF(
            ASCII(rest) IN (45, 46, 95, 126) OR ASCII(rest) BETWEEN 48 AND 57 OR (ASCII(rest) | 32) BETWEEN 97 AND 122,
            LEFT(rest, 1), CONCAT('%', HEX(LEFT(rest, 1))))),
        rest = SUBSTRING(rest, 2);
END WHILE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
IF CAST(/*! @tenure_membership */ AS binary) = CAST(wanted AS binary) THEN
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted LOCK IN SHARE MODE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL THEN
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(job.scope), '#') INTO wanted FROM the_name AS membership
    STRAIGHT_JOIN the_name AS job ON job.scope = SUBSTRING(membership.scope, 14)
    WHERE membership.scope BETWEEN 'the_election#' AND CONCAT(_ascii 'the_election#', _ascii x'7F')
        AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(job.token, '#'), 256), 40), '.', CONNECTION_ID()));
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL OR IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(scope), '#') INTO wanted FROM the_name
WHERE scope BETWEEN 'the_group%2F' AND CONCAT(_ascii 'the_group%2F', _ascii x'7F') AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(token, '#'), 256), 40), '.', CONNECTION_ID()));
IF wanted <> '#' THEN SET /*! @tenure_partition */ = wanted; END IF;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'Only the leader of ''the_election'' or an owner in ''the_group'' or the row''s owner in ''the_tenants'' may change the_table. Write in ';
END guard;
DROP TRIGGER IF EXISTS tenure_the_table_insert;
CREATE TRIGGER tenure_the_table_insert AFTER INSERT
ON the_table FOR EACH ROW guard: BEGIN
DECLARE wanted, present text CHARACTER SET ascii COLLATE ascii_bin;
DECLARE rest blob;
IF /*! @tenure_bypass */ = 1 THEN LEAVE guard; END IF;
IF IS_USED_LOCK(CONCAT('tenure.unreset.', CONNECTION_ID())) THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'the_table is guarded: set ConnectionReset=true, or the pool passes the leader''s token on to requests.'; END IF;
SET wanted = 'the_election';
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = IF(LEFT(/*! @tenure_partition */, 12) = CAST('the_group%2F' AS binary), /*! @tenure_partition */, '#');
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = 'the_tenants%2F', rest = IF(CAST(CONVERT(NEW.the_column USING utf8mb4) AS binary) = CAST(CONVERT(NEW.the_column USING utf8mb4) AS binary), CAST(CONVERT(NEW.the_column USING utf8mb4) AS binary), NULL);
WHILE LENGTH(rest) > 0 DO
    SET wanted = CONCAT(wanted, IF(
            ASCII(rest) IN (45, 46, 95, 126) OR ASCII(rest) BETWEEN 48 AND 57 OR (ASCII(rest) | 32) BETWEEN 97 AND 122,
            LEFT(rest, 1), CONCAT('%', HEX(LEFT(rest, 1))))),
        rest = SUBSTRING(rest, 2);
END WHILE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
IF CAST(/*! @tenure_membership */ AS binary) = CAST(wanted AS binary) THEN
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted LOCK IN SHARE MODE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL THEN
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(job.scope), '#') INTO wanted FROM the_name AS membership
    STRAIGHT_JOIN the_name AS job ON job.scope = SUBSTRING(membership.scope, 14)
    WHERE membership.scope BETWEEN 'the_election#' AND CONCAT(_ascii 'the_election#', _ascii x'7F')
        AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(job.token, '#'), 256), 40), '.', CONNECTION_ID()));
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL OR IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(scope), '#') INTO wanted FROM the_name
WHERE scope BETWEEN 'the_group%2F' AND CONCAT(_ascii 'the_group%2F', _ascii x'7F') AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(token, '#'), 256), 40), '.', CONNECTION_ID()));
IF wanted <> '#' THEN SET /*! @tenure_partition */ = wanted; END IF;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'Only the leader of ''the_election'' or an owner in ''the_group'' or the row''s owner in ''the_tenants'' may change the_table. Write in ';
END guard;
DROP TRIGGER IF EXISTS tenure_the_table_insert2;
DROP TRIGGER IF EXISTS tenure_the_table_update2;
CREATE TRIGGER tenure_the_table_update2 AFTER UPDATE
ON the_table FOR EACH ROW guard: BEGIN
DECLARE wanted, present text CHARACTER SET ascii COLLATE ascii_bin;
DECLARE rest blob;
IF /*! @tenure_bypass */ = 1 THEN LEAVE guard; END IF;
IF IS_USED_LOCK(CONCAT('tenure.unreset.', CONNECTION_ID())) THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'the_table is guarded: set ConnectionReset=true, or the pool passes the leader''s token on to requests.'; END IF;
SET wanted = 'the_election';
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = IF(LEFT(/*! @tenure_partition */, 12) = CAST('the_group%2F' AS binary), /*! @tenure_partition */, '#');
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = 'the_tenants%2F', rest = IF(CAST(CONVERT(OLD.the_column USING utf8mb4) AS binary) = CAST(CONVERT(NEW.the_column USING utf8mb4) AS binary), CAST(CONVERT(NEW.the_column USING utf8mb4) AS binary), NULL);
WHILE LENGTH(rest) > 0 DO
    SET wanted = CONCAT(wanted, IF(
            ASCII(rest) IN (45, 46, 95, 126) OR ASCII(rest) BETWEEN 48 AND 57 OR (ASCII(rest) | 32) BETWEEN 97 AND 122,
            LEFT(rest, 1), CONCAT('%', HEX(LEFT(rest, 1))))),
        rest = SUBSTRING(rest, 2);
END WHILE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
IF CAST(/*! @tenure_membership */ AS binary) = CAST(wanted AS binary) THEN
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted LOCK IN SHARE MODE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL THEN
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(job.scope), '#') INTO wanted FROM the_name AS membership
    STRAIGHT_JOIN the_name AS job ON job.scope = SUBSTRING(membership.scope, 14)
    WHERE membership.scope BETWEEN 'the_election#' AND CONCAT(_ascii 'the_election#', _ascii x'7F')
        AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(job.token, '#'), 256), 40), '.', CONNECTION_ID()));
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL OR IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(scope), '#') INTO wanted FROM the_name
WHERE scope BETWEEN 'the_group%2F' AND CONCAT(_ascii 'the_group%2F', _ascii x'7F') AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(token, '#'), 256), 40), '.', CONNECTION_ID()));
IF wanted <> '#' THEN SET /*! @tenure_partition */ = wanted; END IF;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'Only the leader of ''the_election'' or an owner in ''the_group'' or the row''s owner in ''the_tenants'' may change the_table. Write in ';
END guard;
DROP TRIGGER IF EXISTS tenure_the_table_update;
CREATE TRIGGER tenure_the_table_update AFTER UPDATE
ON the_table FOR EACH ROW guard: BEGIN
DECLARE wanted, present text CHARACTER SET ascii COLLATE ascii_bin;
DECLARE rest blob;
IF /*! @tenure_bypass */ = 1 THEN LEAVE guard; END IF;
IF IS_USED_LOCK(CONCAT('tenure.unreset.', CONNECTION_ID())) THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'the_table is guarded: set ConnectionReset=true, or the pool passes the leader''s token on to requests.'; END IF;
SET wanted = 'the_election';
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = IF(LEFT(/*! @tenure_partition */, 12) = CAST('the_group%2F' AS binary), /*! @tenure_partition */, '#');
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = 'the_tenants%2F', rest = IF(CAST(CONVERT(OLD.the_column USING utf8mb4) AS binary) = CAST(CONVERT(NEW.the_column USING utf8mb4) AS binary), CAST(CONVERT(NEW.the_column USING utf8mb4) AS binary), NULL);
WHILE LENGTH(rest) > 0 DO
    SET wanted = CONCAT(wanted, IF(
            ASCII(rest) IN (45, 46, 95, 126) OR ASCII(rest) BETWEEN 48 AND 57 OR (ASCII(rest) | 32) BETWEEN 97 AND 122,
            LEFT(rest, 1), CONCAT('%', HEX(LEFT(rest, 1))))),
        rest = SUBSTRING(rest, 2);
END WHILE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
IF CAST(/*! @tenure_membership */ AS binary) = CAST(wanted AS binary) THEN
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted LOCK IN SHARE MODE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL THEN
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(job.scope), '#') INTO wanted FROM the_name AS membership
    STRAIGHT_JOIN the_name AS job ON job.scope = SUBSTRING(membership.scope, 14)
    WHERE membership.scope BETWEEN 'the_election#' AND CONCAT(_ascii 'the_election#', _ascii x'7F')
        AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(job.token, '#'), 256), 40), '.', CONNECTION_ID()));
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL OR IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(scope), '#') INTO wanted FROM the_name
WHERE scope BETWEEN 'the_group%2F' AND CONCAT(_ascii 'the_group%2F', _ascii x'7F') AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(token, '#'), 256), 40), '.', CONNECTION_ID()));
IF wanted <> '#' THEN SET /*! @tenure_partition */ = wanted; END IF;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'Only the leader of ''the_election'' or an owner in ''the_group'' or the row''s owner in ''the_tenants'' may change the_table. Write in ';
END guard;
DROP TRIGGER IF EXISTS tenure_the_table_update2;
DROP TRIGGER IF EXISTS tenure_the_table_delete2;
CREATE TRIGGER tenure_the_table_delete2 BEFORE DELETE
ON the_table FOR EACH ROW guard: BEGIN
DECLARE wanted, present text CHARACTER SET ascii COLLATE ascii_bin;
DECLARE rest blob;
IF /*! @tenure_bypass */ = 1 THEN LEAVE guard; END IF;
IF IS_USED_LOCK(CONCAT('tenure.unreset.', CONNECTION_ID())) THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'the_table is guarded: set ConnectionReset=true, or the pool passes the leader''s token on to requests.'; END IF;
SET wanted = 'the_election';
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = IF(LEFT(/*! @tenure_partition */, 12) = CAST('the_group%2F' AS binary), /*! @tenure_partition */, '#');
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = 'the_tenants%2F', rest = IF(CAST(CONVERT(OLD.the_column USING utf8mb4) AS binary) = CAST(CONVERT(OLD.the_column USING utf8mb4) AS binary), CAST(CONVERT(OLD.the_column USING utf8mb4) AS binary), NULL);
WHILE LENGTH(rest) > 0 DO
    SET wanted = CONCAT(wanted, IF(
            ASCII(rest) IN (45, 46, 95, 126) OR ASCII(rest) BETWEEN 48 AND 57 OR (ASCII(rest) | 32) BETWEEN 97 AND 122,
            LEFT(rest, 1), CONCAT('%', HEX(LEFT(rest, 1))))),
        rest = SUBSTRING(rest, 2);
END WHILE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
IF CAST(/*! @tenure_membership */ AS binary) = CAST(wanted AS binary) THEN
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted LOCK IN SHARE MODE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL THEN
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(job.scope), '#') INTO wanted FROM the_name AS membership
    STRAIGHT_JOIN the_name AS job ON job.scope = SUBSTRING(membership.scope, 14)
    WHERE membership.scope BETWEEN 'the_election#' AND CONCAT(_ascii 'the_election#', _ascii x'7F')
        AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(job.token, '#'), 256), 40), '.', CONNECTION_ID()));
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL OR IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(scope), '#') INTO wanted FROM the_name
WHERE scope BETWEEN 'the_group%2F' AND CONCAT(_ascii 'the_group%2F', _ascii x'7F') AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(token, '#'), 256), 40), '.', CONNECTION_ID()));
IF wanted <> '#' THEN SET /*! @tenure_partition */ = wanted; END IF;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'Only the leader of ''the_election'' or an owner in ''the_group'' or the row''s owner in ''the_tenants'' may change the_table. Write in ';
END guard;
DROP TRIGGER IF EXISTS tenure_the_table_delete;
CREATE TRIGGER tenure_the_table_delete BEFORE DELETE
ON the_table FOR EACH ROW guard: BEGIN
DECLARE wanted, present text CHARACTER SET ascii COLLATE ascii_bin;
DECLARE rest blob;
IF /*! @tenure_bypass */ = 1 THEN LEAVE guard; END IF;
IF IS_USED_LOCK(CONCAT('tenure.unreset.', CONNECTION_ID())) THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'the_table is guarded: set ConnectionReset=true, or the pool passes the leader''s token on to requests.'; END IF;
SET wanted = 'the_election';
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = IF(LEFT(/*! @tenure_partition */, 12) = CAST('the_group%2F' AS binary), /*! @tenure_partition */, '#');
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = 'the_tenants%2F', rest = IF(CAST(CONVERT(OLD.the_column USING utf8mb4) AS binary) = CAST(CONVERT(OLD.the_column USING utf8mb4) AS binary), CAST(CONVERT(OLD.the_column USING utf8mb4) AS binary), NULL);
WHILE LENGTH(rest) > 0 DO
    SET wanted = CONCAT(wanted, IF(
            ASCII(rest) IN (45, 46, 95, 126) OR ASCII(rest) BETWEEN 48 AND 57 OR (ASCII(rest) | 32) BETWEEN 97 AND 122,
            LEFT(rest, 1), CONCAT('%', HEX(LEFT(rest, 1))))),
        rest = SUBSTRING(rest, 2);
END WHILE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
IF CAST(/*! @tenure_membership */ AS binary) = CAST(wanted AS binary) THEN
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted LOCK IN SHARE MODE;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL THEN
SET wanted = CONCAT('the_election#', CONVERT(/*! @tenure_partition */ USING ascii));
SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, 14), '#') INTO wanted FROM the_name WHERE scope = wanted;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(job.scope), '#') INTO wanted FROM the_name AS membership
    STRAIGHT_JOIN the_name AS job ON job.scope = SUBSTRING(membership.scope, 14)
    WHERE membership.scope BETWEEN 'the_election#' AND CONCAT(_ascii 'the_election#', _ascii x'7F')
        AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(job.token, '#'), 256), 40), '.', CONNECTION_ID()));
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
IF /*! @tenure_token */ IS NOT NULL OR IS_USED_LOCK(CONCAT('tenure.condition.', CONNECTION_ID())) THEN
SELECT COALESCE(MAX(scope), '#') INTO wanted FROM the_name
WHERE scope BETWEEN 'the_group%2F' AND CONCAT(_ascii 'the_group%2F', _ascii x'7F') AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(COALESCE(token, '#'), 256), 40), '.', CONNECTION_ID()));
IF wanted <> '#' THEN SET /*! @tenure_partition */ = wanted; END IF;
IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), 256), 40), '.', CONNECTION_ID()))
    OR IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', wanted), '#condition'), 256), 40), '.', CONNECTION_ID())) THEN
    SELECT COALESCE(MAX(token), '#') INTO present FROM the_name
    WHERE scope = wanted AND format = 1 AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
    IF IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(present, 256), 40), '.', CONNECTION_ID())) THEN LEAVE guard; END IF;
END IF;
END IF;
SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'Only the leader of ''the_election'' or an owner in ''the_group'' or the row''s owner in ''the_tenants'' may change the_table. Write in ';
END guard;
DROP TRIGGER IF EXISTS tenure_the_table_delete2;

-- MySqlGuards Drop
DROP TRIGGER IF EXISTS tenure_the_table_insert;
DROP TRIGGER IF EXISTS tenure_the_table_update;
DROP TRIGGER IF EXISTS tenure_the_table_delete;
DROP TRIGGER IF EXISTS tenure_the_table_insert2;
DROP TRIGGER IF EXISTS tenure_the_table_update2;
DROP TRIGGER IF EXISTS tenure_the_table_delete2;

-- MySqlGuards EndBypass
SET /*! @tenure_bypass */ = NULL;

-- MySqlGuards Find
SELECT 1 FROM information_schema.triggers WHERE event_object_schema = DATABASE()
    AND trigger_name = 'tenure_the_table_the_change' AND event_object_table = 'the_table'

-- MySqlGuards FindLostCreator
SELECT 1 FROM information_schema.triggers
WHERE event_object_schema = DATABASE() AND event_object_table = 'the_table'
    AND LEFT(trigger_name, 7) = 'tenure_' AND definer LIKE '%@_%'
    AND (SELECT COUNT(DISTINCT grantee) FROM information_schema.user_privileges) > 1
    AND NOT EXISTS (SELECT 1 FROM information_schema.user_privileges
        WHERE CAST(LOWER(REPLACE(grantee, '''', '')) AS binary) = CAST(LOWER(REPLACE(definer, '''', '')) AS binary))

-- MySqlGuards FindTable
SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = 'the_table' AND table_type <> 'VIEW'
AND EXISTS (SELECT 1 FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 'the_table' AND column_name = 'the_column')

-- MySqlGuards FindWithoutRollback
SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND table_schema = DATABASE() AND table_name = 'the_table'

-- MySqlGuards ListSpoiled
(SELECT CAST(GROUP_CONCAT(DISTINCT event_object_table ORDER BY event_object_table SEPARATOR ', ') AS char)
FROM information_schema.triggers WHERE event_object_schema = DATABASE() /*M! AND FALSE */
    AND LEFT(trigger_name, 7) = 'tenure_' AND RIGHT(action_statement, 4) = 'END;')

-- MySqlGuards RequireRightsInScript
DROP TRIGGER IF EXISTS tenure_guard_check;
CREATE TABLE IF NOT EXISTS tenure_guard_check (id int PRIMARY KEY);
EXECUTE IMMEDIATE 'CREATE TRIGGER tenure_guard_check BEFORE DELETE ON tenure_guard_check FOR EACH ROW DO 0';
DROP TABLE tenure_guard_check;

-- MySqlPartitionFenceTable Add
INSERT IGNORE INTO the_name (scope, format, number) VALUES ('the_scope', 1, 0);
COMMIT AND NO CHAIN NO RELEASE

-- MySqlPartitionFenceTable AddJob
INSERT IGNORE INTO the_name (scope, format, number) VALUES (@scope, 1, 0), (@membership, 1, 0); COMMIT AND NO CHAIN NO RELEASE

-- MySqlPartitionFenceTable AllWithoutRollback
(SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND table_schema = DATABASE())

-- MySqlPartitionFenceTable CannotRaise
(SELECT CAST(@@read_only AS char) NOT IN ('0', 'OFF'))

-- MySqlPartitionFenceTable CommitAfterEffect
COMMIT AND NO CHAIN NO RELEASE; SET /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_scope, */ 'tenure')),
    /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_token, */ 'tenure')), /*! @tenure_token */ = NULL, /*! @tenure_scope */ = NULL

-- MySqlPartitionFenceTable CommitIfIntact
RELEASE SAVEPOINT tenure_fence; COMMIT AND NO CHAIN NO RELEASE; SET /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_scope, */ 'tenure')),
    /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_token, */ 'tenure')), /*! @tenure_token */ = NULL, /*! @tenure_scope */ = NULL

-- MySqlPartitionFenceTable Condition
EXISTS (SELECT 1 FROM (SELECT 1 FROM the_name WHERE scope=_ascii x'7468655F73636F7065' AND token=_ascii x'7468655F73636F7065233740746865253230686F6C646572' AND number=7 AND format=1 AND GET_LOCK(CONCAT('tenure.', LEFT(SHA2(token, 256), 40), '.', CONNECTION_ID()), 0) = 1 AND GET_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), '#condition'), 256), 40), '.', CONNECTION_ID()), 0) = 1 AND GET_LOCK(CONCAT('tenure.condition.', CONNECTION_ID()), 0) = 1 LIMIT 1 LOCK IN SHARE MODE) AS once)

-- MySqlPartitionFenceTable Create
CREATE TABLE IF NOT EXISTS the_name (
    scope varchar(2048) PRIMARY KEY, format int NOT NULL, number bigint NOT NULL, token text
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET ascii COLLATE ascii_bin

-- MySqlPartitionFenceTable End
DO 0; SELECT COUNT(*) INTO /*! @tenure_listed */ FROM ((SELECT session.id FROM the_name AS fence JOIN information_schema.processlist AS session
WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
    AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', session.id)) = session.id AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', session.id)) IS NULL) UNION (SELECT session.id FROM the_name AS fence JOIN information_schema.processlist AS session
WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
    AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), '#condition'), 256), 40), '.', session.id)) = session.id AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', session.id)) IS NULL)) AS listed WHERE id = 53;
KILL IF(/*! @tenure_listed */ > 0 AND 53 IN (IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', CONVERT(@scope USING ascii)), 256), 40), '.', 53)), IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', CONVERT(@scope USING ascii)), '#condition'), 256), 40), '.', 53))), 53, 0)

-- MySqlPartitionFenceTable EndLost
DO 0; KILL IF(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', @lost)) = @lost, @lost, 0)

-- MySqlPartitionFenceTable Grant
GRANT SELECT, INSERT, UPDATE ON the_name TO the_user

-- MySqlPartitionFenceTable Holders
(SELECT session.id FROM the_name AS fence JOIN information_schema.processlist AS session
WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
    AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', session.id)) = session.id AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', session.id)) IS NULL) UNION (SELECT session.id FROM the_name AS fence JOIN information_schema.processlist AS session
WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
    AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), '#condition'), 256), 40), '.', session.id)) = session.id AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', session.id)) IS NULL)

-- MySqlPartitionFenceTable IdleStragglers
(SELECT session.id FROM the_name AS fence JOIN information_schema.processlist AS session
WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
    AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', session.id)) = session.id AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', session.id)) IS NULL AND session.command = 'Sleep')

-- MySqlPartitionFenceTable KeepSession
DO 0; SET completion_type = REPLACE(@@completion_type, 'RELEASE', 'NO_CHAIN')

-- MySqlPartitionFenceTable LimitIdleTime
DO 0; SET completion_type = REPLACE(@@completion_type, 'RELEASE', 'NO_CHAIN'), /*! @tenure_wait_timeout */ = @@wait_timeout, wait_timeout = 53

-- MySqlPartitionFenceTable ListKeys
SELECT scope, number FROM the_name

-- MySqlPartitionFenceTable ListTokens
SELECT token FROM the_name WHERE token IS NOT NULL

-- MySqlPartitionFenceTable Lock
SELECT format, number, token, 0,
    GET_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID()), 0), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID()), 0),
    CONNECTION_ID()
FROM the_name WHERE scope = @scope LOCK IN SHARE MODE; SET /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_scope, */ 'tenure')),
    /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_token, */ 'tenure')),
    /*! @tenure_token */ = IF(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())) IS NULL, NULL, CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())),
    /*! @tenure_scope */ = IF(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', @scope), 256), 40), '.', CONNECTION_ID())) IS NULL, NULL, CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', @scope), 256), 40), '.', CONNECTION_ID())), /*! @tenure_partition */ = @scope,
    /*! @tenure_membership */ = @membership

-- MySqlPartitionFenceTable LockForTick
SELECT format, number, token, 0,
    GET_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID()), 0), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID()), 0),
    CONNECTION_ID()
FROM the_name WHERE scope = @scope LOCK IN SHARE MODE; SET /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_scope, */ 'tenure')),
    /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_token, */ 'tenure')),
    /*! @tenure_token */ = IF(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())) IS NULL, NULL, CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())),
    /*! @tenure_scope */ = IF(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', @scope), 256), 40), '.', CONNECTION_ID())) IS NULL, NULL, CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', @scope), 256), 40), '.', CONNECTION_ID())), /*! @tenure_partition */ = @scope,
    /*! @tenure_membership */ = @membership, completion_type = REPLACE(@@completion_type, 'RELEASE', 'NO_CHAIN')

-- MySqlPartitionFenceTable LockOwned
SELECT format, number, token, 0,
    GET_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID()), 0), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID()), 0),
    CONNECTION_ID()
FROM the_name WHERE scope = @scope LOCK IN SHARE MODE; SET /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_scope, */ 'tenure')),
    /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_token, */ 'tenure')),
    /*! @tenure_token */ = IF(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())) IS NULL, NULL, CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())),
    /*! @tenure_scope */ = IF(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', @scope), 256), 40), '.', CONNECTION_ID())) IS NULL, NULL, CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', @scope), 256), 40), '.', CONNECTION_ID())), /*! @tenure_partition */ = @scope,
    /*! @tenure_membership */ = @membership, completion_type = REPLACE(@@completion_type, 'RELEASE', 'NO_CHAIN'); SAVEPOINT tenure_fence

-- MySqlPartitionFenceTable MarkSession
SELECT format, number, token, 0,
    GET_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID()), 0), GET_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', CONNECTION_ID()), 0),
    CONNECTION_ID()
FROM the_name WHERE scope = @scope LOCK IN SHARE MODE; SET /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_scope, */ 'tenure')),
    /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_token, */ 'tenure')),
    /*! @tenure_token */ = IF(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())) IS NULL, NULL, CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', CONNECTION_ID())),
    /*! @tenure_scope */ = IF(IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', @scope), 256), 40), '.', CONNECTION_ID())) IS NULL, NULL, CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', @scope), 256), 40), '.', CONNECTION_ID())), /*! @tenure_partition */ = @scope,
    /*! @tenure_membership */ = @membership

-- MySqlPartitionFenceTable Name
the_name

-- MySqlPartitionFenceTable OwnWithoutRollback
(SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND table_schema = DATABASE() AND table_name = 'the_name')
UNION ALL (SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND table_schema = DATABASE() AND table_name = 'the_name_position')
UNION ALL (SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND table_schema = DATABASE() AND table_name = 'the_name_log')

-- MySqlPartitionFenceTable Provision
CREATE TABLE IF NOT EXISTS the_name (
    scope varchar(2048) PRIMARY KEY, format int NOT NULL, number bigint NOT NULL, token text
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET ascii COLLATE ascii_bin;
INSERT IGNORE INTO the_name (scope, format, number) VALUES ('the_scope', 1, 0);
COMMIT AND NO CHAIN NO RELEASE

-- MySqlPartitionFenceTable Raise
/*M! SET STATEMENT max_statement_time = 250 / 1000 FOR */
SELECT /*+ MAX_EXECUTION_TIME(250) */ number FROM the_name WHERE scope = @scope FOR UPDATE;
UPDATE the_name SET number = @number, token = @token WHERE scope = @scope AND number < @number;
COMMIT AND NO CHAIN NO RELEASE

-- MySqlPartitionFenceTable Read
(SELECT format, number, token FROM the_name WHERE scope = @scope)

-- MySqlPartitionFenceTable ReadInSnapshot
SAVEPOINT tenure_snapshot; SELECT number FROM the_name WHERE scope = @scope;
ROLLBACK TO SAVEPOINT tenure_snapshot; RELEASE SAVEPOINT tenure_snapshot

-- MySqlPartitionFenceTable ReadJob
(SELECT format, number, token, (SELECT number FROM the_name WHERE scope = @membership)
FROM the_name WHERE scope = @scope)

-- MySqlPartitionFenceTable Refresh
COMMIT AND NO CHAIN NO RELEASE

-- MySqlPartitionFenceTable RequireIntact
RELEASE SAVEPOINT tenure_fence

-- MySqlPartitionFenceTable RequireTransaction
SAVEPOINT tenure_probe; RELEASE SAVEPOINT tenure_probe

-- MySqlPartitionFenceTable RestoreIdleTime
DO 0; SET wait_timeout = /*! @tenure_wait_timeout */

-- MySqlPartitionFenceTable RightToEnd
PROCESS, and CONNECTION_ADMIN on MySQL or CONNECTION ADMIN on MariaDB

-- MySqlPartitionFenceTable Stragglers
(SELECT session.id FROM the_name AS fence JOIN information_schema.processlist AS session
WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
    AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_name'))), '.', scope), 256), 40), '.', session.id)) = session.id AND IS_USED_LOCK(CONCAT('tenure.', LEFT(SHA2(@token, 256), 40), '.', session.id)) IS NULL)

-- MySqlPartitionFenceTable Unmark
DO 0; SET /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_scope, */ 'tenure')),
    /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_token, */ 'tenure')), /*! @tenure_token */ = NULL, /*! @tenure_scope */ = NULL

-- MySqlPartitionFenceTable UnmarkIfIdle
DO 0; SET TRANSACTION READ WRITE; DO 0; SET /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_scope, */ 'tenure')),
    /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_token, */ 'tenure')), /*! @tenure_token */ = NULL, /*! @tenure_scope */ = NULL

-- MySqlPartitionStatements Add
INSERT IGNORE INTO the_table (scope, format, number, token) SELECT scope, 1, number, token FROM JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted

-- MySqlPartitionStatements AddJobs
INSERT IGNORE INTO the_table (scope, format, number, token) SELECT scope, 1, number, token FROM JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted
UNION ALL SELECT CONCAT(CONVERT(@scope USING ascii) COLLATE ascii_bin, '#', wanted.scope), 1, 0, NULL FROM JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted

-- MySqlPartitionStatements Create
INSERT IGNORE INTO the_table (scope, format, number) SELECT scope, 1, 0 FROM JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted; COMMIT AND NO CHAIN NO RELEASE

-- MySqlPartitionStatements FindJobs
(SELECT wanted.scope, fence.scope IS NULL OR membership.scope IS NULL
FROM the_table AS provisioned STRAIGHT_JOIN JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted
LEFT JOIN the_table AS fence FORCE INDEX (PRIMARY) ON fence.scope = wanted.scope
LEFT JOIN the_table AS membership FORCE INDEX (PRIMARY) ON membership.scope = CONCAT(CONVERT(@scope USING ascii) COLLATE ascii_bin, '#', wanted.scope)
WHERE provisioned.scope = @scope AND provisioned.format = 1 AND IF(provisioned.token IS NULL, provisioned.number = 0,
    provisioned.number > 0 AND INSTR(provisioned.token, CONCAT(provisioned.scope, '#', provisioned.number, x'40')) = 1 AND RIGHT(provisioned.token, 1) <> x'40') AND (@trusted OR fence.number > 0)
    AND (fence.scope IS NULL OR (fence.number <= wanted.number AND fence.format = 1 AND IF(fence.token IS NULL, fence.number = 0,
    fence.number > 0 AND INSTR(fence.token, CONCAT(fence.scope, '#', fence.number, x'40')) = 1 AND RIGHT(fence.token, 1) <> x'40'))))

-- MySqlPartitionStatements List
SELECT fence.format, fence.number, fence.token, fence.scope FROM the_table AS fence WHERE substr(scope, 1, length(@scope)) = @scope

-- MySqlPartitionStatements Marked
(SELECT DISTINCT marks.scope
FROM (SELECT scope, CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_table'))), '.', scope), 256), 40), '.', SPACE(0)) AS mark FROM JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted LIMIT 2147483647) AS marks
JOIN information_schema.processlist AS session WHERE IS_USED_LOCK(CONCAT(marks.mark, session.id)) = session.id)

-- MySqlPartitionStatements Raise
/*M! SET STATEMENT sql_safe_updates = 0 FOR */
UPDATE (SELECT wanted.* FROM JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted STRAIGHT_JOIN the_table AS fence FORCE INDEX (PRIMARY) ON fence.scope = wanted.scope WHERE fence.number < wanted.number AND fence.format = 1 LIMIT 2147483647 FOR UPDATE /*!80000 OF fence */ SKIP LOCKED) AS wanted STRAIGHT_JOIN the_table AS fence FORCE INDEX (PRIMARY) ON fence.scope = wanted.scope
SET fence.number = wanted.number, fence.token = wanted.token WHERE fence.number < wanted.number AND fence.format = 1;
COMMIT AND NO CHAIN NO RELEASE

-- MySqlPartitionStatements RaiseJobs
/*M! SET STATEMENT sql_safe_updates = 0 FOR */
UPDATE (SELECT wanted.* FROM JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted STRAIGHT_JOIN the_table AS fence FORCE INDEX (PRIMARY) ON fence.scope = wanted.scope WHERE fence.number < wanted.number AND fence.format = 1 LIMIT 2147483647 FOR UPDATE /*!80000 OF fence */ SKIP LOCKED) AS wanted STRAIGHT_JOIN the_table AS fence FORCE INDEX (PRIMARY) ON fence.scope = wanted.scope
SET fence.number = wanted.number, fence.token = wanted.token WHERE fence.number < wanted.number AND fence.format = 1;
COMMIT AND NO CHAIN NO RELEASE;
SELECT wanted.scope FROM JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted STRAIGHT_JOIN the_table AS fence FORCE INDEX (PRIMARY) ON fence.scope = wanted.scope
WHERE fence.token = wanted.token AND wanted.scope NOT IN (SELECT scope FROM (SELECT DISTINCT marks.scope
FROM (SELECT scope, CONCAT('tenure.', LEFT(SHA2(CONCAT(HEX(LOWER(CONCAT(DATABASE(), '.the_table'))), '.', scope), 256), 40), '.', SPACE(0)) AS mark FROM JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted LIMIT 2147483647) AS marks
JOIN information_schema.processlist AS session WHERE IS_USED_LOCK(CONCAT(marks.mark, session.id)) = session.id LIMIT 2147483647) AS marked)

-- MySqlPartitionStatements Read
(SELECT fence.format, fence.number, fence.token, fence.scope FROM JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
    scope varchar(2048) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
    number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted STRAIGHT_JOIN the_table AS fence FORCE INDEX (PRIMARY) ON fence.scope = wanted.scope)

-- MySqlPartitionStatements ReadHighest
SELECT fence.format, fence.number, fence.token, fence.scope FROM the_table AS fence WHERE substr(scope, 1, length(@scope)) = @scope ORDER BY number DESC LIMIT 1

-- MySqlPositionTables Advance
INSERT INTO the_fences_position (scope, kind, number) VALUES (@scope, @kind, @first) ON DUPLICATE KEY UPDATE number = number + @step

-- MySqlPositionTables AdvanceAndRead
INSERT INTO the_fences_position (scope, kind, number) VALUES (@scope, @kind, @first) ON DUPLICATE KEY UPDATE number = number + @step;
SELECT number, UNIX_TIMESTAMP(), CAST(DATABASE() AS char(64)) FROM the_fences_position WHERE scope = @scope AND kind = @kind FOR UPDATE

-- MySqlPositionTables Append
SAVEPOINT tenure_log; ROLLBACK TO SAVEPOINT tenure_log;
INSERT INTO the_fences_position (scope, kind, number) VALUES (@scope, @kind, @first) ON DUPLICATE KEY UPDATE number = number + @step;
INSERT INTO the_fences_log (scope, number, content) SELECT scope, number, COALESCE(UNHEX(@content), x'') FROM the_fences_position WHERE scope = @scope AND kind = @kind;
RELEASE SAVEPOINT tenure_log;
SELECT number, UNIX_TIMESTAMP(), CAST(DATABASE() AS char(64)) FROM the_fences_position WHERE scope = @scope AND kind = @kind FOR UPDATE

-- MySqlPositionTables BeginEffect
SAVEPOINT tenure_tick

-- MySqlPositionTables Create
CREATE TABLE IF NOT EXISTS the_fences_log (
    scope varchar(2048), number bigint, content mediumblob NOT NULL, PRIMARY KEY (scope, number)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET ascii COLLATE ascii_bin;
CREATE TABLE IF NOT EXISTS the_fences_position (
    scope varchar(2048), kind varchar(16), number bigint NOT NULL, PRIMARY KEY (scope, kind)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET ascii COLLATE ascii_bin

-- MySqlPositionTables CurrentUser
SELECT CONCAT(QUOTE(LEFT(CURRENT_USER(), CHAR_LENGTH(CURRENT_USER()) - LOCATE('@', REVERSE(CURRENT_USER())))), '@', QUOTE(SUBSTRING_INDEX(CURRENT_USER(), '@', -1)))

-- MySqlPositionTables EndEffect
RELEASE SAVEPOINT tenure_tick; USE `the_session`

-- MySqlPositionTables Grant
GRANT SELECT, INSERT, UPDATE ON the_fences_position TO the_user; GRANT SELECT, INSERT, DELETE ON the_fences_log TO the_user

-- MySqlPositionTables LockClaim
INSERT INTO the_fences_position (scope, kind, number) VALUES (@scope, 'tick', @first), (@scope, 'transaction', 0), (@scope, 'ledger', 0) ON DUPLICATE KEY UPDATE number = number;
(SELECT number, UNIX_TIMESTAMP(), CAST(DATABASE() AS char(64)), kind FROM the_fences_position WHERE scope = @scope AND kind = 'tick' FOR UPDATE)
UNION ALL (SELECT number, UNIX_TIMESTAMP(), CAST(DATABASE() AS char(64)), kind FROM the_fences_position WHERE scope = @scope AND kind = 'transaction' FOR UPDATE)
UNION ALL (SELECT number, UNIX_TIMESTAMP(), CAST(DATABASE() AS char(64)), kind FROM the_fences_position WHERE scope = @scope AND kind = 'ledger' FOR UPDATE)

-- MySqlPositionTables LockClaimInSnapshot
INSERT INTO the_fences_position (scope, kind, number) VALUES (@scope, 'tick', @first), (@scope, 'transaction', 0), (@scope, 'ledger', 0) ON DUPLICATE KEY UPDATE number = number;
SELECT number, UNIX_TIMESTAMP(), CAST(DATABASE() AS char(64)), kind FROM the_fences_position WHERE scope = @scope AND kind = 'tick';
SELECT number, UNIX_TIMESTAMP(), CAST(DATABASE() AS char(64)), kind FROM the_fences_position WHERE scope = @scope AND kind = 'transaction';
SELECT number, UNIX_TIMESTAMP(), CAST(DATABASE() AS char(64)), kind FROM the_fences_position WHERE scope = @scope AND kind = 'ledger'

-- MySqlPositionTables LogName
the_fences_log

-- MySqlPositionTables PositionName
the_fences_position

-- MySqlPositionTables Put
INSERT INTO the_fences_position (scope, kind, number) VALUES (@scope, @kind0, @next0), (@scope, @kind1, @next1)
ON DUPLICATE KEY UPDATE number = CASE kind WHEN @kind0 THEN @next0 WHEN @kind1 THEN @next1 END

-- MySqlPositionTables ReadAll
SELECT kind, number FROM the_fences_position WHERE scope = @scope

-- MySqlPositionTables ReadAllAfterLock
SELECT kind, number FROM the_fences_position WHERE scope = @scope LOCK IN SHARE MODE

-- MySqlPositionTables ReadAllAsWriter
(SELECT kind, number FROM the_fences_position WHERE scope = @scope)

-- MySqlPositionTables ReadCommitted
(SELECT kind, number FROM the_fences_position WHERE scope = @scope AND kind = @kind LOCK IN SHARE MODE)

-- MySqlPositionTables ReadEnds
SELECT coalesce((SELECT min(number) FROM the_fences_log WHERE scope = @scope), 0), coalesce((SELECT max(number) FROM the_fences_log WHERE scope = @scope), 0)

-- MySqlPositionTables ReadEntries
SELECT number, content FROM the_fences_log WHERE scope = @scope AND number > @after ORDER BY number LIMIT @count

-- MySqlPositionTables ReadLatest
(SELECT kind, number FROM the_fences_position WHERE scope = @scope AND kind IN ('tick', 'transaction'))

-- MySqlPositionTables Replace
UPDATE the_fences_position SET number = @next WHERE scope = @scope AND kind = @kind AND number = @seen

-- MySqlPositionTables ReplaceAfterWork
UPDATE the_fences_position SET number = @next WHERE scope = @scope AND kind = @kind AND number = @seen

-- MySqlPositionTables RestoreDatabase
DO 0; USE `the_session`

-- MySqlPositionTables Trim
DELETE FROM the_fences_log WHERE scope = @scope AND number BETWEEN @first AND @last

-- MySqlPositionTables UndoAppend
ROLLBACK TO SAVEPOINT tenure_log; RELEASE SAVEPOINT tenure_log

-- MySqlProvider (literal)
(SELECT COALESCE(DATABASE(), ''))

-- MySqlProvider (literal)
SELECT routine_name, routine_definition FROM information_schema.routines
WHERE routine_type = 'FUNCTION' AND routine_schema <> 'sys' AND sql_data_access NOT IN ('NO SQL', 'READS SQL DATA')

-- MySqlProvider (literal)
SELECT routine_name, routine_definition FROM information_schema.routines
WHERE routine_type = 'PROCEDURE' AND routine_schema = DATABASE()

-- MySqlRecordTable (literal)
SELECT REPLACE(CONCAT(@@global.read_only, @@global.innodb_read_only), 'OFF', '0') = '00'

-- MySqlRecordTable (literal)
SHOW GLOBAL VARIABLES
WHERE Variable_name IN ('wsrep_on', 'innodb_flush_log_at_trx_commit', 'log_bin', 'sync_binlog');
SELECT 'engine', engine FROM information_schema.tables WHERE engine IS NOT NULL
    AND table_schema =

-- MySqlRecordTable Create
CREATE TABLE IF NOT EXISTS the_name (
    id varchar(64) PRIMARY KEY, name text NOT NULL, version varchar(32) NOT NULL, content mediumblob NOT NULL
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin

-- MySqlRecordTable Encode
7468655F74657874

-- MySqlRecordTable EndSession
ROLLBACK AND NO CHAIN RELEASE

-- MySqlRecordTable FindFree
SELECT id, version, REPLACE(CONCAT(@@global.read_only, @@global.innodb_read_only), 'OFF', '0') = '00' FROM the_name FORCE INDEX (PRIMARY) WHERE id IN (@id, @id1) FOR UPDATE /*!80001 SKIP LOCKED */ /*M!100600 SKIP LOCKED */; COMMIT AND NO CHAIN NO RELEASE

-- MySqlRecordTable Grant
GRANT SELECT, INSERT, UPDATE ON the_name TO the_user

-- MySqlRecordTable Insert
INSERT IGNORE INTO the_name (id, name, version, content)
VALUES (@id, CONVERT(UNHEX(@name) USING utf8mb4), @version, UNHEX(@content)), (@id1, CONVERT(UNHEX(@name1) USING utf8mb4), @version1, UNHEX(@content1)); COMMIT AND NO CHAIN NO RELEASE

-- MySqlRecordTable List
SELECT CAST(name AS BINARY) FROM the_name WHERE name LIKE @pattern; COMMIT AND NO CHAIN NO RELEASE

-- MySqlRecordTable Name
the_name

-- MySqlRecordTable Read
SELECT version, content, id FROM the_name WHERE id IN (@id, @id1); COMMIT AND NO CHAIN NO RELEASE

-- MySqlRecordTable Update
UPDATE the_name FORCE INDEX (PRIMARY) SET content = UNHEX(CASE id WHEN @id THEN @content WHEN @id1 THEN @content1 END), version = CASE id WHEN @id THEN @version WHEN @id1 THEN @version1 END
WHERE id IN (@id, @id1) AND version = CASE id WHEN @id THEN @expected WHEN @id1 THEN @expected1 END; COMMIT AND NO CHAIN NO RELEASE

-- MySqlServerStatements FindIdleSession
(SELECT CONCAT(
    EXISTS (SELECT 1 FROM information_schema.innodb_trx JOIN information_schema.processlist ON id = trx_mysql_thread_id
        WHERE trx_state = 'LOCK WAIT' AND db = DATABASE()),
    'the database session ', id, ' from ', host)
FROM information_schema.innodb_trx JOIN information_schema.processlist ON id = trx_mysql_thread_id
WHERE db = DATABASE() AND command = 'Sleep' AND time >= 53 AND trx_rows_locked > 0
ORDER BY time DESC LIMIT 1)

-- MySqlServerStatements ReadTime
(SELECT TIMESTAMPDIFF(MICROSECOND, '1970-01-01 00:00:00', UTC_TIMESTAMP(6)) DIV 1000)

-- MySqlServerStatements ReadTimeAndIdentity
(SELECT TIMESTAMPDIFF(MICROSECOND, '1970-01-01 00:00:00', UTC_TIMESTAMP(6)) DIV 1000,
    CASE WHEN CONCAT(@@read_only) IN ('0', 'OFF')
        THEN CONCAT(DATABASE(), ' on ', @@hostname, ':', @@port, ' with the server id ', @@server_id) END)

-- MySqlSettings (literal)
DO 0; SELECT 'autocommit', 'OFF' FROM DUAL WHERE NOT @@autocommit UNION ALL SELECT 'innodb_snapshot_isolation', 'ON' FROM DUAL WHERE @@innodb_snapshot_isolation

-- MySqlSettings (literal)
DO 0; SHOW VARIABLES WHERE variable_name = 'autocommit' AND value = 'OFF' OR variable_name = 'innodb_snapshot_isolation' AND value = 'ON'
