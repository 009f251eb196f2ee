-- SqlServerFenceTable Add
INSERT INTO dbo.the_name (id, scope, format, number)
SELECT HASHBYTES('SHA2_256', CAST('the_scope' AS varchar(2048))), 'the_scope', 1, 0
WHERE NOT EXISTS (SELECT 1 FROM dbo.the_name WITH (UPDLOCK, HOLDLOCK) WHERE id = HASHBYTES('SHA2_256', CAST('the_scope' AS varchar(2048))))

-- SqlServerFenceTable AddJob
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCK_TIMEOUT 250;
INSERT INTO dbo.the_name (id, scope, format, number)
SELECT HASHBYTES('SHA2_256', CAST(wanted.scope AS varchar(2048))), wanted.scope, 1, 0
FROM (VALUES (@scope), (@membership)) AS wanted (scope)
WHERE NOT EXISTS (SELECT 1 FROM dbo.the_name WITH (UPDLOCK, HOLDLOCK) WHERE id = HASHBYTES('SHA2_256', CAST(wanted.scope AS varchar(2048))))

-- SqlServerFenceTable Condition
EXISTS (SELECT 1 FROM dbo.the_name WITH (HOLDLOCK, ROWLOCK) WHERE id=HASHBYTES('SHA2_256', CAST(CONVERT(varchar(max),0x7468655F73636F7065) AS varchar(2048))) AND scope=CONVERT(varchar(max),0x7468655F73636F7065) AND token=CONVERT(varchar(max),0x7468655F73636F7065233740746865253230686F6C646572) AND number=7 AND format=1)

-- SqlServerFenceTable Create
BEGIN TRY IF OBJECT_ID('dbo.the_name', 'U') IS NULL CREATE TABLE dbo.the_name (
    id binary(32) PRIMARY KEY, scope varchar(2048) COLLATE Latin1_General_BIN2 NOT NULL,
    format int NOT NULL, number bigint NOT NULL, token varchar(max) COLLATE Latin1_General_BIN2 NULL
) END TRY BEGIN CATCH IF ERROR_NUMBER() <> 2714 THROW; END CATCH

-- SqlServerFenceTable End
SET IMPLICIT_TRANSACTIONS OFF; IF 53 IN (SELECT request_session_id FROM (
    SELECT request_session_id, resource_description COLLATE Latin1_General_BIN2 AS mark FROM sys.dm_tran_locks
    WHERE resource_type = 'APPLICATION' AND resource_database_id = DB_ID()
        AND request_session_id > 0 AND request_session_id <> @@SPID
) AS marks
WHERE CHARINDEX(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), mark) > 0 GROUP BY request_session_id
HAVING MAX(SUBSTRING(mark, CHARINDEX(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), mark) + 15, 16)) < CONVERT(char(16), CAST(@number AS binary(8)), 2)) KILL 53

-- SqlServerFenceTable Grant
GRANT SELECT, INSERT, UPDATE ON dbo.the_name TO the_user

-- SqlServerFenceTable Holders
SET IMPLICIT_TRANSACTIONS OFF;
IF @@TRANCOUNT = 0 BEGIN TRY SELECT request_session_id FROM (
    SELECT request_session_id, resource_description COLLATE Latin1_General_BIN2 AS mark FROM sys.dm_tran_locks
    WHERE resource_type = 'APPLICATION' AND resource_database_id = DB_ID()
        AND request_session_id > 0 AND request_session_id <> @@SPID
) AS marks
WHERE CHARINDEX(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), mark) > 0 GROUP BY request_session_id
HAVING MAX(SUBSTRING(mark, CHARINDEX(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), mark) + 15, 16)) < CONVERT(char(16), CAST(@number AS binary(8)), 2) END TRY
BEGIN CATCH IF ERROR_NUMBER() NOT IN (262, 297, 300, 371) THROW; END CATCH

