using Tenure.Cli.Doctor;

namespace Tenure.Cli.Tests.Doctor;

public sealed class DoctorReportTests
{
    private static readonly Finding[] Findings =
    [
        new(Severity.Broken, "n2 does not respond")
        {
            Check = "members",
            Subject = "n2",
            Details = ["since noon"],
            Rule = "every member responds",
            Advice = "start it",
            Reference = "https://x",
        },
        new(Severity.Note, "a key '\u001b[2J\n' is hot") { Check = "hot-keys" },
        Finding.Unknown("no member reports it") with { Check = "disk" },
        Finding.Ok("n1 leads") with { Check = "leader" },
        Finding.Ok("none") with { Check = "alarms" },
    ];

    [Fact]
    public void People_read_the_problems_and_two_lines_about_the_rest() => DoctorReport.Text(Findings, isVerbose: false).ShouldBe("""
        1 problem, the most severe first:

        BROKEN  n2 does not respond
                - since noon
                rule: every member responds
                do:   start it
                see:  https://x

        note    a key '�[2J ' is hot

        not checked: disk; --verbose says why
        ok: leader, alarms

        """);

    [Fact]
    public void People_can_request_all_values() => DoctorReport.Text([.. Findings.Skip(2)], isVerbose: true).ShouldBe("""
        No problems found.

        unknown disk: no member reports it
        ok      leader: n1 leads
        ok      alarms: none

        """);

    [Fact]
    public void Programs_read_fields_that_never_change() => DoctorReport.Values(Findings[0]).ToJsonString().ShouldBe(
        """{"severity":"broken","check":"members","subject":"n2","seen":"n2 does not respond","details":["since noon"],"rule":"every member responds","advice":"start it","reference":"https://x"}""");
}
