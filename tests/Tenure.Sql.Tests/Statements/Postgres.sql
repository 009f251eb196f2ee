-- ElectionTable Channel
tenure_402d2e12a15e98dc0c471dae32b3ad0f

-- ElectionTable Create
CREATE TABLE IF NOT EXISTS "the_schema"."the_table" (
    election text PRIMARY KEY,
    token bigint NOT NULL,
    holder text,
    lease_id uuid,
    expires timestamptz NOT NULL
)

-- ElectionTable CreateInOneLine
CREATE TABLE IF NOT EXISTS "the_schema"."the_table" ( election text PRIMARY KEY, token bigint NOT NULL, holder text, lease_id uuid, expires timestamptz NOT NULL )

-- ElectionTable Fences
the_fences

-- ElectionTable Free
WITH terms AS MATERIALIZED (
    SELECT set_config('lock_timeout', '4000', true),
        set_config('synchronous_commit',
            CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on'
            ELSE current_setting('synchronous_commit') END, true)
), request AS (
    SELECT request.* FROM terms, unnest($1, $2::uuid[], $3) WITH ORDINALITY AS request (election, lease_id, argument, position)
), locked AS MATERIALIZED (
    SELECT request.* FROM request JOIN "the_schema"."the_table" AS held USING (election, lease_id)
    WHERE held.expires > clock_timestamp() FOR NO KEY UPDATE OF held SKIP LOCKED
), changed AS (
    UPDATE "the_schema"."the_table" AS held SET expires = clock_timestamp() FROM locked
    WHERE held.election = locked.election AND held.lease_id = locked.lease_id AND held.expires > clock_timestamp()
    RETURNING held.election, held.lease_id, pg_notify(locked.argument, 'free')::text
)
SELECT request.position, changed.election IS NOT NULL
FROM request LEFT JOIN changed USING (election, lease_id) LEFT JOIN "the_schema"."the_table" AS held USING (election, lease_id)
WHERE changed.election IS NOT NULL OR held.expires > clock_timestamp()

-- ElectionTable Name
the_table

-- ElectionTable QuotedName
"the_schema"."the_table"

-- ElectionTable Renew
WITH terms AS MATERIALIZED (
    SELECT set_config('lock_timeout', '4000', true),
        set_config('synchronous_commit',
            CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on'
            ELSE current_setting('synchronous_commit') END, true)
), request AS (
    SELECT request.* FROM terms, unnest($1, $2::uuid[], $3) WITH ORDINALITY AS request (election, lease_id, argument, position)
), locked AS MATERIALIZED (
    SELECT request.* FROM request JOIN "the_schema"."the_table" AS held USING (election, lease_id)
    WHERE held.expires > clock_timestamp() FOR NO KEY UPDATE OF held SKIP LOCKED
), changed AS (
    UPDATE "the_schema"."the_table" AS held SET expires = clock_timestamp() + locked.argument::interval FROM locked
    WHERE held.election = locked.election AND held.lease_id = locked.lease_id AND held.expires > clock_timestamp()
    RETURNING held.election, held.lease_id, NULL::text
)
SELECT request.position, changed.election IS NOT NULL
FROM request LEFT JOIN changed USING (election, lease_id) LEFT JOIN "the_schema"."the_table" AS held USING (election, lease_id)
WHERE changed.election IS NOT NULL OR held.expires > clock_timestamp()

-- ElectionTable Schema
the_schema

-- ElectionTable Select
SELECT request.position, token, holder, lease_id,
    extract(epoch FROM greatest(least(expires, clock.time + interval '1 hour'), clock.time) - clock.time)::float8
FROM unnest($1) WITH ORDINALITY AS request (election, position) JOIN "the_schema"."the_table" USING (election), (SELECT clock_timestamp() AS time) AS clock

-- ElectionTable Subject
election