-- SqlServerFenceTable IdleStragglers
SET IMPLICIT_TRANSACTIONS OFF;
IF @@TRANCOUNT = 0 BEGIN TRY SELECT session_id FROM sys.dm_exec_sessions WHERE status = 'sleeping' AND session_id IN (SELECT request_session_id FROM (
    SELECT request_session_id, resource_description COLLATE Latin1_General_BIN2 AS mark FROM sys.dm_tran_locks
    WHERE resource_type = 'APPLICATION' AND resource_database_id = DB_ID()
        AND request_session_id > 0 AND request_session_id <> @@SPID
) AS marks
WHERE CHARINDEX(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), mark) > 0 GROUP BY request_session_id
HAVING MAX(SUBSTRING(mark, CHARINDEX(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), mark) + 15, 16)) < CONVERT(char(16), CAST(@number AS binary(8)), 2)) END TRY
BEGIN CATCH IF ERROR_NUMBER() NOT IN (262, 297, 300, 371) THROW; END CATCH

-- SqlServerFenceTable ListDelays
SET IMPLICIT_TRANSACTIONS OFF;
SELECT 'this login may not end sessions, so a new leader waits for a paused one. Grant it ' + needed FROM (VALUES
    (0, 'VIEW SERVER STATE', COALESCE(
        HAS_PERMS_BY_NAME(NULL, NULL, 'VIEW SERVER PERFORMANCE STATE'), HAS_PERMS_BY_NAME(NULL, NULL, 'VIEW SERVER STATE'))),
    (0, 'ALTER ANY CONNECTION', HAS_PERMS_BY_NAME(NULL, NULL, 'ALTER ANY CONNECTION')),
    (1, 'VIEW DATABASE STATE', HAS_PERMS_BY_NAME(NULL, 'DATABASE', 'VIEW DATABASE STATE')),
    (1, 'KILL DATABASE CONNECTION', HAS_PERMS_BY_NAME(NULL, 'DATABASE', 'KILL DATABASE CONNECTION'))
) AS rights (is_azure, needed, is_held)
WHERE is_held = 0 AND is_azure = IIF(CAST(SERVERPROPERTY('EngineEdition') AS int) = 5, 1, 0)
UNION ALL
SELECT 'checks for a restore and repairs wait for each running tick. Turn READ_COMMITTED_SNAPSHOT on'
FROM sys.databases WHERE name = DB_NAME() AND is_read_committed_snapshot_on = 0

-- SqlServerFenceTable ListKeys
SELECT scope, number FROM dbo.the_name

-- SqlServerFenceTable ListTokens
SELECT token FROM dbo.the_name WHERE token IS NOT NULL

-- SqlServerFenceTable Lock
DECLARE @mark nvarchar(255) = CONCAT(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), CONVERT(char(16), CAST(@number AS binary(8)), 2));
IF APPLOCK_MODE('public', @mark, 'Session') = 'NoLock' EXEC sys.sp_getapplock @mark, 'Shared', 'Session';
SELECT format, number, token, number - (SELECT seen.number FROM dbo.the_name AS seen WHERE seen.id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))))
FROM dbo.the_name WITH (HOLDLOCK, ROWLOCK) WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048)))

-- SqlServerFenceTable LockForTick
DECLARE @mark nvarchar(255) = CONCAT(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), CONVERT(char(16), CAST(@number AS binary(8)), 2));
IF APPLOCK_MODE('public', @mark, 'Session') = 'NoLock' EXEC sys.sp_getapplock @mark, 'Shared', 'Session';
SELECT format, number, token, number - (SELECT seen.number FROM dbo.the_name AS seen WHERE seen.id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))))
FROM dbo.the_name WITH (HOLDLOCK, ROWLOCK) WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048)))

-- SqlServerFenceTable LockOwned
DECLARE @mark nvarchar(255) = CONCAT(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), CONVERT(char(16), CAST(@number AS binary(8)), 2));
IF APPLOCK_MODE('public', @mark, 'Session') = 'NoLock' EXEC sys.sp_getapplock @mark, 'Shared', 'Session';
SELECT format, number, token, number - (SELECT seen.number FROM dbo.the_name AS seen WHERE seen.id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))))
FROM dbo.the_name WITH (HOLDLOCK, ROWLOCK) WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048)))

-- SqlServerFenceTable MarkSession
SET IMPLICIT_TRANSACTIONS OFF; DECLARE @mark nvarchar(255) = CONCAT(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), CONVERT(char(16), CAST(@number AS binary(8)), 2));
IF APPLOCK_MODE('public', @mark, 'Session') = 'NoLock' EXEC sys.sp_getapplock @mark, 'Shared', 'Session';
SELECT format, number, token, number - (SELECT seen.number FROM dbo.the_name AS seen WHERE seen.id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))))
FROM dbo.the_name WITH (HOLDLOCK, ROWLOCK) WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048)))

