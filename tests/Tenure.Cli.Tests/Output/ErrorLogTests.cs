using Microsoft.Extensions.Logging;
using Tenure.Cli.Output;

namespace Tenure.Cli.Tests.Output;

public sealed class ErrorLogTests
{
    private readonly StringWriter _output = new() { NewLine = "\n" };
    private readonly ErrorLog _log;

    public ErrorLogTests() => _log = new ErrorLog(_output);

    [Fact]
    public void Failures_that_take_turns_are_reported_once_each()
    {
        for (int round = 0; round < 3; round++)
        {
            Warn(4, "no campaign");
            Warn(6, "no release");
        }

        _output.ToString().ShouldBe("tenure: no campaign\ntenure: no release\n");
    }

    [Fact]
    public void A_failure_is_reported_again_when_it_changes_or_comes_back()
    {
        Warn(4, "refused");
        Warn(4, "timed out");
        _log.Log(LogLevel.Information, 1, "leads", null, (text, _) => text);
        Warn(4, "timed out");

        _output.ToString().ShouldBe("tenure: refused\ntenure: timed out\ntenure: timed out\n");
    }

    private void Warn(int kind, string failure) => _log.Log(LogLevel.Warning, kind, failure, null, (text, _) => text);
}
