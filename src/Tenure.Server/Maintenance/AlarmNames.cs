using Tenure.Store;

namespace Tenure.Server.Maintenance;

/// <summary>The names of alarms on pages, as in etcd.</summary>
internal static class AlarmNames
{
    public static string Of(AlarmKind kind) => kind switch
    {
        AlarmKind.NoSpace => "NOSPACE",
        AlarmKind.Corrupt => "CORRUPT",
        AlarmKind.Restored => "RESTORED",
        _ => "NONE",
    };

    /// <summary>The cluster's alarms, and NOSPACE if this member refuses writes without having raised it.</summary>
    public static string[] Active(StoreRoot root, SpaceQuota quota) =>
        [.. root.Alarms.All.Select(alarm => alarm.Kind).Union(quota.IsRefusing ? [AlarmKind.NoSpace] : []).Select(Of)];
}
