using Tenure.Cli.Doctor;
using static Tenure.Cli.Tests.Doctor.Seen;

namespace Tenure.Cli.Tests.Doctor;

public sealed class JobCheckTests
{
    [Theory]
    [InlineData(100, 3, null, false)]
    [InlineData(100, 2, null, true)]
    [InlineData(100, 0, 0.5, false)]
    [InlineData(100, 0, 10.0, true)]
    [InlineData(5, 0, null, false)]
    [InlineData(0, 0, null, false)]
    public void Jobs_are_reported_if_their_history_stays_and_fills_the_quota_within_a_year(
        long mebibytesPerDay, int compactingMembers, double? keptDays, bool isReported)
    {
        ClusterSnapshot seen = Cluster(
            [.. Enumerable.Range(1, 3).Select(id => Member((ulong)id) with { Compacts = id <= compactingMembers })]);
        JobLoad jobs = new([new FoundJob("sync", WritesPerDay: 2880, mebibytesPerDay << 20)], IsPartial: false, keptDays);

        (seen with { Jobs = Reading<JobLoad>.Found(jobs) }).Problems().ShouldBe(isReported
            ? ["Danger jobs: the history of 1 job grows by about 100 MiB a day, and no regular compaction was found: "
                + "the database is full in about 20 days"]
            : []);
    }
}