-- SqlServerFenceTable Name
dbo.the_name

-- SqlServerFenceTable PrefixOf
LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', the_scope)), 2), 15)

-- SqlServerFenceTable Provision
BEGIN TRY IF OBJECT_ID('dbo.the_name', 'U') IS NULL CREATE TABLE dbo.the_name (
    id binary(32) PRIMARY KEY, scope varchar(2048) COLLATE Latin1_General_BIN2 NOT NULL,
    format int NOT NULL, number bigint NOT NULL, token varchar(max) COLLATE Latin1_General_BIN2 NULL
) END TRY BEGIN CATCH IF ERROR_NUMBER() <> 2714 THROW; END CATCH;
INSERT INTO dbo.the_name (id, scope, format, number)
SELECT HASHBYTES('SHA2_256', CAST('the_scope' AS varchar(2048))), 'the_scope', 1, 0
WHERE NOT EXISTS (SELECT 1 FROM dbo.the_name WITH (UPDLOCK, HOLDLOCK) WHERE id = HASHBYTES('SHA2_256', CAST('the_scope' AS varchar(2048))))

-- SqlServerFenceTable Raise
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCK_TIMEOUT 250;
UPDATE dbo.the_name WITH (ROWLOCK) SET number = @number, token = @token WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND number < @number

-- SqlServerFenceTable Read
SET IMPLICIT_TRANSACTIONS OFF;
SELECT format, number, token FROM dbo.the_name WITH (READCOMMITTEDLOCK) WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048)))

-- SqlServerFenceTable ReadJob
SET IMPLICIT_TRANSACTIONS OFF;
SELECT format, number, token,
    (SELECT number FROM dbo.the_name WITH (READCOMMITTEDLOCK) WHERE id = HASHBYTES('SHA2_256', CAST(@membership AS varchar(2048))))
FROM dbo.the_name WITH (READCOMMITTEDLOCK) WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048)))

-- SqlServerFenceTable RightToEnd
VIEW SERVER STATE and ALTER ANY CONNECTION, or on Azure SQL VIEW DATABASE STATE and KILL DATABASE CONNECTION. SQL Server asks for these also to terminate the user's own sessions

-- SqlServerFenceTable Stragglers
SET IMPLICIT_TRANSACTIONS OFF;
IF @@TRANCOUNT = 0 BEGIN TRY SELECT request_session_id FROM (
    SELECT request_session_id, resource_description COLLATE Latin1_General_BIN2 AS mark FROM sys.dm_tran_locks
    WHERE resource_type = 'APPLICATION' AND resource_database_id = DB_ID()
        AND request_session_id > 0 AND request_session_id <> @@SPID
) AS marks
WHERE CHARINDEX(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), mark) > 0 GROUP BY request_session_id
HAVING MAX(SUBSTRING(mark, CHARINDEX(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), mark) + 15, 16)) < CONVERT(char(16), CAST(@number AS binary(8)), 2) END TRY
BEGIN CATCH IF ERROR_NUMBER() NOT IN (262, 297, 300, 371) THROW; END CATCH

-- SqlServerFenceTable Unmark
DECLARE @mark nvarchar(255) = CONCAT(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', @scope)), 2), 15), CONVERT(char(16), CAST(@number AS binary(8)), 2));
IF APPLOCK_MODE('public', @mark, 'Session') <> 'NoLock' EXEC sys.sp_releaseapplock @mark, 'Session'

-- SqlServerGuards (literal)
) AND CHARINDEX(CONVERT(varchar(3999), CAST(token AS varbinary(max)), 1) + ')', event_info) > 0;
END TRY BEGIN CATCH
IF ERROR_NUMBER() NOT IN (

-- SqlServerGuards (literal)
, 'Session') <> 'NoLock';
IF @id IS NULL BEGIN TRY
SELECT @id = id, @shown = token FROM

-- SqlServerGuards (literal)
AS BEGIN
SET NOCOUNT ON;
IF NOT EXISTS (SELECT 1 FROM inserted) AND NOT EXISTS (SELECT 1 FROM deleted) RETURN;
IF CAST(SESSION_CONTEXT(N'tenure.bypass') AS int) = 1 RETURN;
DECLARE @id binary(32), @shown varchar(max);
SELECT @id = id, @shown = token FROM

