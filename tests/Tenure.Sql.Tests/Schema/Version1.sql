-- PostgreSql
DO $tenure$ BEGIN
IF (SELECT bool_and(nspname <> 'public') FROM pg_class
    JOIN pg_namespace ON pg_namespace.oid = relnamespace WHERE relname = E'tenure_election') THEN
    RAISE 'The table % exists outside public: name the schema of your elections with ElectionSchema or --election-schema.',
        E'tenure_election';
END IF;
END $tenure$;
DO $tenure$ BEGIN
IF current_schema() IS DISTINCT FROM 'public'
    AND EXISTS (SELECT FROM pg_settings WHERE name = 'search_path' AND source IN ('client', 'session'))
    AND NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = 'public' AND tablename = E'tenure_election') THEN
    RAISE 'The search path is %, not public: name the schema of your elections with ElectionSchema or --election-schema.',
        current_setting('search_path');
END IF;
END $tenure$;
DO $tenure$ BEGIN
CREATE TABLE IF NOT EXISTS "public"."tenure_election" (
    election text PRIMARY KEY,
    token bigint NOT NULL,
    holder text,
    lease_id uuid,
    expires timestamptz NOT NULL
);
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'"public"."tenure_election"' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'"public"."tenure_election"', 'SELECT, INSERT, UPDATE, DELETE'));
END $tenure$;
DO $tenure$ BEGIN
CREATE TABLE IF NOT EXISTS "public"."tenure_election_record" (
    election text,
    key text,
    version bigint NOT NULL,
    content bytea NOT NULL,
    PRIMARY KEY (election, key)
);
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'"public"."tenure_election_record"' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'"public"."tenure_election_record"', 'SELECT, INSERT, UPDATE, DELETE'));
END $tenure$;
DO $$ BEGIN IF has_table_privilege(to_regclass('tenure_fence'), 'INSERT') IS NOT TRUE
    OR (current_schema <> current_user AND EXISTS (SELECT FROM pg_settings WHERE name = 'search_path' AND source IN ('client', 'session')))
THEN CREATE TABLE IF NOT EXISTS tenure_fence (scope text PRIMARY KEY, format integer NOT NULL, number bigint NOT NULL, token text);
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'tenure_fence' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'tenure_fence', 'SELECT, INSERT, UPDATE, DELETE'));
END IF; END $$;
DO $$ BEGIN IF has_table_privilege(to_regclass('tenure_fence_position'), 'INSERT') IS NOT TRUE
    OR (current_schema <> current_user AND EXISTS (SELECT FROM pg_settings WHERE name = 'search_path' AND source IN ('client', 'session')))
THEN CREATE TABLE IF NOT EXISTS tenure_fence_position (scope text, kind text, number bigint NOT NULL, PRIMARY KEY (scope, kind));
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'tenure_fence_position' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'tenure_fence_position', 'SELECT, INSERT, UPDATE, DELETE'));
END IF; END $$;
DO $$ BEGIN IF has_table_privilege(to_regclass('tenure_fence_log'), 'INSERT') IS NOT TRUE
    OR (current_schema <> current_user AND EXISTS (SELECT FROM pg_settings WHERE name = 'search_path' AND source IN ('client', 'session')))
THEN CREATE TABLE IF NOT EXISTS tenure_fence_log (scope text, number bigint, content bytea NOT NULL, PRIMARY KEY (scope, number));
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'tenure_fence_log' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'tenure_fence_log', 'SELECT, INSERT, UPDATE, DELETE'));
END IF; END $$;
INSERT INTO tenure_fence (scope, format, number) VALUES ('report', 1, 0) ON CONFLICT DO NOTHING;
ANALYZE tenure_fence;
INSERT INTO tenure_fence (scope, format, number) VALUES ('billing/', 1, 0) ON CONFLICT DO NOTHING;
ANALYZE tenure_fence;
GRANT SELECT, INSERT, UPDATE ON "public"."tenure_election", "public"."tenure_election_record" TO "app";
GRANT SELECT, INSERT, UPDATE ON tenure_fence TO "app";
GRANT SELECT, INSERT, UPDATE ON tenure_fence_position TO "app"; GRANT SELECT, INSERT, DELETE ON tenure_fence_log TO "app";

