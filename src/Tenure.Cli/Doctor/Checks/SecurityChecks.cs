using Tenure.Cli.Output;

namespace Tenure.Cli.Doctor.Checks;

internal static class SecurityChecks
{
    /// <summary>What leaves the machine is encrypted.</summary>
    public static IEnumerable<Finding> Encryption(ClusterSnapshot seen)
    {
        string[] open = [.. seen.Members
            .Select(member => member.View.Response.Url)
            .Where(url => Uri.TryCreate(url, UriKind.Absolute, out Uri? address) && address is { Scheme: "http", IsLoopback: false })];
        yield return open.Length == 0
            ? Finding.Ok("no plain HTTP beyond this machine")
            : new Finding(Severity.Note, $"plain HTTP beyond this machine: {Figures.Names(open)}")
            {
                Rule = "anyone who can reach or observe this network can read and change all keys",
                Advice = "use TLS where the server has it, or a private network",
            };
    }
}