-- ElectionTable Take
WITH terms AS MATERIALIZED (
    SELECT set_config('lock_timeout', '4000', true),
        set_config('synchronous_commit',
            CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on'
            ELSE current_setting('synchronous_commit') END, true)
), taken AS (
    INSERT INTO "the_schema"."the_table" AS held (election, token, holder, lease_id, expires)
    SELECT $1, $6::bigint + 1, $2, $3::uuid, clock_timestamp() + $4::interval FROM terms
    ON CONFLICT (election) DO UPDATE SET
        token = CASE WHEN held.lease_id = $3::uuid AND held.expires > clock_timestamp() THEN held.token ELSE greatest(held.token, $6::bigint) + 1 END,
        holder = $2, lease_id = $3::uuid, expires = clock_timestamp() + $4::interval
    WHERE (held.expires <= clock_timestamp() OR held.lease_id = $3::uuid) AND held.token BETWEEN 0 AND 9223372036854775806
    RETURNING token
), ended AS (
    SELECT count(CASE WHEN EXISTS (
    SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
    WHERE session.pid = holder.pid AND actor.rolname = current_user AND (NOT owner.rolsuper OR actor.rolsuper)
        AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE'))) THEN pg_terminate_backend(holder.pid) ELSE (
    SELECT num_nulls(set_config('role', 'none', true), pg_terminate_backend(holder.pid), set_config('role', saved.role, true)) = 0
    FROM (SELECT current_setting('role') AS role OFFSET 0) AS saved) END) FROM taken, the_fences AS fence JOIN pg_locks AS holder ON holder.locktype = 'advisory' AND holder.mode = 'ShareLock' AND holder.granted AND holder.objsubid = 1
    AND holder.database = (SELECT oid FROM pg_database WHERE datname = current_database())
    AND (((holder.classid::bigint << 32) | holder.objid::bigint) # hashtextextended(fence.scope, 0)) >> 24 IN (0, -1)
    AND (holder.pid, fence.tableoid) IN (SELECT pid, relation FROM pg_locks WHERE mode = 'RowShareLock')
    WHERE fence.scope = $7 AND fence.format = 1 AND CASE WHEN fence.token IS NULL THEN fence.number = 0
    ELSE fence.number > 0 AND starts_with(fence.token, fence.scope || '#' || fence.number || '@') AND fence.token NOT LIKE '%@' END AND fence.number < taken.token AND (EXISTS (
    SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
    WHERE session.pid = holder.pid AND actor.rolname = current_user AND (NOT owner.rolsuper OR actor.rolsuper)
        AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE'))) OR EXISTS (
    SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
    WHERE session.pid = holder.pid AND actor.rolname = session_user AND (NOT owner.rolsuper OR actor.rolsuper)
        AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE'))))
), queued AS (
    SELECT count(pg_advisory_xact_lock(hashtextextended(fence.scope,0)#(hashtextextended(fence.token,CAST(fence.tableoid AS int8))>>40))) FROM taken, ended, the_fences AS fence
    WHERE fence.scope = $7 AND fence.format = 1 AND CASE WHEN fence.token IS NULL THEN fence.number = 0
    ELSE fence.number > 0 AND starts_with(fence.token, fence.scope || '#' || fence.number || '@') AND fence.token NOT LIKE '%@' END AND fence.number < taken.token
), locked AS MATERIALIZED (
    SELECT fence.scope FROM taken, queued, the_fences AS fence WHERE fence.scope = $7 FOR NO KEY UPDATE OF fence NOWAIT
), raised AS (
    UPDATE the_fences AS fence SET number = taken.token, token = $7 || '#' || taken.token || '@' || $8 FROM taken, locked
    WHERE fence.scope = locked.scope AND fence.format = 1 AND CASE WHEN fence.token IS NULL THEN fence.number = 0
    ELSE fence.number > 0 AND starts_with(fence.token, fence.scope || '#' || fence.number || '@') AND fence.token NOT LIKE '%@' END
        AND (fence.number < taken.token OR fence.token = $7 || '#' || taken.token || '@' || $8)
    RETURNING 1
)
SELECT token, pg_notify($5, 'held')::text, EXISTS (SELECT FROM raised) FROM taken

-- ElectionTable TakeMany
WITH terms AS MATERIALIZED (
    SELECT set_config('lock_timeout', '4000', true),
        set_config('synchronous_commit',
            CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on'
            ELSE current_setting('synchronous_commit') END, true)
), request AS MATERIALIZED (
    SELECT request.*, (
        SELECT ((expires <= clock_timestamp() OR lease_id = request.lease_id) AND token BETWEEN 0 AND 9223372036854775806) IS TRUE
        FROM "the_schema"."the_table" WHERE election = request.election) AS available
    FROM terms, unnest($1, $2, $3::uuid[], $4::interval[], $5, $6::bigint[])
        WITH ORDINALITY AS request (election, holder, lease_id, duration, channel, above, position)
), taken AS (
    INSERT INTO "the_schema"."the_table" AS held (election, token, holder, lease_id, expires)
    SELECT DISTINCT ON (election) election, above + 1, holder, lease_id, clock_timestamp() + duration FROM request
    WHERE CASE WHEN available THEN (SELECT true FROM "the_schema"."the_table" WHERE election = request.election FOR NO KEY UPDATE SKIP LOCKED)
        ELSE available IS NULL END
    ORDER BY election, position
    ON CONFLICT (election) DO UPDATE SET
        token = CASE WHEN held.lease_id = excluded.lease_id AND held.expires > clock_timestamp() THEN held.token ELSE greatest(held.token + 1, excluded.token) END,
        holder = excluded.holder, lease_id = excluded.lease_id, expires = excluded.expires
    WHERE (held.expires <= clock_timestamp() OR held.lease_id = excluded.lease_id) AND held.token BETWEEN 0 AND 9223372036854775806
    RETURNING election, lease_id, token
)
SELECT position, token, CASE WHEN token IS NOT NULL THEN pg_notify(channel, 'held')::text END
FROM request LEFT JOIN taken USING (election, lease_id) WHERE token IS NOT NULL OR available

-- HostChoice (literal)
SELECT CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE current_setting('transaction_read_only') END

-- NotificationListener (literal)
LISTEN

-- NotificationListener (literal)
UNLISTEN

-- NotificationListener (literal)
UNLISTEN *

-- PostgresElectionTables Create
DO $tenure$ BEGIN
CREATE TABLE IF NOT EXISTS "the_schema"."the_table" (
    election text PRIMARY KEY,
    token bigint NOT NULL,
    holder text,
    lease_id uuid,
    expires timestamptz NOT NULL
);
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'"the_schema"."the_table"' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'"the_schema"."the_table"', 'SELECT, INSERT, UPDATE, DELETE'));
END $tenure$;
DO $tenure$ BEGIN
CREATE TABLE IF NOT EXISTS "the_schema"."the_table_record" (
    election text,
    key text,
    version bigint NOT NULL,
    content bytea NOT NULL,
    PRIMARY KEY (election, key)
);
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'"the_schema"."the_table_record"' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'"the_schema"."the_table_record"', 'SELECT, INSERT, UPDATE, DELETE'));
END $tenure$

-- PostgresElectionTables Grant
GRANT SELECT, INSERT, UPDATE ON "the_schema"."the_table", "the_schema"."the_table_record" TO the_user

-- PostgresFenceTable (literal)
SELECT CAST(coalesce(max(CASE WHEN token=@token AND number=

-- PostgresFenceTable Add
INSERT INTO the_name (scope, format, number) VALUES ('the_scope', 1, 0) ON CONFLICT DO NOTHING;
ANALYZE the_name

-- PostgresFenceTable AddJob
SELECT set_config('lock_timeout', '250', true), set_config('statement_timeout', '0', true), set_config('synchronous_commit',
    CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on' ELSE current_setting('synchronous_commit') END, true);
INSERT INTO the_name (scope, format, number) VALUES (@scope, 1, 0), (@membership, 1, 0) ON CONFLICT (scope) DO NOTHING;
COMMIT

-- PostgresFenceTable AfterMark
;SELECT set_config('synchronous_commit', 'off', true)

-- PostgresFenceTable CannotRaise
SELECT current_setting('transaction_read_only') = 'on' OR NULLIF(to_regclass('the_name') IS NULL, true)
    OR EXISTS (SELECT FROM pg_subscription_rel WHERE srrelid = to_regclass('the_name'))

-- PostgresFenceTable CommitAfterEffect
COMMIT

-- PostgresFenceTable CommitIfIntact
SAVEPOINT tenure;COMMIT

-- PostgresFenceTable Condition
EXISTS(SELECT set_config('tenure.checked',concat(quote_ident(current_schema),'.the_name ',E'the_scope#7\x40the\x2520holder'),true)FROM(SELECT num_nulls(set_config('tenure.token',E'the_scope#7\x40the\x2520holder',true),pg_advisory_xact_lock_shared(hashtextextended(E'the_scope',0)#(hashtextextended(E'the_scope#7\x40the\x2520holder',CAST(CAST('the_name' AS regclass) AS int8))>>40)))FROM the_name WHERE scope=E'the_scope' AND token=E'the_scope#7\x40the\x2520holder' AND number=7 AND format=1 FOR SHARE)AS locked OFFSET 0)

-- PostgresFenceTable ConfirmDurable
SELECT set_config('lock_timeout', '250', true), set_config('statement_timeout', '0', true), set_config('synchronous_commit',
    CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on' ELSE current_setting('synchronous_commit') END, true) FROM the_name WHERE scope = @scope AND current_setting('synchronous_standby_names') <> '' FOR SHARE

-- PostgresFenceTable Create
DO $$ BEGIN IF has_table_privilege(to_regclass('the_name'), 'INSERT') IS NOT TRUE
    OR (current_schema <> current_user AND EXISTS (SELECT FROM pg_settings WHERE name = 'search_path' AND source IN ('client', 'session')))
THEN CREATE TABLE IF NOT EXISTS the_name (scope text PRIMARY KEY, format integer NOT NULL, number bigint NOT NULL, token text);
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'the_name' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'the_name', 'SELECT, INSERT, UPDATE, DELETE'));
END IF; END $$

-- PostgresFenceTable End
SELECT CASE WHEN EXISTS (
    SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
    WHERE session.pid = holder.pid AND actor.rolname = current_user AND (NOT owner.rolsuper OR actor.rolsuper)
        AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE'))) THEN pg_terminate_backend(holder.pid) ELSE (
    SELECT num_nulls(set_config('role', 'none', true), pg_terminate_backend(holder.pid), set_config('role', saved.role, true)) = 0
    FROM (SELECT current_setting('role') AS role OFFSET 0) AS saved) END FROM (SELECT 53 AS pid) AS holder
WHERE holder.pid IN (SELECT holder.pid FROM the_name AS fence JOIN pg_locks AS holder ON holder.locktype = 'advisory' AND holder.mode = 'ShareLock' AND holder.granted AND holder.objsubid = 1
    AND holder.database = (SELECT oid FROM pg_database WHERE datname = current_database())
    AND (((holder.classid::bigint << 32) | holder.objid::bigint) # hashtextextended(fence.scope, 0)) >> 24 IN (0, -1)
    AND (holder.pid, fence.tableoid) IN (SELECT pid, relation FROM pg_locks WHERE mode = 'RowShareLock')
WHERE fence.scope = @scope AND fence.number < @number AND holder.pid IS NOT NULL
GROUP BY holder.pid HAVING bool_and(((holder.classid::bigint << 32) | holder.objid::bigint) <> (hashtextextended(scope,0)#(hashtextextended(@token,CAST(fence.tableoid AS int8))>>40)))) OR holder.pid IN (SELECT holder.pid FROM the_name AS fence JOIN pg_locks AS holder
    ON holder.locktype = 'advisory' AND holder.objsubid = 2 AND holder.classid = hashtext(fence.tableoid || '.' || fence.scope)::oid
    AND holder.database = (SELECT oid FROM pg_database WHERE datname = current_database())
WHERE fence.scope = @scope AND fence.number <= @number AND holder.pid <> pg_backend_pid() AND (EXISTS (
    SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
    WHERE session.pid = holder.pid AND actor.rolname = current_user AND (NOT owner.rolsuper OR actor.rolsuper)
        AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE'))) OR EXISTS (
    SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
    WHERE session.pid = holder.pid AND actor.rolname = session_user AND (NOT owner.rolsuper OR actor.rolsuper)
        AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE'))))
GROUP BY holder.pid HAVING bool_and(holder.objid <> (@number % 2147483647)::integer::oid))

-- PostgresFenceTable EndLost
SELECT set_config('role', 'none', true);
SELECT pg_terminate_backend(holder.pid) FROM pg_locks AS holder
WHERE holder.locktype = 'advisory' AND holder.objsubid = 1 AND (((holder.classid::bigint << 32) | holder.objid::bigint) # hashtextextended(@scope, 0)) >> 24 IN (0, -1) AND holder.pid IN (
    SELECT pid FROM pg_stat_activity
    WHERE backend_xid::text = (@lost % 4294967296)::text AND wait_event IS DISTINCT FROM 'SyncRep')

-- PostgresFenceTable Grant
GRANT SELECT, INSERT, UPDATE ON the_name TO the_user

-- PostgresFenceTable Holders
SELECT holder.pid FROM the_name AS fence JOIN pg_locks AS holder ON holder.locktype = 'advisory' AND holder.mode = 'ShareLock' AND holder.granted AND holder.objsubid = 1
    AND holder.database = (SELECT oid FROM pg_database WHERE datname = current_database())
    AND (((holder.classid::bigint << 32) | holder.objid::bigint) # hashtextextended(fence.scope, 0)) >> 24 IN (0, -1)
    AND (holder.pid, fence.tableoid) IN (SELECT pid, relation FROM pg_locks WHERE mode = 'RowShareLock')
WHERE fence.scope = @scope AND fence.number < @number AND holder.pid IS NOT NULL
GROUP BY holder.pid HAVING bool_and(((holder.classid::bigint << 32) | holder.objid::bigint) <> (hashtextextended(scope,0)#(hashtextextended(@token,CAST(fence.tableoid AS int8))>>40)))

-- PostgresFenceTable IdleStragglers
SELECT holder.pid FROM the_name AS fence JOIN pg_locks AS holder
    ON holder.locktype = 'advisory' AND holder.objsubid = 2 AND holder.classid = hashtext(fence.tableoid || '.' || fence.scope)::oid
    AND holder.database = (SELECT oid FROM pg_database WHERE datname = current_database())
WHERE fence.scope = @scope AND fence.number <= @number AND holder.pid <> pg_backend_pid() AND (EXISTS (
    SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
    WHERE session.pid = holder.pid AND actor.rolname = current_user AND (NOT owner.rolsuper OR actor.rolsuper)
        AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE'))) OR EXISTS (
    SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
    WHERE session.pid = holder.pid AND actor.rolname = session_user AND (NOT owner.rolsuper OR actor.rolsuper)
        AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE'))))
GROUP BY holder.pid HAVING bool_and(holder.objid <> (@number % 2147483647)::integer::oid)

-- PostgresFenceTable LimitIdleTime
SELECT set_config('lock_timeout', '250', true), set_config('statement_timeout', '0', true), set_config('synchronous_commit',
    CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on' ELSE current_setting('synchronous_commit') END, true), set_config('idle_in_transaction_session_timeout', '53s', true)

-- PostgresFenceTable ListKeys
SELECT scope, number FROM the_name

-- PostgresFenceTable ListTokens
SELECT token FROM the_name WHERE token IS NOT NULL

-- PostgresFenceTable Lock
SELECT format,number,token,num_nulls(set_config('tenure.token',@token,true),pg_advisory_xact_lock_shared(hashtextextended(scope,0)#(hashtextextended(@token,CAST(tableoid AS int8))>>40)),set_config('tenure.checked',concat(quote_ident(current_schema),'.the_name ',CASE token WHEN @token THEN token END),true)),txid_current()FROM the_name WHERE scope=@scope FOR SHARE

-- PostgresFenceTable LockForTick
SELECT format,number,token,num_nulls(set_config('tenure.token',@token,true),pg_advisory_xact_lock_shared(hashtextextended(scope,0)#(hashtextextended(@token,CAST(tableoid AS int8))>>40)),set_config('tenure.checked',concat(quote_ident(current_schema),'.the_name ',CASE token WHEN @token THEN token END),true)),txid_current()FROM the_name WHERE scope=@scope FOR SHARE

-- PostgresFenceTable LockOrFail
SELECT CAST(coalesce(max(CASE WHEN token=E'the_scope#7\x40the\x2520holder' AND number=7 AND format=1 THEN '1' END),'The fence does not have the token of this write') AS integer)FROM(SELECT format,number,token,num_nulls(set_config('tenure.token',E'the_scope#7\x40the\x2520holder',true),pg_advisory_xact_lock_shared(hashtextextended(scope,0)#(hashtextextended(E'the_scope#7\x40the\x2520holder',CAST(tableoid AS int8))>>40)),set_config('tenure.checked',concat(quote_ident(current_schema),'.the_name ',CASE token WHEN E'the_scope#7\x40the\x2520holder' THEN token END),true)),txid_current()FROM the_name WHERE scope=E'the_scope' FOR SHARE)AS fence

-- PostgresFenceTable LockOwned
SELECT format,number,token,num_nulls(set_config('tenure.token',@token,true),pg_advisory_xact_lock_shared(hashtextextended(scope,0)#(hashtextextended(@token,CAST(tableoid AS int8))>>40)),set_config('tenure.checked',concat(quote_ident(current_schema),'.the_name ',CASE token WHEN @token THEN token END),true)),txid_current()FROM the_name WHERE scope=@scope FOR SHARE

-- PostgresFenceTable MarkSession
SELECT format, number, token, num_nulls(CASE WHEN number <= @number THEN pg_advisory_lock_shared(hashtext(fence.tableoid || '.' || fence.scope), (@number % 2147483647)::integer) END)
FROM the_name AS fence WHERE scope = @scope FOR SHARE

-- PostgresFenceTable MarkedSessions
SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2 AND pid IS NOT NULL
    AND classid = (SELECT hashtext(fence.tableoid || '.' || fence.scope)::oid FROM the_name AS fence WHERE fence.scope = @scope)

-- PostgresFenceTable Name
the_name

-- PostgresFenceTable Provision
DO $$ BEGIN IF has_table_privilege(to_regclass('the_name'), 'INSERT') IS NOT TRUE
    OR (current_schema <> current_user AND EXISTS (SELECT FROM pg_settings WHERE name = 'search_path' AND source IN ('client', 'session')))
THEN CREATE TABLE IF NOT EXISTS the_name (scope text PRIMARY KEY, format integer NOT NULL, number bigint NOT NULL, token text);
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'the_name' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'the_name', 'SELECT, INSERT, UPDATE, DELETE'));
END IF; END $$;
INSERT INTO the_name (scope, format, number) VALUES ('the_scope', 1, 0) ON CONFLICT DO NOTHING;
ANALYZE the_name

-- PostgresFenceTable Raise
SELECT set_config('lock_timeout', '250', true), set_config('statement_timeout', '0', true), set_config('synchronous_commit',
    CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on' ELSE current_setting('synchronous_commit') END, true);
SELECT pg_advisory_xact_lock(hashtextextended(scope,0)#(hashtextextended(token,CAST(tableoid AS int8))>>40)) FROM the_name WHERE scope = @scope AND number < @number;
UPDATE the_name SET number = @number, token = @token WHERE scope = @scope AND number < @number;
COMMIT

-- PostgresFenceTable Read
SELECT format, number, token FROM the_name WHERE scope = @scope

-- PostgresFenceTable ReadJob
SELECT format, number, token, (SELECT number FROM the_name WHERE scope = @membership)
FROM the_name WHERE scope = @scope

-- PostgresFenceTable RightToEnd
the role pg_signal_backend

-- PostgresFenceTable Stragglers
SELECT holder.pid FROM the_name AS fence JOIN pg_locks AS holder
    ON holder.locktype = 'advisory' AND holder.objsubid = 2 AND holder.classid = hashtext(fence.tableoid || '.' || fence.scope)::oid
    AND holder.database = (SELECT oid FROM pg_database WHERE datname = current_database())
WHERE fence.scope = @scope AND fence.number <= @number AND holder.pid <> pg_backend_pid() AND (EXISTS (
    SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
    WHERE session.pid = holder.pid AND actor.rolname = current_user AND (NOT owner.rolsuper OR actor.rolsuper)
        AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE'))) OR EXISTS (
    SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
    WHERE session.pid = holder.pid AND actor.rolname = session_user AND (NOT owner.rolsuper OR actor.rolsuper)
        AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE'))))
GROUP BY holder.pid HAVING bool_and(holder.objid <> (@number % 2147483647)::integer::oid)

-- PostgresFenceTable UnmarkSession
SELECT pg_advisory_unlock_shared(hashtext(fence.tableoid || '.' || fence.scope), (@number % 2147483647)::integer) FROM the_name AS fence WHERE scope = @scope

-- PostgresGuards BeginBypass
SET LOCAL tenure.bypass = on;

-- PostgresGuards Create
DO $migration$ DECLARE fences text := coalesce((SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = to_regclass('the_name')), quote_ident(current_schema())) || '.the_name';
BEGIN EXECUTE replace(replace($statements$
DROP TRIGGER IF EXISTS tenure_fence ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_foreign_key ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_new_row ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_old_row ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_truncate ON the_table;
CREATE OR REPLACE FUNCTION <tenure fences>_check() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $guard$
DECLARE
    shown text := coalesce(current_setting('tenure.token', true), '');
    notes text := 'tenure.foreign_key_' || TG_RELID || '_' || TG_OP || '_';
    note text := current_setting(notes || pg_trigger_depth(), true);
    stack text;
    is_action boolean;
BEGIN
    IF TG_WHEN = 'BEFORE' THEN
        GET DIAGNOSTICS stack = PG_CONTEXT;
        is_action := split_part(stack, chr(10), 2) ~ ' WHERE [$][0-9][^ ]* OPERATOR[(]';
        PERFORM set_config('tenure.foreign_key', 'on', true), set_config(
            notes || (pg_trigger_depth() - is_action::integer), concat(is_action, TG_NARGS, current_setting('tenure.checked', true)), true);
        RETURN NULL;
    ELSIF note = concat(true, 1, current_setting('tenure.checked', true)) THEN
        RETURN NULL;
    ELSIF note = concat(true, 0, current_setting('tenure.checked', true)) THEN
        PERFORM set_config(notes || pg_trigger_depth(), '', true);
        RETURN NULL;
    END IF;
    PERFORM pg_advisory_xact_lock_shared(hashtextextended(scope,0)#(hashtextextended(shown,CAST(tableoid AS int8))>>40)) FROM <tenure fences>
    WHERE scope = split_part(shown, '#', 1) AND token = shown AND (shown ^@ ANY (TG_ARGV[1:]) OR EXISTS (SELECT FROM <tenure fences> AS membership WHERE membership.scope = ANY (ARRAY(
    SELECT writer || split_part(shown, '#', 1) FROM unnest(TG_ARGV[1:]) AS writer WHERE writer LIKE '%#'))))
        AND format = 1 AND starts_with(token, scope || '#' || number || '@') FOR SHARE;
    IF FOUND OR current_setting('tenure.bypass', true) = 'on' THEN RETURN NULL; END IF;
    IF EXISTS (SELECT FROM pg_stat_subscription WHERE pid = pg_backend_pid()) THEN RETURN NULL; END IF;
    RAISE insufficient_privilege USING
        MESSAGE = format(
            '%I accepts only changes with the present token of %s, and this transaction showed %s. %s',
            TG_TABLE_NAME, TG_ARGV[0], coalesce(quote_literal(nullif(shown, '')), 'no token'),
            CASE WHEN shown = '' OR shown ^@ ANY (TG_ARGV[1:]) THEN 'Write in its work, with FenceDbContext or SqlFence.'
                ELSE 'The guard does not list that writer: declare it, and migrate.' END),
        DETAIL = coalesce(
            (SELECT CASE number WHEN 0 THEN 'Nobody has raised the fence yet.' ELSE 'The fence was raised to the number ' || number || '.' END
                FROM <tenure fences> WHERE scope = split_part(shown, '#', 1)),
            CASE shown WHEN '' THEN 'The transaction is not fenced.' ELSE 'The token has no fence.' END),
        HINT = 'A script shows its token with SET LOCAL tenure.token. An operator writes after SET LOCAL tenure.bypass = on.';
END $guard$;
CREATE TRIGGER tenure_fence AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON the_table
    FOR EACH STATEMENT WHEN ((starts_with(current_setting('tenure.checked', true), '<quoted tenure fences> the_election#') OR starts_with(current_setting('tenure.checked', true), '<quoted tenure fences> the_group%2F') OR starts_with(current_setting('tenure.checked', true), '<quoted tenure fences> the_tenants%2F')) IS NOT TRUE)
    EXECUTE FUNCTION <tenure fences>_check('the election ''the_election'' or a partition of ''the_group'' or a partition of ''the_tenants''', 'the_election#', 'the_group%2F', 'the_tenants%2F');
ALTER TABLE the_table ENABLE ALWAYS TRIGGER tenure_fence;
CREATE TRIGGER tenure_fence_foreign_key BEFORE UPDATE OR DELETE ON the_table
    FOR EACH STATEMENT WHEN (pg_trigger_depth() > 0 OR current_setting('tenure.foreign_key', true) = 'on')
    EXECUTE FUNCTION <tenure fences>_check('lasting note');
ALTER TABLE the_table ENABLE ALWAYS TRIGGER tenure_fence_foreign_key;
CREATE OR REPLACE FUNCTION <tenure fences>_shown_partition(prefix text) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $shown$
DECLARE
    scope text := split_part(current_setting('tenure.token', true), '#', 1);
BEGIN
    RETURN CASE WHEN starts_with(scope, prefix) THEN (
        SELECT convert_from(string_agg(
            CASE WHEN starts_with(part[1], '%') THEN decode(substr(part[1], 2), 'hex') ELSE convert_to(part[1], 'UTF8') END,
            '' ORDER BY place), 'UTF8')
        FROM regexp_matches(substr(scope, length(prefix) + 1), '%..|[^%]+', 'g') WITH ORDINALITY AS parts (part, place)) END;
END $shown$;
GRANT EXECUTE ON FUNCTION <tenure fences>_shown_partition(text) TO PUBLIC;
CREATE OR REPLACE FUNCTION <tenure fences>_row_guard() RETURNS trigger LANGUAGE plpgsql AS $guard$
BEGIN
    IF current_setting('tenure.bypass', true) = 'on' THEN RETURN NULL; END IF;
    RAISE insufficient_privilege USING MESSAGE = format(
        '%I accepts only changes of the rows of the partition whose token was shown, and this transaction showed ''%s''. %s',
        TG_TABLE_NAME, current_setting('tenure.token', true), 'Check the value of the partition column.');
END $guard$;
CREATE TRIGGER tenure_fence_new_row AFTER INSERT OR UPDATE ON the_table FOR EACH ROW
    WHEN (<tenure fences>_shown_partition('the_tenants%2F') <> coalesce(CAST(new.the_column AS text), '') COLLATE "C") EXECUTE FUNCTION <tenure fences>_row_guard();
CREATE TRIGGER tenure_fence_old_row AFTER UPDATE OR DELETE ON the_table FOR EACH ROW
    WHEN (<tenure fences>_shown_partition('the_tenants%2F') <> coalesce(CAST(old.the_column AS text), '') COLLATE "C") EXECUTE FUNCTION <tenure fences>_row_guard();
CREATE TRIGGER tenure_fence_truncate BEFORE TRUNCATE ON the_table FOR EACH STATEMENT EXECUTE FUNCTION <tenure fences>_row_guard();
$statements$, '<tenure fences>', fences), '<quoted tenure fences>', replace(fences, '''', '''''')); END $migration$;

-- PostgresGuards Drop
DROP TRIGGER IF EXISTS tenure_fence ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_foreign_key ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_new_row ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_old_row ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_truncate ON the_table;

-- PostgresGuards EndBypass
SET LOCAL tenure.bypass = off;

-- PostgresGuards Find
SELECT 1 FROM pg_trigger WHERE tgrelid = to_regclass('the_table') AND tgname = 'tenure_fence' AND tgenabled IN ('O', 'A')
    AND pg_get_triggerdef(oid) LIKE '% the_change OR %'
    AND (SELECT NOT bool_or(tgname = 'tenure_fence_truncate') OR 2 = count(*) FILTER (
            WHERE tgname IN ('tenure_fence_new_row', 'tenure_fence_old_row') AND tgenabled IN ('O', 'A'))
        FROM pg_trigger AS part WHERE part.tgrelid = pg_trigger.tgrelid)

-- PostgresGuards FindTable
SELECT 1 FROM pg_class WHERE oid = to_regclass('the_table') AND relkind IN ('r', 'p')
AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = pg_class.oid AND attname = 'the_column')

-- PostgresGuards ReadSchemaChoice
SELECT 'SET LOCAL search_path = ' || string_agg(quote_ident(name), ', ') FROM unnest(current_schemas(false)) AS name

-- PostgresGuards ReleaseColumns
DROP TRIGGER IF EXISTS tenure_fence_new_row ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_old_row ON the_table;

-- PostgresGuards Restore
DO $restore$ BEGIN IF EXISTS (SELECT 1 FROM pg_class WHERE oid = to_regclass('the_table') AND relkind IN ('r', 'p')
AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = pg_class.oid AND attname = 'the_column')) AND NOT EXISTS (SELECT 1 FROM pg_trigger WHERE tgrelid = to_regclass('the_table') AND tgname = 'tenure_fence' AND tgenabled IN ('O', 'A')
    AND pg_get_triggerdef(oid) LIKE '% DELETE OR %'
    AND (SELECT NOT bool_or(tgname = 'tenure_fence_truncate') OR 2 = count(*) FILTER (
            WHERE tgname IN ('tenure_fence_new_row', 'tenure_fence_old_row') AND tgenabled IN ('O', 'A'))
        FROM pg_trigger AS part WHERE part.tgrelid = pg_trigger.tgrelid)) THEN
DO $migration$ DECLARE fences text := coalesce((SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = to_regclass('the_name')), quote_ident(current_schema())) || '.the_name';
BEGIN EXECUTE replace(replace($statements$
DROP TRIGGER IF EXISTS tenure_fence ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_foreign_key ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_new_row ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_old_row ON the_table;
DROP TRIGGER IF EXISTS tenure_fence_truncate ON the_table;
CREATE OR REPLACE FUNCTION <tenure fences>_check() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $guard$
DECLARE
    shown text := coalesce(current_setting('tenure.token', true), '');
    notes text := 'tenure.foreign_key_' || TG_RELID || '_' || TG_OP || '_';
    note text := current_setting(notes || pg_trigger_depth(), true);
    stack text;
    is_action boolean;
BEGIN
    IF TG_WHEN = 'BEFORE' THEN
        GET DIAGNOSTICS stack = PG_CONTEXT;
        is_action := split_part(stack, chr(10), 2) ~ ' WHERE [$][0-9][^ ]* OPERATOR[(]';
        PERFORM set_config('tenure.foreign_key', 'on', true), set_config(
            notes || (pg_trigger_depth() - is_action::integer), concat(is_action, TG_NARGS, current_setting('tenure.checked', true)), true);
        RETURN NULL;
    ELSIF note = concat(true, 1, current_setting('tenure.checked', true)) THEN
        RETURN NULL;
    ELSIF note = concat(true, 0, current_setting('tenure.checked', true)) THEN
        PERFORM set_config(notes || pg_trigger_depth(), '', true);
        RETURN NULL;
    END IF;
    PERFORM pg_advisory_xact_lock_shared(hashtextextended(scope,0)#(hashtextextended(shown,CAST(tableoid AS int8))>>40)) FROM <tenure fences>
    WHERE scope = split_part(shown, '#', 1) AND token = shown AND (shown ^@ ANY (TG_ARGV[1:]) OR EXISTS (SELECT FROM <tenure fences> AS membership WHERE membership.scope = ANY (ARRAY(
    SELECT writer || split_part(shown, '#', 1) FROM unnest(TG_ARGV[1:]) AS writer WHERE writer LIKE '%#'))))
        AND format = 1 AND starts_with(token, scope || '#' || number || '@') FOR SHARE;
    IF FOUND OR current_setting('tenure.bypass', true) = 'on' THEN RETURN NULL; END IF;
    IF EXISTS (SELECT FROM pg_stat_subscription WHERE pid = pg_backend_pid()) THEN RETURN NULL; END IF;
    RAISE insufficient_privilege USING
        MESSAGE = format(
            '%I accepts only changes with the present token of %s, and this transaction showed %s. %s',
            TG_TABLE_NAME, TG_ARGV[0], coalesce(quote_literal(nullif(shown, '')), 'no token'),
            CASE WHEN shown = '' OR shown ^@ ANY (TG_ARGV[1:]) THEN 'Write in its work, with FenceDbContext or SqlFence.'
                ELSE 'The guard does not list that writer: declare it, and migrate.' END),
        DETAIL = coalesce(
            (SELECT CASE number WHEN 0 THEN 'Nobody has raised the fence yet.' ELSE 'The fence was raised to the number ' || number || '.' END
                FROM <tenure fences> WHERE scope = split_part(shown, '#', 1)),
            CASE shown WHEN '' THEN 'The transaction is not fenced.' ELSE 'The token has no fence.' END),
        HINT = 'A script shows its token with SET LOCAL tenure.token. An operator writes after SET LOCAL tenure.bypass = on.';
END $guard$;
CREATE TRIGGER tenure_fence AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON the_table
    FOR EACH STATEMENT WHEN ((starts_with(current_setting('tenure.checked', true), '<quoted tenure fences> the_election#') OR starts_with(current_setting('tenure.checked', true), '<quoted tenure fences> the_group%2F') OR starts_with(current_setting('tenure.checked', true), '<quoted tenure fences> the_tenants%2F')) IS NOT TRUE)
    EXECUTE FUNCTION <tenure fences>_check('the election ''the_election'' or a partition of ''the_group'' or a partition of ''the_tenants''', 'the_election#', 'the_group%2F', 'the_tenants%2F');
ALTER TABLE the_table ENABLE ALWAYS TRIGGER tenure_fence;
CREATE TRIGGER tenure_fence_foreign_key BEFORE UPDATE OR DELETE ON the_table
    FOR EACH STATEMENT WHEN (pg_trigger_depth() > 0 OR current_setting('tenure.foreign_key', true) = 'on')
    EXECUTE FUNCTION <tenure fences>_check('lasting note');
ALTER TABLE the_table ENABLE ALWAYS TRIGGER tenure_fence_foreign_key;
CREATE OR REPLACE FUNCTION <tenure fences>_shown_partition(prefix text) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $shown$
DECLARE
    scope text := split_part(current_setting('tenure.token', true), '#', 1);
BEGIN
    RETURN CASE WHEN starts_with(scope, prefix) THEN (
        SELECT convert_from(string_agg(
            CASE WHEN starts_with(part[1], '%') THEN decode(substr(part[1], 2), 'hex') ELSE convert_to(part[1], 'UTF8') END,
            '' ORDER BY place), 'UTF8')
        FROM regexp_matches(substr(scope, length(prefix) + 1), '%..|[^%]+', 'g') WITH ORDINALITY AS parts (part, place)) END;
END $shown$;
GRANT EXECUTE ON FUNCTION <tenure fences>_shown_partition(text) TO PUBLIC;
CREATE OR REPLACE FUNCTION <tenure fences>_row_guard() RETURNS trigger LANGUAGE plpgsql AS $guard$
BEGIN
    IF current_setting('tenure.bypass', true) = 'on' THEN RETURN NULL; END IF;
    RAISE insufficient_privilege USING MESSAGE = format(
        '%I accepts only changes of the rows of the partition whose token was shown, and this transaction showed ''%s''. %s',
        TG_TABLE_NAME, current_setting('tenure.token', true), 'Check the value of the partition column.');
END $guard$;
CREATE TRIGGER tenure_fence_new_row AFTER INSERT OR UPDATE ON the_table FOR EACH ROW
    WHEN (<tenure fences>_shown_partition('the_tenants%2F') <> coalesce(CAST(new.the_column AS text), '') COLLATE "C") EXECUTE FUNCTION <tenure fences>_row_guard();
CREATE TRIGGER tenure_fence_old_row AFTER UPDATE OR DELETE ON the_table FOR EACH ROW
    WHEN (<tenure fences>_shown_partition('the_tenants%2F') <> coalesce(CAST(old.the_column AS text), '') COLLATE "C") EXECUTE FUNCTION <tenure fences>_row_guard();
CREATE TRIGGER tenure_fence_truncate BEFORE TRUNCATE ON the_table FOR EACH STATEMENT EXECUTE FUNCTION <tenure fences>_row_guard();
$statements$, '<tenure fences>', fences), '<quoted tenure fences>', replace(fences, '''', '''''')); END $migration$;
END IF; END $restore$;

-- PostgresPartitionStatements Add
INSERT INTO the_table (scope, format, number, token) SELECT scope, 1, number, token FROM json_to_recordset(CAST(@batch AS json)) AS wanted (scope text, number bigint, token text) ON CONFLICT (scope) DO NOTHING

-- PostgresPartitionStatements Create
SELECT set_config('lock_timeout', '250', true), set_config('statement_timeout', '0', true), set_config('synchronous_commit',
    CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on' ELSE current_setting('synchronous_commit') END, true);
INSERT INTO the_table (scope, format, number) SELECT scope, 1, 0 FROM json_to_recordset(CAST(@batch AS json)) AS wanted (scope text, number bigint, token text) ON CONFLICT (scope) DO NOTHING;
COMMIT

-- PostgresPartitionStatements List
SELECT fence.format, fence.number, fence.token, fence.scope FROM the_table AS fence WHERE substr(scope, 1, length(@scope)) = @scope

-- PostgresPartitionStatements Marked
SELECT fence.scope FROM (SELECT scope, CAST(CAST('the_table' AS regclass) AS oid) AS tableoid FROM json_to_recordset(CAST(@batch AS json)) AS wanted (scope text, number bigint, token text)) AS fence
WHERE hashtext(fence.tableoid || '.' || fence.scope)::oid IN (SELECT classid FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2)

-- PostgresPartitionStatements Raise
SELECT set_config('lock_timeout', '250', true), set_config('statement_timeout', '0', true), set_config('synchronous_commit',
    CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on' ELSE current_setting('synchronous_commit') END, true), set_config('enable_seqscan', 'off', true);
INSERT INTO the_table (scope, format, number, token)
SELECT wanted.scope, free.format, wanted.number, wanted.token FROM json_to_recordset(CAST(@batch AS json)) AS wanted (scope text, number bigint, token text), LATERAL (
    SELECT format FROM the_table AS fence WHERE scope = wanted.scope AND fence.number < wanted.number AND fence.format = 1 FOR NO KEY UPDATE SKIP LOCKED) AS free
ON CONFLICT (scope) DO UPDATE SET number = excluded.number, token = excluded.token;
COMMIT

-- PostgresPartitionStatements RaiseJobs
SELECT set_config('lock_timeout', '250', true), set_config('statement_timeout', '0', true), set_config('synchronous_commit',
    CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on' ELSE current_setting('synchronous_commit') END, true), set_config('enable_seqscan', 'off', true);
WITH provisioned AS MATERIALIZED (
    SELECT FROM the_table AS fence WHERE scope = @scope AND fence.format = 1 AND CASE WHEN fence.token IS NULL THEN fence.number = 0
    ELSE fence.number > 0 AND starts_with(fence.token, fence.scope || '#' || fence.number || '@') AND fence.token NOT LIKE '%@' END
), raised AS (
    INSERT INTO the_table AS fence (scope, format, number, token)
    SELECT scope, 1, number, token FROM provisioned, json_to_recordset(CAST(@batch AS json)) AS wanted (scope text, number bigint, token text) WHERE coalesce(
        (SELECT @trusted OR number > 0 FROM the_table WHERE scope = wanted.scope FOR NO KEY UPDATE SKIP LOCKED),
        (SELECT false FROM the_table WHERE scope = wanted.scope), @trusted)
    ON CONFLICT (scope) DO UPDATE SET number = excluded.number, token = excluded.token
    WHERE (fence.number < excluded.number OR fence.token = excluded.token) AND fence.format = 1 AND CASE WHEN fence.token IS NULL THEN fence.number = 0
    ELSE fence.number > 0 AND starts_with(fence.token, fence.scope || '#' || fence.number || '@') AND fence.token NOT LIKE '%@' END
    RETURNING scope, tableoid
), members AS (
    INSERT INTO the_table (scope, format, number) SELECT @scope || '#' || scope, 1, 0 FROM raised
    WHERE (SELECT true FROM the_table WHERE scope = @scope || '#' || raised.scope) IS NULL ON CONFLICT (scope) DO NOTHING
)
SELECT scope FROM raised AS fence WHERE CASE WHEN (SELECT count(*) FROM raised) > 0 THEN NOT hashtext(fence.tableoid || '.' || fence.scope)::oid IN (SELECT classid FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2) END

-- PostgresPartitionStatements Read
SELECT 1 WHERE set_config('enable_seqscan', 'off', true) IS NULL;
SELECT fence.format, fence.number, fence.token, fence.scope FROM json_to_recordset(CAST(@batch AS json)) AS wanted (scope text, number bigint, token text), LATERAL (SELECT * FROM the_table WHERE scope = wanted.scope OFFSET 0) AS fence

-- PostgresPartitionStatements ReadHighest
SELECT fence.format, fence.number, fence.token, fence.scope FROM the_table AS fence WHERE substr(scope, 1, length(@scope)) = @scope ORDER BY number DESC LIMIT 1

-- PostgresPooler (literal)
SELECT pg_backend_pid()

-- PostgresPositionTables Advance
INSERT INTO the_fences_position AS present (scope, kind, number) VALUES (@scope, @kind, @first)
ON CONFLICT (scope, kind) DO UPDATE SET number = present.number + @step

-- PostgresPositionTables AdvanceAndRead
INSERT INTO the_fences_position AS present (scope, kind, number) VALUES (@scope, @kind, @first)
ON CONFLICT (scope, kind) DO UPDATE SET number = present.number + @step RETURNING number, CAST(extract(epoch FROM clock_timestamp()) AS bigint), CAST(json_build_object('role', current_setting('role'), 'search_path', current_setting('search_path')) AS text)

-- PostgresPositionTables Append
WITH advanced AS (INSERT INTO the_fences_position AS present (scope, kind, number) VALUES (@scope, @kind, @first)
ON CONFLICT (scope, kind) DO UPDATE SET number = present.number + @step RETURNING scope, number)
INSERT INTO the_fences_log (scope, number, content) SELECT scope, number, @content FROM advanced RETURNING number, CAST(extract(epoch FROM clock_timestamp()) AS bigint)

-- PostgresPositionTables BeginEffect
DECLARE tenure_tick CURSOR WITH HOLD FOR
SELECT CAST('The work of a tick or a seed must not commit' || left(CAST(random() AS text), 0) AS integer)

-- PostgresPositionTables Create
DO $$ BEGIN IF has_table_privilege(to_regclass('the_fences_position'), 'INSERT') IS NOT TRUE
    OR (current_schema <> current_user AND EXISTS (SELECT FROM pg_settings WHERE name = 'search_path' AND source IN ('client', 'session')))
THEN CREATE TABLE IF NOT EXISTS the_fences_position (scope text, kind text, number bigint NOT NULL, PRIMARY KEY (scope, kind));
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'the_fences_position' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'the_fences_position', 'SELECT, INSERT, UPDATE, DELETE'));
END IF; END $$;
DO $$ BEGIN IF has_table_privilege(to_regclass('the_fences_log'), 'INSERT') IS NOT TRUE
    OR (current_schema <> current_user AND EXISTS (SELECT FROM pg_settings WHERE name = 'search_path' AND source IN ('client', 'session')))
THEN CREATE TABLE IF NOT EXISTS the_fences_log (scope text, number bigint, content bytea NOT NULL, PRIMARY KEY (scope, number));
EXECUTE (SELECT concat('REVOKE ALL ON ' || E'the_fences_log' || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
    WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
    AND has_table_privilege(oid, E'the_fences_log', 'SELECT, INSERT, UPDATE, DELETE'));
END IF; END $$

-- PostgresPositionTables CurrentUser
SELECT quote_ident(current_user)

-- PostgresPositionTables EndEffect
CLOSE tenure_tick

-- PostgresPositionTables Grant
GRANT SELECT, INSERT, UPDATE ON the_fences_position TO the_user; GRANT SELECT, INSERT, DELETE ON the_fences_log TO the_user

-- PostgresPositionTables LockClaim
INSERT INTO the_fences_position AS present (scope, kind, number) VALUES (@scope, 'tick', @first), (@scope, 'transaction', 0), (@scope, 'ledger', 0)
ON CONFLICT (scope, kind) DO UPDATE SET number = present.number RETURNING number, CAST(extract(epoch FROM clock_timestamp()) AS bigint), CAST(json_build_object('role', current_setting('role'), 'search_path', current_setting('search_path')) AS text), kind

-- PostgresPositionTables LogName
the_fences_log

-- PostgresPositionTables PositionName
the_fences_position

-- PostgresPositionTables Put
INSERT INTO the_fences_position (scope, kind, number) VALUES (@scope, @kind0, @next0), (@scope, @kind1, @next1)
ON CONFLICT (scope, kind) DO UPDATE SET number = excluded.number

-- PostgresPositionTables ReadAll
SELECT kind, number FROM the_fences_position WHERE scope = @scope

-- PostgresPositionTables ReadAllAsWriter
SELECT kind, number FROM the_fences_position WHERE scope = @scope

-- PostgresPositionTables ReadEnds
SELECT coalesce((SELECT min(number) FROM the_fences_log WHERE scope = @scope), 0), coalesce((SELECT max(number) FROM the_fences_log WHERE scope = @scope), 0)

-- PostgresPositionTables ReadEntries
SELECT number, content FROM the_fences_log WHERE scope = @scope AND number > @after ORDER BY number LIMIT @count

-- PostgresPositionTables ReadLatest
SELECT kind, number FROM the_fences_position WHERE scope = @scope AND kind IN ('tick', 'transaction')

-- PostgresPositionTables Replace
INSERT INTO the_fences_position AS present (scope, kind, number) VALUES (@scope, @kind, @next)
ON CONFLICT (scope, kind) DO UPDATE SET number = @next WHERE present.number = @seen

-- PostgresPositionTables ReplaceAfterWork
SELECT set_config('tenure.work_' || key, current_setting(key), true),
    CASE WHEN current_setting(key) <> value THEN set_config(key, value, @joined) END
FROM json_each_text(CAST(@session AS json));
INSERT INTO the_fences_position AS present (scope, kind, number) VALUES (@scope, @kind, @next)
ON CONFLICT (scope, kind) DO UPDATE SET number = @next WHERE present.number = @seen
RETURNING set_config('role', current_setting('tenure.work_role'), true),
    set_config('search_path', current_setting('tenure.work_search_path'), true), set_config('synchronous_commit',
    CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on' ELSE current_setting('synchronous_commit') END, true)

-- PostgresPositionTables RequireEffect
MOVE 0 IN tenure_tick

-- PostgresPositionTables Trim
DELETE FROM the_fences_log WHERE scope = @scope AND number BETWEEN @first AND @last

-- PostgresProvider (literal)
;SAVEPOINT tenure;RELEASE tenure

-- PostgresProvider (literal)
RELEASE tenure_refused

-- PostgresProvider (literal)
ROLLBACK;BEGIN ISOLATION LEVEL

-- PostgresProvider (literal)
SELECT CAST(proname AS text), CASE
    WHEN prosrc = '' THEN substring(pg_get_functiondef(pg_proc.oid) FROM 'LANGUAGE.*')
    WHEN lanname IN ('sql', 'plpgsql') THEN prosrc END
FROM pg_catalog.pg_proc JOIN pg_catalog.pg_language ON pg_language.oid = prolang
WHERE provolatile = 'v' AND pronamespace <> CAST('pg_catalog' AS regnamespace) AND lanname NOT IN ('c', 'internal')

-- PostgresProvider (literal)
SELECT concat_ws(' ', current_database(), current_user, current_setting('search_path'))

-- PostgresProvider (literal)
SELECT current_setting('transaction_isolation') <> '

-- PostgresRecord (literal)
SELECT to_regclass($1) IS NOT NULL

-- PostgresSchemaStatements Create
DO $tenure$ BEGIN
IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = E'the_schema') THEN
    CREATE SCHEMA "the_schema";
END IF;
END $tenure$

-- PostgresSchemaStatements Grant
GRANT USAGE ON SCHEMA "the_schema" TO the_user

-- PostgresSchemaStatements RefuseOtherSearchPath
DO $tenure$ BEGIN
IF current_schema() IS DISTINCT FROM 'the_schema'
    AND EXISTS (SELECT FROM pg_settings WHERE name = 'search_path' AND source IN ('client', 'session'))
    AND NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = 'the_schema' AND tablename = E'the_table') THEN
    RAISE 'The search path is %, not the_schema: name the schema of your elections with ElectionSchema or --election-schema.',
        current_setting('search_path');
END IF;
END $tenure$

-- PostgresSchemaStatements RefuseSecondTable
DO $tenure$ BEGIN
IF (SELECT bool_and(nspname <> 'the_schema') FROM pg_class
    JOIN pg_namespace ON pg_namespace.oid = relnamespace WHERE relname = E'the_table') THEN
    RAISE 'The table % exists outside the_schema: name the schema of your elections with ElectionSchema or --election-schema.',
        E'the_table';
END IF;
END $tenure$

-- PostgresServerStatements FindIdleSession
SELECT concat(
    EXISTS (SELECT FROM pg_stat_activity WHERE CASE WHEN wait_event_type = 'Lock' AND wait_event <> 'advisory'
        THEN idle.pid = ANY (pg_blocking_pids(pid)) END)::integer,
    'the database session ', idle.pid, ' from ' || host(idle.client_addr))
FROM pg_stat_activity AS idle WHERE idle.datname = current_database() AND idle.state = 'idle in transaction'
    AND idle.state_change < now() - interval '53 seconds'
ORDER BY 1 DESC LIMIT 1

-- PostgresServerStatements ReadTime
SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint

-- PostgresServerStatements ReadTimeAndIdentity
SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint,
    CASE WHEN NOT pg_is_in_recovery() THEN current_database() || ' on the server that started at '
        || to_char(pg_postmaster_start_time() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"') END

-- RecordTable Channel
tenure_3b7681f00ab4e51dfadef96a27cd801a

-- RecordTable Create
CREATE TABLE IF NOT EXISTS "the_schema"."the_table_record" (
    election text,
    key text,
    version bigint NOT NULL,
    content bytea NOT NULL,
    PRIMARY KEY (election, key)
)

-- RecordTable CreateInOneLine
CREATE TABLE IF NOT EXISTS "the_schema"."the_table_record" ( election text, key text, version bigint NOT NULL, content bytea NOT NULL, PRIMARY KEY (election, key) )

-- RecordTable Insert
WITH terms AS MATERIALIZED (
    SELECT set_config('lock_timeout', '4000', true),
        set_config('synchronous_commit',
            CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on'
            ELSE current_setting('synchronous_commit') END, true)
), request AS MATERIALIZED (
    SELECT DISTINCT ON (election, key) request.*
    FROM terms, unnest($1, $2, $3, $4) WITH ORDINALITY AS request (election, key, content, channel, position)
    ORDER BY election, key, position
), written AS (
    INSERT INTO "the_schema"."the_table_record" (election, key, version, content)
    SELECT election, key, ((extract(epoch FROM clock_timestamp()) - 1577836800) * 100000)::bigint, decode(content, 'base64') FROM request
    ON CONFLICT (election, key) DO NOTHING RETURNING election, key, version
)
SELECT position, version, pg_notify(channel, '')::text FROM written JOIN request USING (election, key)

-- RecordTable List
SELECT array(SELECT election FROM "the_schema"."the_table_record" WHERE key = $1)

-- RecordTable Name
the_table_record

-- RecordTable QuotedName
"the_schema"."the_table_record"

-- RecordTable Read
SELECT request.position, coalesce(version, 0), coalesce(content, ''), CASE WHEN pg_is_in_recovery() THEN txid_current() END
FROM (SELECT $1, $2, 1) AS request (election, key, position) LEFT JOIN "the_schema"."the_table_record" USING (election, key)

-- RecordTable ReadSmall
SELECT request.position, coalesce(version, 0), coalesce(substr(content, 1, 8193), ''), CASE WHEN pg_is_in_recovery() THEN txid_current() END
FROM unnest($1, $2) WITH ORDINALITY AS request (election, key, position) LEFT JOIN "the_schema"."the_table_record" USING (election, key)

-- RecordTable ReadVersion
SELECT request.position, coalesce(version, 0), coalesce(''::bytea, ''), CASE WHEN pg_is_in_recovery() THEN txid_current() END
FROM unnest($1, $2) WITH ORDINALITY AS request (election, key, position) LEFT JOIN "the_schema"."the_table_record" USING (election, key)

-- RecordTable Schema
the_schema

-- RecordTable Subject
record

-- RecordTable Update
WITH terms AS MATERIALIZED (
    SELECT set_config('lock_timeout', '4000', true),
        set_config('synchronous_commit',
            CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on'
            ELSE current_setting('synchronous_commit') END, true)
), written AS (
    UPDATE "the_schema"."the_table_record" SET version = greatest(version + 1, ((extract(epoch FROM clock_timestamp()) - 1577836800) * 100000)::bigint), content = decode($3, 'base64') FROM terms
    WHERE election = $1 AND key = $2 AND version = $5::bigint RETURNING version
)
SELECT 1 AS position, version, pg_notify($4, '')::text FROM written

-- RecordTable UpdateMany
WITH terms AS MATERIALIZED (
    SELECT set_config('lock_timeout', '4000', true),
        set_config('synchronous_commit',
            CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on'
            ELSE current_setting('synchronous_commit') END, true)
), request AS MATERIALIZED (
    SELECT request.*
    FROM terms, unnest($1, $2, $3, $4, $5::bigint[]) WITH ORDINALITY AS request (election, key, content, channel, version, position)
), locked AS MATERIALIZED (
    SELECT * FROM request WHERE (SELECT true FROM "the_schema"."the_table_record" WHERE election = request.election AND key = request.key AND version = request.version FOR NO KEY UPDATE SKIP LOCKED)
), written AS (
    UPDATE "the_schema"."the_table_record" AS stored SET version = greatest(stored.version + 1, ((extract(epoch FROM clock_timestamp()) - 1577836800) * 100000)::bigint), content = decode(locked.content, 'base64')
    FROM locked WHERE stored.election = locked.election AND stored.key = locked.key AND stored.version = locked.version
    RETURNING position, stored.version, pg_notify(channel, '')::text
)
SELECT position, written.version FROM request LEFT JOIN written USING (position)
WHERE written.version IS NOT NULL OR (SELECT true FROM "the_schema"."the_table_record" WHERE election = request.election AND key = request.key AND version = request.version)

-- TableLocator (literal)
WITH existing AS (
    SELECT nspname::text AS name FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace WHERE relname::text = $1
)
SELECT coalesce(
        (SELECT name FROM unnest(current_schemas(false)::text[]) WITH ORDINALITY AS path (name, position) JOIN existing USING (name)
            WHERE name <> 'public' ORDER BY position LIMIT 1),
        current_schema()::text, 'public'),
    EXISTS (SELECT FROM existing WHERE name = 'public')
