using System.Data.Common;
using System.Reflection;
using Microsoft.Data.SqlClient;
using Microsoft.SqlServer.TransactSql.ScriptDom;
using static Microsoft.SqlServer.TransactSql.ScriptDom.TableHintKind;

namespace Tenure.Sql.Tests;

/// <summary>What can be checked without a SQL Server. The parser checks neither names nor types.</summary>
public sealed class SqlServerSyntaxTests
{
    private static readonly FencingToken Token = FencingToken.Create("o'clock@世", 7, "100%");

    [Theory]
    [InlineData("tenure_fence")]
    [InlineData("jobs.fences")]
    public void Every_statement_of_the_fence_parses_and_uses_only_its_parameters(string name)
    {
        SqlServerFenceTable table = new(name);
        string scope = Uri.EscapeDataString(Token.Scope);

        foreach (string statement in Statements(table).Append(table.End(53)))
            ShouldParse(statement, "@scope", "@membership", "@number", "@token");
        ShouldParse(table.Read, "@scope");
        foreach (string statement in Statements(table.Partitions)) ShouldParse(statement, "@scope", "@batch");
        foreach (string statement in Statements(table.Positions).Append(table.Positions.Grant("[app]")))
            ShouldParse(statement, "@scope", "@kind", "@first", "@step", "@seen", "@next", "@content", "@after", "@count", "@last");
        ShouldParse(table.Positions.Put([("@kind", "@next"), ("'tick'", "1")]), "@scope", "@kind", "@next");
        ShouldParse(new SqlFence(Token.Scope, new() { Table = name }).ProvisionScript(SqlDialect.SqlServer));
        ShouldParse($"UPDATE job SET done = 1 WHERE id = 1 AND {table.Condition(scope, Token)}");
    }

    [Theory]
    [InlineData("tenure_record")]
    [InlineData("jobs.records")]
    public void Every_statement_of_an_election_parses_and_uses_only_its_parameters(string name)
    {
        SqlServerRecordTable table = new(name);

        foreach (string statement in (string[])[table.Create, table.Insert(1), table.Update(1)])
            ShouldParse(statement, "@id", "@name", "@version", "@content", "@expected");
        ShouldParse(table.List, "@pattern");
        ShouldParse(table.Read(1), "@id");
        Should.Throw<OperationCanceledException>(() => table.Check(statement =>
        {
            ShouldParse(statement);
            throw new OperationCanceledException();
        }));
    }

    [Theory]
    [InlineData("report")]
    [InlineData("[my app].[it's ]] 5%]")]
    public void Every_statement_of_a_guard_parses(string table)
    {
        SqlServerGuards guards = new();
        TableGuard guard = new SqlFence(Token.Scope).GuardOf(table, new() { OtherWriters = [SqlFence.ForGroup("billing")] });
        string create = guards.Create(guard);

        ShouldParse($"{create} {guards.Drop(table)} {guards.BeginBypass} {guards.EndBypass} {guards.Find(guard, "INSERT")}");
        ShouldParse(create["EXEC (N'".Length..^"');".Length].Replace("''", "'"));
    }

    [Theory]
    [InlineData("tenure_fence", null)]
    [InlineData("jobs.fences", "jobs.records")]
    public void The_script_of_all_tables_parses(string fences, string? elections) => ShouldParse(new TenureTables
    {
        Fences = [Token.Scope],
        Groups = ["billing"],
        GrantTo = @"DOMAIN\it's ] 5%",
        FenceTable = fences,
        ElectionTable = elections,
    }.Script(SqlDialect.SqlServer));

    /// <summary>In a trigger, this function needs VIEW SERVER STATE even for the session's own batch.</summary>
    [Fact]
    public void A_user_who_may_not_read_the_batch_reaches_the_guards_own_error() =>
        new SqlFence("report").GuardScript(SqlDialect.SqlServer, "report")
            .ShouldMatch("(?s)BEGIN TRY.*dm_exec_input_buffer.*BEGIN CATCH.*Only the leader.*VIEW SERVER STATE.*END CATCH");

    /// <summary>A lock on the range of a missing key covers the next key too, which belongs to another job.</summary>
    [Fact]
    public void A_position_is_advanced_without_a_range_lock_at_any_isolation_level()
    {
        string advance = new SqlServerFenceTable("t").Positions.Advance;

        advance.ShouldNotMatch("HOLDLOCK|SERIALIZABLE");
        advance.ShouldContain("REPEATABLEREAD");
    }

