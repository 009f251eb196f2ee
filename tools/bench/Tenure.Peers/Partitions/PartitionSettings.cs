namespace Tenure.Peers.Partitions;

/// <summary>What decides who owns a partition.</summary>
internal enum Platform
{
    Serve,
    Postgres,
    Akka,
}

/// <summary>The command line of the command <c>partitions</c>.</summary>
/// <param name="Shards">The number of partitions beside Akka.NET.</param>
/// <param name="Settle">Tenure's <c>SettleTime</c> in seconds. Each step of a rolling restart must be shorter.</param>
/// <param name="Idle">For how many seconds an idle group is measured.</param>
/// <param name="Tenure">The command that has <c>serve</c>.</param>
internal sealed record PartitionSettings(
    string[] Parts, int Partitions = 10_000, int Shards = 1000, int Members = 20, int Trials = 3, int Settle = 3, int Idle = 60,
    string Tenure = "./tenure")
{
    public const string Usage = "partitions [changes] [akka] [idle] [--partitions N] [--shards N] [--members N] [--trials N] "
        + "[--settle SECONDS] [--idle SECONDS] [--tenure PATH]";

    /// <summary>Returns null if the arguments are not valid. Akka.NET needs a majority without the victim, so three members.</summary>
    public static PartitionSettings? Parse(string[] arguments)
    {
        string[] parts = [.. arguments.TakeWhile(PartitionComparison.Parts.ContainsKey)];
        PartitionSettings? settings = new(parts is [] ? [.. PartitionComparison.Parts.Keys] : parts);
        foreach (string[] flag in arguments[parts.Length..].Chunk(2)) settings = settings?.With(flag);
        return settings is { Members: >= 3 } && Math.Min(settings.Partitions, settings.Shards) >= settings.Members ? settings : null;
    }

    private PartitionSettings? With(string[] flag)
    {
        if (flag is ["--tenure", var path]) return this with { Tenure = path };
        if (flag is not [var name, var text] || !int.TryParse(text, out int number) || number <= 0) return null;
        return name switch
        {
            "--partitions" => this with { Partitions = number },
            "--shards" => this with { Shards = number },
            "--members" => this with { Members = number },
            "--trials" => this with { Trials = number },
            "--settle" => this with { Settle = number },
            "--idle" => this with { Idle = number },
            _ => null,
        };
    }
}
