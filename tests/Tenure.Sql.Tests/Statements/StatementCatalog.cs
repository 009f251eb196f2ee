using System.Reflection;
using System.Reflection.Emit;
using System.Text.RegularExpressions;

namespace Tenure.Sql.Tests;

/// <summary>Finds the library's SQL in its assemblies, so that a new statement cannot be forgotten.</summary>
/// <remarks>
/// A class whose name ends with Table, Tables, Statements or Guards is created, and its public members are evaluated. Any other
/// string of the assemblies that begins like a statement is listed as a literal, so an interpolated one appears only in part.
/// </remarks>
internal static partial class StatementCatalog
{
    /// <summary>Stands for the types whose names mention no database.</summary>
    public const string Common = "Common";

    public static readonly string[] Databases = ["Postgres", "MySql", "Sqlite", "SqlServer"];

    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private static readonly Type[] Types =
        [.. typeof(SqlFence).Assembly.GetTypes(), .. Assembly.Load("Tenure.Postgres").GetTypes()];

    private static readonly List<Entry> Evaluated = [.. Types.Where(HasStatements).SelectMany(Evaluate)];

    private static readonly List<Entry> Literals =
    [
        .. from type in Types
           from text in StringsIn(type)
           where StartOfStatement().IsMatch(text) && !Evaluated.Any(entry => entry.Text.Contains(text, StringComparison.Ordinal))
           select new Entry(Outermost(type), "(literal)", text.Trim()),
    ];

    public static string Describe(string database) => string.Join('\n', Evaluated.Concat(Literals)
        .Where(entry => DatabaseOf(entry.Type) == database)
        .Select(entry => $"-- {entry.Type.Name} {entry.Member}\n{entry.Text}\n")
        .Distinct()
        .Order(StringComparer.Ordinal));

    /// <summary>Builds the statements anew, in the current culture.</summary>
    public static string[] Rebuild() => [.. Types.Where(HasStatements).SelectMany(Evaluate).Select(entry => entry.Text)];

    private static string DatabaseOf(Type type) =>
        Databases.FirstOrDefault(name => type.FullName!.Contains(name, StringComparison.Ordinal), Common);

    private static Type Outermost(Type type) => type.DeclaringType is { } outer ? Outermost(outer) : type;

    private static bool HasStatements(Type type) => !type.IsAbstract && DatabaseOf(type) != Common && ClassName().IsMatch(type.Name);

    private static IEnumerable<Entry> Evaluate(Type type) =>
        from method in type.GetMethods(BindingFlags.Public | BindingFlags.Instance)
        where method.Name != nameof(SqlGuards.CreateInClient)
        where method.ReturnType == typeof(string) || method.ReturnType.Name == "Statement"
        where method.DeclaringType != typeof(object)
        let result = Call(method, Create(type))
        let text = result as string ?? (string?)result?.GetType().GetProperty("Text")!.GetValue(result)
        where text is not null
        select new Entry(type, method.Name.Replace("get_", ""), text);

    /// <summary>Returns null if the database has no such statement.</summary>
    private static object? Call(MethodInfo method, object owner)
    {
        try
        {
            return method.Invoke(owner, [.. method.GetParameters().Select(Example)]);
        }
        catch (TargetInvocationException exception) when (exception.InnerException is NotSupportedException)
        {
            return null;
        }
    }

    private static object Create(Type type)
    {
        ConstructorInfo constructor = type.GetConstructors().Single();
        return constructor.Invoke([.. constructor.GetParameters().Select(Example)]);
    }

    private static object Example(ParameterInfo parameter) => parameter.ParameterType switch
    {
        Type type when type == typeof(string) => $"the_{parameter.Name}",
        Type type when type == typeof(bool) => true,
        Type type when type == typeof(long) => 53L,
        Type type when type == typeof(int) => 2,
        Type type when type == typeof(IEnumerable<(string, string)>) => new[] { ("@kind0", "@next0"), ("@kind1", "@next1") },
        Type type when type == typeof(TimeSpan) => TimeSpan.FromSeconds(5),
        Type type when type == typeof(FencingToken) => FencingToken.Create("the_scope", 7, "the holder"),
        Type type when type == typeof(TableGuard) => new TableGuard(
            "the_table",
            "the_name",
            [
                new("the_election", IsGroup: false), new("the_group", IsGroup: true),
                new("the_tenants", IsGroup: true, parameter.Member.ReflectedType == typeof(SqlServerGuards) ? null : "the_column"),
            ],
            AllowsInserts: false),
        Type type when HasStatements(type) => Create(type),
        Type type => throw new NotSupportedException($"Add an example of {type.Name}, which {parameter.Member.DeclaringType} needs."),
    };

    /// <summary>Searches for <c>ldstr</c> with a token of the string heap, whose highest byte is 0x70 (ECMA-335, III.1.9).</summary>
    private static IEnumerable<string> StringsIn(Type type)
    {
        foreach (MethodBase method in type.GetMembers(Declared).OfType<MethodBase>())
        {
            byte[] code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
            for (int at = 0; at + 4 < code.Length; at++)
            {
                if (code[at] != OpCodes.Ldstr.Value || code[at + 4] != 0x70) continue;
                if (StringAt(type.Module, BitConverter.ToInt32(code, at + 1)) is { } text) yield return text;
            }
        }
    }

    private static string? StringAt(Module module, int token)
    {
        try
        {
            return module.ResolveString(token);
        }
        catch (Exception exception) when (exception is ArgumentException or BadImageFormatException)
        {
            // The bytes belong to the operands of other instructions.
            return null;
        }
    }

    [GeneratedRegex("(Tables?|Statements|Guards)$")]
    private static partial Regex ClassName();

    [GeneratedRegex(
        @"(^|;|\*/)[\s(]*(ALTER|ANALYZE|BEGIN(?! ENCRYPTED)|CALL|COMMIT|CREATE|DECLARE|DELETE FROM|DO|DROP|EXEC(UTE)?|EXISTS|GRANT|IF"
        + @"|INSERT|KILL|LOCK|MERGE|PRAGMA|RELEASE|RESET|ROLLBACK|SAVEPOINT|SELECT|SET|SHOW|START|TRUNCATE|(UN)?LISTEN|UPDATE|WITH)\b",
        RegexOptions.Multiline)]
    private static partial Regex StartOfStatement();

    private sealed record Entry(Type Type, string Member, string Text);
}