    [Fact]
    public void The_statement_of_the_manual_parses() =>
        ShouldParse(new ManualPage("docs/reference/tables.md").Blocks("sql", "Create only the table of elections")[2]);

    /// <summary>The exception has no public constructor, so this calls the driver's own factory.</summary>
    [Theory]
    [InlineData(208, "NoTable", false)]
    [InlineData(1222, "Locked", false)]
    [InlineData(1205, "Conflict", false)]
    [InlineData(18456, "Other", true)]
    public void The_number_of_an_error_is_found_in_the_drivers_exception(int number, string failure, bool isPermanent)
    {
        const BindingFlags Hidden = BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;
        object errors = Activator.CreateInstance(typeof(SqlErrorCollection), nonPublic: true)!;
        object[] fields = [number, (byte)1, (byte)16, "server", "message", "procedure", 1, new IOException()];
        object error = Activator.CreateInstance(typeof(SqlError), Hidden, null, fields, null)!;
        typeof(SqlErrorCollection).GetMethod("Add", Hidden)!.Invoke(errors, [error]);
        var exception = (DbException)typeof(SqlException)
            .GetMethod("CreateException", Hidden, [typeof(SqlErrorCollection), typeof(string)])!
            .Invoke(null, [errors, "16.0"])!;

        $"{SqlServerProvider.Instance.Classify(exception)}".ShouldBe(failure);
        SqlServerProvider.Instance.IsPermanent(exception).ShouldBe(isPermanent);
    }

    [Fact]
    public async Task A_fence_uses_SQL_Server_only_on_request()
    {
        await using SqlConnection connection = new();

        (await Should.ThrowAsync<ArgumentException>(new SqlFence("work").ProvisionAsync(connection)))
            .Message.ShouldContain("experimental: to use it, set SqlFenceOptions.Dialect");
    }

    /// <summary>Finds the statements by reflection, so that a new one cannot be forgotten.</summary>
    private static List<string> Statements(object table)
    {
        List<string> statements =
        [
            .. table.GetType().GetProperties()
                .Where(property => property.Name is not ("Name" or "PositionName" or "LogName" or "RightToEnd"))
                .Select(property => property.GetValue(table)).OfType<string>(),
        ];
        statements.Count.ShouldBeGreaterThanOrEqualTo(4);
        return statements;
    }

    /// <summary>Uses the grammars of SQL Server 2016 and 2025.</summary>
    private static void ShouldParse(string statement, params string[] parameters)
    {
        foreach (TSqlParser parser in (TSqlParser[])[new TSql130Parser(true), new TSql170Parser(true)])
        {
            TSqlFragment script = parser.Parse(new StringReader(statement), out IList<ParseError> errors);
            errors.Select(error => $"{error.Line}:{error.Column} {error.Message}").ShouldBeEmpty(statement);
            script.Accept(new ServerRules(statement));
            Variables variables = new();
            script.Accept(variables);
            variables.Used.Except(variables.Declared).Except(parameters).ShouldBeEmpty(statement);
        }
    }

    /// <summary>Rules of Microsoft's documentation that the parser does not check.</summary>
    private sealed class ServerRules(string statement) : TSqlFragmentVisitor
    {
        /// <summary>A table may have one hint for the granularity, and one for the isolation level.</summary>
        private static readonly TableHintKind[][] HintGroups =
        [
            [PagLock, NoLock, ReadCommittedLock, Rowlock, TabLock, TabLockX],
            [HoldLock, NoLock, ReadCommitted, RepeatableRead, Serializable],
        ];

        public override void Visit(NamedTableReference node)
        {
            foreach (TableHintKind[] group in HintGroups)
                node.TableHints.Count(hint => group.Contains(hint.HintKind)).ShouldBeLessThanOrEqualTo(1, statement);
        }

        public override void Visit(OpenJsonTableReference node) => Assert.Fail($"This needs compatibility level 130: {statement}");
    }

    private sealed class Variables : TSqlFragmentVisitor
    {
        public List<string> Used { get; } = [];

        public List<string> Declared { get; } = [];

        public override void Visit(VariableReference node) => Used.Add(node.Name);

        public override void Visit(DeclareVariableElement node) => Declared.Add(node.VariableName.Value);
    }
}
