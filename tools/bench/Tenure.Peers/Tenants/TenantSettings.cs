namespace Tenure.Peers.Tenants;

/// <summary>The command line of the command <c>tenants</c>.</summary>
/// <param name="Requests">How many requests all deployments together get at least.</param>
/// <param name="Idle">For how many seconds an idle group is measured.</param>
/// <param name="Hold">For how many milliseconds a starting work holds a connection.</param>
internal sealed record TenantSettings(
    string[] Parts, int Tenants = 2000, int Members = 5, int Trials = 3, int Deployments = 20, int Requests = 100_000,
    int Idle = 20, int Hold = 50)
{
    public const string Usage = "tenants [deploy] [stuck] [leave] [idle] [start] [--tenants N] [--members N] "
        + "[--trials N] [--deployments N] [--requests N] [--idle SECONDS] [--hold MILLISECONDS]";

    /// <summary>With fewer tenants for each member, their hashes could leave a member without its share.</summary>
    public const int MinShare = 20;

    /// <summary>Returns null if the arguments are not valid.</summary>
    public static TenantSettings? Parse(string[] arguments)
    {
        string[] parts = [.. arguments.TakeWhile(TenantComparison.Parts.ContainsKey)];
        TenantSettings? settings = new(parts is [] ? [.. TenantComparison.Parts.Keys] : parts);
        foreach (string[] flag in arguments[parts.Length..].Chunk(2)) settings = settings?.With(flag);
        if (settings is null) return null;
        return settings.Members >= 2 && settings.Tenants / settings.Members >= MinShare ? settings : null;
    }

    private TenantSettings? With(string[] flag)
    {
        if (flag is not [var name, var text] || !int.TryParse(text, out int number) || number <= 0) return null;
        return name switch
        {
            "--tenants" => this with { Tenants = number },
            "--members" => this with { Members = number },
            "--trials" => this with { Trials = number },
            "--deployments" => this with { Deployments = number },
            "--requests" => this with { Requests = number },
            "--idle" => this with { Idle = number },
            "--hold" => this with { Hold = number },
            _ => null,
        };
    }
}
