using Tenure.Protocols.Schedules;
using Tenure.Repair;
using Tenure.Tests.Records;

namespace Tenure.Tests.Schedules;

/// <summary>The check of a repair's permissions, on a stand-in for a store that permits only the job's own record.</summary>
public sealed class RecordAccessTests
{
    [Fact]
    public async Task A_damaged_record_is_no_refusal()
    {
        StandInRecord record = new() { Text = "damaged", Refuses = () => throw new UnauthorizedAccessException() };
        StandInRecord other = new() { BeforeRead = () => throw new UnauthorizedAccessException() };
        using LeaderElection election =
            RecordElection.Create("job", name => name.EndsWith(ScheduleFormat.Key, StringComparison.Ordinal) ? record : other);

        await Should.NotThrowAsync(RecordAccess.RequestAsync(election, CancellationToken.None));

        record.Text.ShouldBe("damaged");
    }
}
