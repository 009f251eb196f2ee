using Tenure.Explain.Events;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Tests;

/// <summary>An incident's logs may come from any release, so a reworded message must mean what it meant.</summary>
public sealed class EarlierWordingTests
{
    [Theory]
    [InlineData("Election 'r': 'a' {0}", "stands for election", "is campaigning", "Campaigned")]
    [InlineData(
        "Election 'r': the leader's work has {0}; resigning the leadership with token 4",
        "ended",
        "finished",
        "Resigned")]
    [InlineData(
        "Election 'r': this process {0} for at least 00:00:13 while it led with token 4",
        "stood still",
        "was paused",
        "PauseEnded")]
    [InlineData("This member {0}.", "was told to stop", "received a stop signal", "Stopping")]
    [InlineData("This member {0} for 5100 ms. Its process was too busy.", "stood still", "was paused", "Late")]
    public void Both_wordings_are_the_same_event(string message, string earlier, string current, string kind)
    {
        foreach (string words in new[] { earlier, current })
        {
            LogFile file = new("app.log", new DateOnly(2026, 12, 23));

            file.Read($"12:00:01 info: Tenure.Node[1] {message.Replace("{0}", words, StringComparison.Ordinal)}");

            file.Events.ShouldHaveSingleItem(words).Kind.ShouldBe(Enum.Parse<EventKind>(kind));
        }
    }
}