-- SqlServerGuards BeginBypass
EXEC sp_set_session_context 'tenure.bypass', 1;

-- SqlServerGuards Create
EXEC (N'CREATE OR ALTER TRIGGER tenure_the_table_guard ON the_table AFTER INSERT, UPDATE, DELETE AS BEGIN
SET NOCOUNT ON;
IF NOT EXISTS (SELECT 1 FROM inserted) AND NOT EXISTS (SELECT 1 FROM deleted) RETURN;
IF CAST(SESSION_CONTEXT(N''tenure.bypass'') AS int) = 1 RETURN;
DECLARE @id binary(32), @shown varchar(max);
SELECT @id = id, @shown = token FROM dbo.the_name WITH (NOLOCK)
WHERE (scope = ''the_election'' OR LEFT(scope, 12) = ''the_group%2F'' OR LEFT(scope, 14) = ''the_tenants%2F'' OR HASHBYTES(''SHA2_256'', CAST(''the_election#'' + scope AS varchar(2048))) IN (SELECT id FROM dbo.the_name WITH (NOLOCK))) AND APPLOCK_MODE(''public'', CONCAT(LEFT(CONVERT(char(64), HASHBYTES(''SHA2_256'', CONCAT(OBJECT_ID(''dbo.the_name''), ''.'', CAST(scope AS nvarchar(max)))), 2), 15), CONVERT(char(16), CAST(number AS binary(8)), 2)), ''Session'') <> ''NoLock'';
IF @id IS NULL BEGIN TRY
SELECT @id = id, @shown = token FROM dbo.the_name WITH (NOLOCK), sys.dm_exec_input_buffer(@@SPID, CURRENT_REQUEST_ID())
WHERE (scope = ''the_election'' OR LEFT(scope, 12) = ''the_group%2F'' OR LEFT(scope, 14) = ''the_tenants%2F'' OR HASHBYTES(''SHA2_256'', CAST(''the_election#'' + scope AS varchar(2048))) IN (SELECT id FROM dbo.the_name WITH (NOLOCK))) AND CHARINDEX(CONVERT(varchar(3999), CAST(token AS varbinary(max)), 1) + '')'', event_info) > 0;
END TRY BEGIN CATCH
IF ERROR_NUMBER() NOT IN (262, 297, 300, 371) THROW;
THROW 50000, N''Only the leader of ''''the_election'''' or an owner in ''''the_group'''' or an owner in ''''the_tenants'''' may change the_table. Write in its work, with FenceDbContext or SqlFence. A Condition needs VIEW SERVER STATE, or db_owner on Azure SQL.'', 1;
END CATCH;
IF @id IS NOT NULL IF EXISTS (
    SELECT 1 FROM dbo.the_name WITH (HOLDLOCK, ROWLOCK) WHERE id = @id AND token = @shown AND format = 1) RETURN;
THROW 50000, N''Only the leader of ''''the_election'''' or an owner in ''''the_group'''' or an owner in ''''the_tenants'''' may change the_table. Write in its work, with FenceDbContext or SqlFence.'', 1;
END');

-- SqlServerGuards Drop
DROP TRIGGER IF EXISTS tenure_the_table_guard;

-- SqlServerGuards EndBypass
EXEC sp_set_session_context 'tenure.bypass', NULL;

-- SqlServerGuards Find
SELECT 1 FROM sys.triggers AS guard JOIN sys.trigger_events AS event ON event.object_id = guard.object_id
WHERE guard.parent_id = OBJECT_ID(N'the_table') AND guard.name = 'tenure_the_table_guard'
    AND guard.is_disabled = 0 AND event.type_desc = 'the_change'

-- SqlServerGuards FindTable
SELECT 1 WHERE OBJECT_ID(N'the_table', 'U') IS NOT NULL

-- SqlServerPartitionStatements Create
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCK_TIMEOUT 250;
INSERT INTO dbo.the_name (id, scope, format, number)
SELECT HASHBYTES('SHA2_256', CAST(wanted.scope AS varchar(2048))), wanted.scope, 1, 0 FROM (SELECT item.value('@scope', 'nvarchar(2048)') AS scope, item.value('@number', 'bigint') AS number,
    item.value('@token', 'varchar(max)') AS token FROM @batch.nodes('/batch/row') AS items (item)) AS wanted
WHERE NOT EXISTS (SELECT 1 FROM dbo.the_name AS fence WITH (UPDLOCK, HOLDLOCK) WHERE fence.id = HASHBYTES('SHA2_256', CAST(wanted.scope AS varchar(2048))))

-- SqlServerPartitionStatements List
SET IMPLICIT_TRANSACTIONS OFF;
SELECT fence.format, fence.number, fence.token, fence.scope FROM dbo.the_name AS fence WITH (READCOMMITTEDLOCK) WHERE LEFT(scope, LEN(@scope)) = @scope

-- SqlServerPartitionStatements Marked
SET IMPLICIT_TRANSACTIONS OFF;
IF @@TRANCOUNT = 0 BEGIN TRY SELECT DISTINCT wanted.scope COLLATE Latin1_General_BIN2 FROM (SELECT item.value('@scope', 'nvarchar(2048)') AS scope, item.value('@number', 'bigint') AS number,
    item.value('@token', 'varchar(max)') AS token FROM @batch.nodes('/batch/row') AS items (item)) AS wanted JOIN sys.dm_tran_locks AS marks
    ON marks.resource_type = 'APPLICATION' AND marks.resource_database_id = DB_ID()
    AND CHARINDEX(LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('dbo.the_name'), '.', wanted.scope)), 2), 15), marks.resource_description COLLATE Latin1_General_BIN2) > 0 END TRY
BEGIN CATCH IF ERROR_NUMBER() NOT IN (262, 297, 300, 371) THROW; END CATCH

-- SqlServerPartitionStatements Raise
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET LOCK_TIMEOUT 250;
UPDATE fence SET number = wanted.number, token = wanted.token
FROM (SELECT item.value('@scope', 'nvarchar(2048)') AS scope, item.value('@number', 'bigint') AS number,
    item.value('@token', 'varchar(max)') AS token FROM @batch.nodes('/batch/row') AS items (item)) AS wanted INNER LOOP JOIN dbo.the_name AS fence WITH (XLOCK, ROWLOCK, READPAST) ON fence.id = HASHBYTES('SHA2_256', CAST(wanted.scope AS varchar(2048))) WHERE fence.number < wanted.number AND fence.format = 1

-- SqlServerPartitionStatements Read
SET IMPLICIT_TRANSACTIONS OFF;
SELECT fence.format, fence.number, fence.token, fence.scope FROM (SELECT item.value('@scope', 'nvarchar(2048)') AS scope, item.value('@number', 'bigint') AS number,
    item.value('@token', 'varchar(max)') AS token FROM @batch.nodes('/batch/row') AS items (item)) AS wanted INNER LOOP JOIN dbo.the_name AS fence WITH (READCOMMITTEDLOCK) ON fence.id = HASHBYTES('SHA2_256', CAST(wanted.scope AS varchar(2048)))

-- SqlServerPartitionStatements ReadHighest
SET IMPLICIT_TRANSACTIONS OFF;
SELECT TOP (1) fence.format, fence.number, fence.token, fence.scope FROM dbo.the_name AS fence WITH (READCOMMITTEDLOCK) WHERE LEFT(scope, LEN(@scope)) = @scope ORDER BY number DESC

-- SqlServerPositionTables Advance
DECLARE @position nvarchar(255) = CONCAT(@kind, '.', OBJECT_ID('the_fences_position'), '.', CONVERT(char(64), HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), 2));
EXEC sys.sp_getapplock @position, 'Exclusive', 'Transaction';
UPDATE the_fences_position WITH (REPEATABLEREAD, ROWLOCK) SET number = number + @step WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = @kind;
IF @@ROWCOUNT = 0 INSERT INTO the_fences_position (id, kind, scope, number) VALUES (HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), @kind, @scope, @first)

-- SqlServerPositionTables AdvanceAndRead
DECLARE @position nvarchar(255) = CONCAT(@kind, '.', OBJECT_ID('the_fences_position'), '.', CONVERT(char(64), HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), 2));
EXEC sys.sp_getapplock @position, 'Exclusive', 'Transaction';
UPDATE the_fences_position WITH (REPEATABLEREAD, ROWLOCK) SET number = number + @step WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = @kind;
IF @@ROWCOUNT = 0 INSERT INTO the_fences_position (id, kind, scope, number) VALUES (HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), @kind, @scope, @first);
SELECT number, DATEDIFF_BIG(second, '19700101', SYSUTCDATETIME()), NULL FROM the_fences_position WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = @kind

