using Tenure.Raft;

namespace Tenure.Simulator.Search.Raft;

internal static class EntryExtensions
{
    /// <summary>Compares the data of two entries. The equality of records would only compare references.</summary>
    public static bool IsSameAs(this Entry entry, Entry other) =>
        entry.Position == other.Position && entry.Kind == other.Kind && entry.Data.Span.SequenceEqual(other.Data.Span);
}
