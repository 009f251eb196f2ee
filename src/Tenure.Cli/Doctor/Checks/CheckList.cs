namespace Tenure.Cli.Doctor.Checks;

/// <summary>
/// All checks, with their names in the manual and in the output. Programs read these names, so they never change. What
/// is equally bad is reported in this order.
/// </summary>
internal static class CheckList
{
    private static readonly (string Name, Func<ClusterSnapshot, IEnumerable<Finding>> Find)[] All =
    [
        ("links", LinkChecks.LargePackets),
        ("condition", MemberChecks.Condition),
        ("leader", LeaderChecks.Leader),
        ("alarms", SpaceChecks.Alarms),
        ("members", MemberChecks.Silent),
        (CertificateChecks.Name, CertificateChecks.Expiry),
        ("elections", LeaseChecks.Elections),
        ("known-bugs", VersionChecks.KnownBugs),
        ("voters", MemberChecks.Voters),
        ("learners", MemberChecks.Learners),
        ("lag", MemberChecks.Lag),
        ("overload", LoadChecks.Overload),
        ("quota", SpaceChecks.Quota),
        ("jobs", JobChecks.History),
        ("round-trips", TimingChecks.RoundTrips),
        ("pauses", TimingChecks.Pauses),
        ("timeouts", TimingChecks.Timeouts),
        ("disk", TimingChecks.Disk),
        ("leader-changes", LeaderChecks.Changes),
        ("leases", LeaseChecks.Leases),
        ("hot-keys", KeyChecks.HotKeys),
        ("clocks", ClockChecks.Clocks),
        ("versions", VersionChecks.Mixed),
        ("fragmentation", SpaceChecks.Fragmentation),
        ("encryption", SecurityChecks.Encryption),
    ];

    /// <summary>Runs all checks, and returns the worst findings first.</summary>
    public static IReadOnlyList<Finding> Run(ClusterSnapshot seen) =>
        [.. All.SelectMany(check => check.Find(seen).Select(finding => finding with { Check = check.Name }))
            .OrderByDescending(finding => finding.Severity)];
}