-- SqlServerPositionTables Append
SET XACT_ABORT ON;
IF @@TRANCOUNT = 0 THROW 50000, 'The fenced transaction has ended.', 1;
DECLARE @position nvarchar(255) = CONCAT(@kind, '.', OBJECT_ID('the_fences_position'), '.', CONVERT(char(64), HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), 2));
EXEC sys.sp_getapplock @position, 'Exclusive', 'Transaction';
UPDATE the_fences_position WITH (REPEATABLEREAD, ROWLOCK) SET number = number + @step WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = @kind;
IF @@ROWCOUNT = 0 INSERT INTO the_fences_position (id, kind, scope, number) VALUES (HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), @kind, @scope, @first);
INSERT INTO the_fences_log (id, number, content) SELECT id, number, @content FROM the_fences_position WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = @kind;
SELECT number, DATEDIFF_BIG(second, '19700101', SYSUTCDATETIME()), NULL FROM the_fences_position WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = @kind

-- SqlServerPositionTables Create
BEGIN TRY IF OBJECT_ID('the_fences_position', 'U') IS NULL CREATE TABLE the_fences_position (
    id binary(32), kind nvarchar(16), scope varchar(2048) COLLATE Latin1_General_BIN2 NOT NULL,
    number bigint NOT NULL, PRIMARY KEY (id, kind)
) END TRY BEGIN CATCH IF ERROR_NUMBER() <> 2714 THROW; END CATCH;
BEGIN TRY IF OBJECT_ID('the_fences_log', 'U') IS NULL CREATE TABLE the_fences_log (
    id binary(32), number bigint, content varbinary(max) NOT NULL, PRIMARY KEY (id, number)
) END TRY BEGIN CATCH IF ERROR_NUMBER() <> 2714 THROW; END CATCH

