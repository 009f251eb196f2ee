namespace Tenure;

/// <summary>The statements on one schema in the script of <see cref="TenureTables"/>.</summary>
internal sealed class PostgresSchemaStatements(string schema)
{
    private const string HasPathOfClient =
        "EXISTS (SELECT FROM pg_settings WHERE name = 'search_path' AND source IN ('client', 'session'))";

    /// <remarks>IF NOT EXISTS would need the right to create schemas, which the owner of an existing one may lack.</remarks>
    public string Create => Block($"""
        IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = {Text(schema)}) THEN
            CREATE SCHEMA {PostgresName.Quote(schema)};
        END IF;
        """);

    public string Grant(string user) => $"GRANT USAGE ON SCHEMA {PostgresName.Quote(schema)} TO {user}";

    /// <summary>Fails if this schema lacks the table of elections, and another schema has it.</summary>
    /// <remarks>
    /// Candidates with a search path prefer a table in the default schema. A new one there would hide their records.
    /// Only that schema's name is safe in this statement.
    /// </remarks>
    public string RefuseSecondTable(string table) => Block($"""
        IF (SELECT bool_and(nspname <> '{schema}') FROM pg_class
            JOIN pg_namespace ON pg_namespace.oid = relnamespace WHERE relname = {Text(table)}) THEN
            RAISE 'The table % exists outside {schema}: name the schema of your elections with ElectionSchema or --election-schema.',
                {Text(table)};
        END IF;
        """);

    /// <summary>Fails if this schema lacks the table of elections, and the client has set a search path that selects another.</summary>
    /// <remarks>
    /// Services with different search paths would share a new table here, and so their elections. Like a candidate, the
    /// statement ignores the path of the server, the database and the role. Only the default schema's name is safe in it.
    /// </remarks>
    public string RefuseOtherSearchPath(string table) => Block($"""
        IF current_schema() IS DISTINCT FROM '{schema}'
            AND {HasPathOfClient}
            AND NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = '{schema}' AND tablename = {Text(table)}) THEN
            RAISE 'The search path is %, not {schema}: name the schema of your elections with ElectionSchema or --election-schema.',
                current_setting('search_path');
        END IF;
        """);

    /// <summary>Creates a table, unless it would hide one that this role uses further down the search path.</summary>
    /// <remarks>
    /// A new schema with the role's name comes first in the default path. But a client that puts another schema first
    /// selects a tenant, which gets its own tables. DbUp would take a tag between the dollars for a variable.
    /// </remarks>
    public static string CreateUnlessFound(string table, string columns) => $"""
        DO $$ BEGIN IF has_table_privilege(to_regclass('{table}'), 'INSERT') IS NOT TRUE
            OR (current_schema <> current_user AND {HasPathOfClient})
        THEN CREATE TABLE IF NOT EXISTS {table} ({columns});
        {Close(table)}
        END IF; END $$
        """;

    /// <summary>Returns one statement that runs a definition, and closes its table before anybody sees it.</summary>
    public static string CreateClosed(string create, string table) => Block($"{create};\n{Close(table)}");

    /// <summary>Takes a table away from the roles through which Supabase, Neon and PostgREST serve <c>public</c> to anybody.</summary>
    /// <remarks>
    /// Other roles keep their default privileges, on which a service or a backup may rely. Row-level security would shut those out too.
    /// </remarks>
    private static string Close(string table) => $"""
        EXECUTE (SELECT concat('REVOKE ALL ON ' || {Text(table)} || ' FROM ' || string_agg(CAST(rolname AS text), ', ')) FROM pg_roles
            WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
            AND has_table_privilege(oid, {Text(table)}, 'SELECT, INSERT, UPDATE, DELETE'));
        """;

    /// <summary>The constant means the same with any <c>standard_conforming_strings</c>.</summary>
    private static string Text(string name) =>
        $"E'{name.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("'", "''", StringComparison.Ordinal)}'";

    private static string Block(string body)
    {
        string tag = "tenure";
        while (body.Contains($"${tag}$", StringComparison.Ordinal)) tag += '_';
        return $"DO ${tag}$ BEGIN\n{body}\nEND ${tag}$";
    }
}
