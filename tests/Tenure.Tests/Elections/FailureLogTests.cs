using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Elections;

/// <summary>Several elections with one log. <see cref="ReadRetryTests"/> has the rules for a single one.</summary>
public sealed class FailureLogTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly LineLog _log = new();
    private readonly FailureLog _first;
    private readonly FailureLog _second;

    public FailureLogTests()
    {
        _first = new FailureLog("a", _log, _time);
        _second = new FailureLog("b", _log, _time);
    }

    private IEnumerable<LogLevel> Levels => _log.Lines.Select(line => line.Level);

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData("10.0.0.1: refused", 29, LogLevel.Debug)]
    [InlineData("10.0.0.1: refused", 30, LogLevel.Warning)]
    [InlineData("10.0.0.2: refused", 0, LogLevel.Warning)]
    [InlineData("10.0.0.1: wrong password", 0, LogLevel.Warning)]
    public void Only_what_another_election_has_just_logged_is_a_detail(string reason, int seconds, LogLevel level)
    {
        _first.For("10.0.0.1: refused").RenewalFailed("a", "10.0.0.1: refused");
        _time.Pause(TimeSpan.FromSeconds(seconds));
        _second.For(reason).RenewalFailed("b", reason);

        Levels.ShouldBe([LogLevel.Warning, level]);
    }

    [Fact]
    public void A_failure_that_is_only_a_detail_hides_no_other()
    {
        new FailureLog("a.seat-1", new DetailLog(_log), _time).For("refused").RenewalFailed("a.seat-1", "refused");
        _second.For("refused").RenewalFailed("b", "refused");

        Levels.ShouldBe([LogLevel.Debug, LogLevel.Warning]);
    }

    [Fact]
    public void A_failure_is_new_again_after_its_own_requests_have_succeeded()
    {
        _first.For("refused").RenewalFailed("a", "refused");
        _first.For("refused").CampaignFailed("a", "refused");
        _first.Recovered(nameof(LogMessages.RenewalFailed));
        _first.For("refused").RenewalFailed("a", "refused");
        _first.For("refused").CampaignFailed("a", "refused");

        Levels.ShouldBe([LogLevel.Warning, LogLevel.Warning, LogLevel.Warning, LogLevel.Debug]);
    }
}