-- SqlServerPositionTables CurrentUser
SELECT QUOTENAME(USER_NAME())

-- SqlServerPositionTables Grant
GRANT SELECT, INSERT, UPDATE ON the_fences_position TO the_user; GRANT SELECT, INSERT, DELETE ON the_fences_log TO the_user

-- SqlServerPositionTables LockClaim
DECLARE @position0 nvarchar(255) = CONCAT('tick', '.', OBJECT_ID('the_fences_position'), '.', CONVERT(char(64), HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), 2));
EXEC sys.sp_getapplock @position0, 'Exclusive', 'Transaction';
UPDATE the_fences_position WITH (REPEATABLEREAD, ROWLOCK) SET number = number + 0 WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = 'tick';
IF @@ROWCOUNT = 0 INSERT INTO the_fences_position (id, kind, scope, number) VALUES (HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), 'tick', @scope, @first);
SELECT number, DATEDIFF_BIG(second, '19700101', SYSUTCDATETIME()), NULL, kind FROM the_fences_position WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = 'tick';
DECLARE @position1 nvarchar(255) = CONCAT('transaction', '.', OBJECT_ID('the_fences_position'), '.', CONVERT(char(64), HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), 2));
EXEC sys.sp_getapplock @position1, 'Exclusive', 'Transaction';
UPDATE the_fences_position WITH (REPEATABLEREAD, ROWLOCK) SET number = number + 0 WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = 'transaction';
IF @@ROWCOUNT = 0 INSERT INTO the_fences_position (id, kind, scope, number) VALUES (HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), 'transaction', @scope, 0);
SELECT number, DATEDIFF_BIG(second, '19700101', SYSUTCDATETIME()), NULL, kind FROM the_fences_position WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = 'transaction';
DECLARE @position2 nvarchar(255) = CONCAT('ledger', '.', OBJECT_ID('the_fences_position'), '.', CONVERT(char(64), HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), 2));
EXEC sys.sp_getapplock @position2, 'Exclusive', 'Transaction';
UPDATE the_fences_position WITH (REPEATABLEREAD, ROWLOCK) SET number = number + 0 WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = 'ledger';
IF @@ROWCOUNT = 0 INSERT INTO the_fences_position (id, kind, scope, number) VALUES (HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), 'ledger', @scope, 0);
SELECT number, DATEDIFF_BIG(second, '19700101', SYSUTCDATETIME()), NULL, kind FROM the_fences_position WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = 'ledger'

