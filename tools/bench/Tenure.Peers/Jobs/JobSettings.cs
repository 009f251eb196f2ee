namespace Tenure.Peers.Jobs;

/// <summary>The command line of the command <c>jobs</c>.</summary>
/// <param name="Size">The size of the only part; null for the full size.</param>
internal sealed record JobSettings(string[] Parts, int? Size = null)
{
    public const string Usage = "jobs [effects [FAULTS] [--beside DLL] | delay [TICKS] | takeover [KILLS] | idle [JOBS] [--all] "
        + "| many [COUNT] | burst [JOBS] [--runs N] [--plain] [--all]] [--mariadb | --mysql MYSQLD | --pgbouncer] [--alone]";

    /// <summary>Whether to leave out the peers.</summary>
    public bool IsAlone { get; init; }

    /// <summary>Whether idle jobs and bursts also have Hangfire, which takes the longest.</summary>
    public bool HasAll { get; init; }

    /// <summary>Whether Tenure's jobs in a burst are plain, and not atomic.</summary>
    public bool IsPlain { get; init; }

    /// <summary>This program's assembly from another commit, which one replica in each of Tenure's groups runs.</summary>
    public string? Beside { get; init; }

    public bool UsesMariaDb { get; init; }

    /// <summary>The server program of MySQL, if that is the database.</summary>
    public string? MySql { get; init; }

    public bool IsMySql => UsesMariaDb || MySql is not null;

    public bool UsesPooler { get; init; }

    public int Runs { get; init; } = 5;

    /// <summary>Returns null if the arguments are not valid.</summary>
    public static JobSettings? Parse(string[] arguments)
    {
        if (arguments is not [var part, .. var rest] || !JobComparison.Parts.ContainsKey(part))
            return new JobSettings([.. JobComparison.Parts.Keys]).With(arguments);
        int? size = Positive(rest.FirstOrDefault());
        return new JobSettings([part], size).With(size is null ? rest : rest[1..]);
    }

    private static int? Positive(string? text) => int.TryParse(text, out int number) && number > 0 ? number : null;

    private JobSettings? With(string[] flags) => flags switch
    {
        [] => IsMySql && (Parts is not ["burst" or "effects"] || UsesPooler || HasAll) ? null : this,
        ["--alone", .. var rest] => (this with { IsAlone = true }).With(rest),
        ["--all", .. var rest] => (this with { HasAll = true }).With(rest),
        ["--plain", .. var rest] => (this with { IsPlain = true }).With(rest),
        ["--beside", var assembly, .. var rest] when Parts is ["effects"] => (this with { Beside = assembly }).With(rest),
        ["--mariadb", .. var rest] => (this with { UsesMariaDb = true }).With(rest),
        ["--mysql", var program, .. var rest] => (this with { MySql = program }).With(rest),
        ["--pgbouncer", .. var rest] => (this with { UsesPooler = true }).With(rest),
        ["--runs", var text, .. var rest] when Positive(text) is { } runs => (this with { Runs = runs }).With(rest),
        _ => null,
    };
}
