using System.Reflection;
using System.Text.RegularExpressions;

namespace Tenure.EndToEnd.Tests.Doctor;

/// <summary>Each advice of the doctor has a test with <see cref="FollowsAdviceAttribute"/>, or a reason here why it has none.</summary>
public sealed partial class AdviceListTests
{
    private const string Hardware = "it needs other hardware, or a change to the machine";
    private const string Search = "it names where to search for a cause, and no action";
    private const string Application = "it needs a change to the operator's application";

    private static readonly Dictionary<string, string> Untested = new()
    {
        ["a faster, dedicated disk"] = Hardware,
        ["set their clocks with NTP"] = Hardware,
        ["use TLS where the server has it"] = "the finding needs a server beyond this machine",
        ["upgrade to {"] = "it needs releases of etcd that the tests do not have",
        ["a new leader sends it"] = "it needs a leader that ignores a follower's rejections, which no supported release does",
        ["run the command again"] = "the finding lasts only for one election timeout",
        ["check the network between"] = Search,
        ["check the members' logs"] = Search,
        ["read the reason in its log"] = Search,
        ["repair the members that report"] = Search,
        ["check its disk and CPU"] = Search,
        ["check for a busy CPU"] = Search,
        ["see the checks round-trips"] = Search,
        ["keep counters, heartbeats and progress elsewhere"] = Application,
        ["if these are counters or heartbeats"] = Application,
        ["let each process have one lease"] = Application,
        ["use fewer writers at once"] = Application,
        ["request longer leases"] = Application,
    };

    [Fact]
    public void Each_advice_is_followed_by_a_test_or_has_a_reason_why_not()
    {
        string[] advice = [.. Directory.GetFiles(
            Path.Combine(SourceTree.Root, "src", "Tenure.Cli", "Doctor"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(file => Assignment().Matches(File.ReadAllText(file)).Select(found => found.Value))];
        string[] words = [.. Untested.Keys, .. typeof(AdviceListTests).Assembly.GetTypes()
            .SelectMany(type => type.GetMethods())
            .SelectMany(method => method.GetCustomAttribute<FollowsAdviceAttribute>()?.Words ?? [])];

        advice.Where(text => !words.Any(text.Contains))
            .ShouldBeEmpty("write a test that follows this advice, and mark it with [FollowsAdvice]");
        words.Where(some => !advice.Any(text => text.Contains(some, StringComparison.Ordinal)))
            .ShouldBeEmpty("no advice has these words any more");
    }

    /// <summary>An assignment, with the lines that continue its text.</summary>
    [GeneratedRegex(@"\bAdvice =\s+.*(\n\s*[+?:] \$?"".*)*")]
    private static partial Regex Assignment();
}