-- SqlServerPositionTables LogName
the_fences_log

-- SqlServerPositionTables PositionName
the_fences_position

-- SqlServerPositionTables Put
UPDATE the_fences_position WITH (REPEATABLEREAD, ROWLOCK) SET number = @next0 WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = @kind0;
IF @@ROWCOUNT = 0 INSERT INTO the_fences_position (id, kind, scope, number) VALUES (HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), @kind0, @scope, @next0);
UPDATE the_fences_position WITH (REPEATABLEREAD, ROWLOCK) SET number = @next1 WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = @kind1;
IF @@ROWCOUNT = 0 INSERT INTO the_fences_position (id, kind, scope, number) VALUES (HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))), @kind1, @scope, @next1)

-- SqlServerPositionTables ReadAll
SELECT kind, number FROM the_fences_position WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048)))

-- SqlServerPositionTables ReadAllAsWriter
SELECT kind, number FROM the_fences_position WITH (READCOMMITTED) WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048)))

-- SqlServerPositionTables ReadEnds
SELECT coalesce((SELECT min(number) FROM the_fences_log WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048)))), 0), coalesce((SELECT max(number) FROM the_fences_log WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048)))), 0)

-- SqlServerPositionTables ReadEntries
SELECT TOP (@count) number, content FROM the_fences_log WITH (READCOMMITTED) WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND number > @after ORDER BY number

-- SqlServerPositionTables ReadLatest
SELECT kind, number FROM the_fences_position WITH (READCOMMITTED) WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind IN ('tick', 'transaction')

-- SqlServerPositionTables Replace
UPDATE the_fences_position SET number = @next WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = @kind AND number = @seen

-- SqlServerPositionTables ReplaceAfterWork
UPDATE the_fences_position SET number = @next WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND kind = @kind AND number = @seen

-- SqlServerPositionTables Trim
DELETE FROM the_fences_log WHERE id = HASHBYTES('SHA2_256', CAST(@scope AS varchar(2048))) AND number BETWEEN @first AND @last

-- SqlServerRecordTable (literal)
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SELECT delayed_durability_desc FROM sys.databases WHERE name = DB_NAME()

-- SqlServerRecordTable Create
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
BEGIN TRY IF OBJECT_ID('dbo.the_name', 'U') IS NULL CREATE TABLE dbo.the_name (
    id varchar(64) PRIMARY KEY, name nvarchar(max) NOT NULL,
    version varchar(32) NOT NULL, content varbinary(max) NOT NULL
) END TRY BEGIN CATCH IF ERROR_NUMBER() <> 2714 THROW; END CATCH

-- SqlServerRecordTable Encode
the_text

-- SqlServerRecordTable Grant
GRANT SELECT, INSERT, UPDATE ON dbo.the_name TO the_user

-- SqlServerRecordTable Insert
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
INSERT INTO dbo.the_name (id, name, version, content) SELECT @id, @name, @version, @content
WHERE NOT EXISTS (SELECT 1 FROM dbo.the_name WITH (UPDLOCK, HOLDLOCK) WHERE id = CAST(@id AS varchar(64)));
SELECT @@ROWCOUNT

-- SqlServerRecordTable List
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SELECT name FROM dbo.the_name WHERE name LIKE @pattern

-- SqlServerRecordTable Name
dbo.the_name

-- SqlServerRecordTable Read
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SELECT version, content FROM dbo.the_name WHERE id = CAST(@id AS varchar(64))

-- SqlServerRecordTable Update
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
UPDATE dbo.the_name WITH (UPDLOCK) SET version = @version, content = @content WHERE id = CAST(@id AS varchar(64)) AND version = @expected;
SELECT @@ROWCOUNT

-- SqlServerServerStatements ReadTime
SELECT DATEDIFF_BIG(millisecond, '19700101', SYSUTCDATETIME())

-- SqlServerServerStatements ReadTimeAndIdentity
SELECT DATEDIFF_BIG(millisecond, '19700101', SYSUTCDATETIME())
