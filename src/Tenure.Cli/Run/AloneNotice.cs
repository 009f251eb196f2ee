namespace Tenure.Cli.Run;

/// <summary>Warns a user who chose no backend that other machines do not take part in the election.</summary>
internal static class AloneNotice
{
    /// <summary>Variables that name a service. We read each of them only if the user has chosen that service.</summary>
    private static readonly (string Variable, string Backend)[] Unread =
    [
        ("TENURE_POSTGRES", "postgres"),
        ("TENURE_REDIS", "redis"),
        ("CONSUL_HTTP_ADDR", "consul"),
        ("KUBECONFIG", "kubernetes"),
    ];

    public static void Write(string election)
    {
        string unread = string.Concat(Unread
            .Where(place => Environment.GetEnvironmentVariable(place.Variable) is not null)
            .Select(place => $" ({place.Variable} is read only with --backend {place.Backend})"));
        Console.Error.WriteLine(
            $"tenure: '{OneLine.Of(election)}' works only among the processes of {OwnMachine.Reach}; "
            + $"choose a backend that all share with --backend or --endpoints{unread}, or confirm this one with --backend local");
    }
}