-- MySql
CREATE TABLE IF NOT EXISTS tenure_record (
    id varchar(64) PRIMARY KEY, name text NOT NULL, version varchar(32) NOT NULL, content mediumblob NOT NULL
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
CREATE TABLE IF NOT EXISTS tenure_fence (
    scope varchar(2048) PRIMARY KEY, format int NOT NULL, number bigint NOT NULL, token text
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET ascii COLLATE ascii_bin;
CREATE TABLE IF NOT EXISTS tenure_fence_log (
    scope varchar(2048), number bigint, content mediumblob NOT NULL, PRIMARY KEY (scope, number)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET ascii COLLATE ascii_bin;
CREATE TABLE IF NOT EXISTS tenure_fence_position (
    scope varchar(2048), kind varchar(16), number bigint NOT NULL, PRIMARY KEY (scope, kind)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET ascii COLLATE ascii_bin;
INSERT IGNORE INTO tenure_fence (scope, format, number) VALUES ('report', 1, 0);
COMMIT AND NO CHAIN NO RELEASE;
INSERT IGNORE INTO tenure_fence (scope, format, number) VALUES ('billing/', 1, 0);
COMMIT AND NO CHAIN NO RELEASE;
GRANT SELECT, INSERT, UPDATE ON tenure_record TO `app`;
GRANT SELECT, INSERT, UPDATE ON tenure_fence TO `app`;
GRANT SELECT, INSERT, UPDATE ON tenure_fence_position TO `app`; GRANT SELECT, INSERT, DELETE ON tenure_fence_log TO `app`;

-- Sqlite
CREATE TABLE IF NOT EXISTS tenure_record (
    id TEXT PRIMARY KEY, name TEXT NOT NULL, version TEXT NOT NULL, content BLOB NOT NULL
);
CREATE TABLE IF NOT EXISTS tenure_fence (scope TEXT PRIMARY KEY, format INTEGER NOT NULL, number INTEGER NOT NULL, token TEXT);
CREATE TABLE IF NOT EXISTS tenure_fence_position (scope TEXT, kind TEXT, number INTEGER NOT NULL, PRIMARY KEY (scope, kind));
CREATE TABLE IF NOT EXISTS tenure_fence_log (scope TEXT, number INTEGER, content BLOB NOT NULL, PRIMARY KEY (scope, number));
INSERT OR IGNORE INTO tenure_fence (scope, format, number) VALUES ('report', 1, 0);
INSERT OR IGNORE INTO tenure_fence (scope, format, number) VALUES ('billing/', 1, 0);

-- SqlServer
SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
BEGIN TRY IF OBJECT_ID('dbo.tenure_record', 'U') IS NULL CREATE TABLE dbo.tenure_record (
    id varchar(64) PRIMARY KEY, name nvarchar(max) NOT NULL,
    version varchar(32) NOT NULL, content varbinary(max) NOT NULL
) END TRY BEGIN CATCH IF ERROR_NUMBER() <> 2714 THROW; END CATCH;
BEGIN TRY IF OBJECT_ID('dbo.tenure_fence', 'U') IS NULL CREATE TABLE dbo.tenure_fence (
    id binary(32) PRIMARY KEY, scope varchar(2048) COLLATE Latin1_General_BIN2 NOT NULL,
    format int NOT NULL, number bigint NOT NULL, token varchar(max) COLLATE Latin1_General_BIN2 NULL
) END TRY BEGIN CATCH IF ERROR_NUMBER() <> 2714 THROW; END CATCH;
BEGIN TRY IF OBJECT_ID('dbo.tenure_fence_position', 'U') IS NULL CREATE TABLE dbo.tenure_fence_position (
    id binary(32), kind nvarchar(16), scope varchar(2048) COLLATE Latin1_General_BIN2 NOT NULL,
    number bigint NOT NULL, PRIMARY KEY (id, kind)
) END TRY BEGIN CATCH IF ERROR_NUMBER() <> 2714 THROW; END CATCH;
BEGIN TRY IF OBJECT_ID('dbo.tenure_fence_log', 'U') IS NULL CREATE TABLE dbo.tenure_fence_log (
    id binary(32), number bigint, content varbinary(max) NOT NULL, PRIMARY KEY (id, number)
) END TRY BEGIN CATCH IF ERROR_NUMBER() <> 2714 THROW; END CATCH;
INSERT INTO dbo.tenure_fence (id, scope, format, number)
SELECT HASHBYTES('SHA2_256', CAST('report' AS varchar(2048))), 'report', 1, 0
WHERE NOT EXISTS (SELECT 1 FROM dbo.tenure_fence WITH (UPDLOCK, HOLDLOCK) WHERE id = HASHBYTES('SHA2_256', CAST('report' AS varchar(2048))));
INSERT INTO dbo.tenure_fence (id, scope, format, number)
SELECT HASHBYTES('SHA2_256', CAST('billing/' AS varchar(2048))), 'billing/', 1, 0
WHERE NOT EXISTS (SELECT 1 FROM dbo.tenure_fence WITH (UPDLOCK, HOLDLOCK) WHERE id = HASHBYTES('SHA2_256', CAST('billing/' AS varchar(2048))));
GRANT SELECT, INSERT, UPDATE ON dbo.tenure_record TO [app];
GRANT SELECT, INSERT, UPDATE ON dbo.tenure_fence TO [app];
GRANT SELECT, INSERT, UPDATE ON dbo.tenure_fence_position TO [app]; GRANT SELECT, INSERT, DELETE ON dbo.tenure_fence_log TO [app];
