using Tenure.Testing;

namespace Tenure.Cli.Tests.Serve;

/// <summary>Lets systemd itself check the units in deploy/systemd.</summary>
[Trait("Category", "All")]
public sealed class SystemdUnitTests
{
    [SkippableTheory]
    [InlineData("tenure.service")]
    [InlineData("tenure-run@.service")]
    public async Task Systemd_finds_nothing_to_say_about_the_unit(string unit)
    {
        string systemd = Installed.Program("systemd-analyze", "systemd");
        using TempFolder folder = new();
        string text = await File.ReadAllTextAsync(Path.Combine(SourceTree.Root, "deploy", "systemd", unit));
        // The command is not installed here.
        text = text.Replace("ExecStart=/usr/local/bin/tenure", "ExecStart=/bin/sh", StringComparison.Ordinal);
        await File.WriteAllTextAsync(folder[unit], text);

        CommandOutput verdict = await Command.RunAsync(systemd, ["verify", folder[unit]]);

        (verdict.ExitCode, verdict.ErrorText).ShouldBe((0, ""));
    }
}
