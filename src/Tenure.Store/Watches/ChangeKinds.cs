namespace Tenure.Store;

/// <summary>The changes that a watcher wants.</summary>
[Flags]
internal enum ChangeKinds : byte
{
    None = 0,
    Puts = 1,
    Deletions = 2,
    All = Puts | Deletions,
}

internal static class ChangeKindsExtensions
{
    public static bool Include(this ChangeKinds kinds, KeyValue change) =>
        (kinds & (change.IsTombstone ? ChangeKinds.Deletions : ChangeKinds.Puts)) != 0;
}
