namespace Tenure.Raft;

/// <summary>
/// The configurations in a log. The newest one is in effect as soon as it is appended, whether committed or not (§6).
/// If its entry is removed from the log, the previous one is in effect again.
/// </summary>
internal sealed class ConfigurationHistory
{
    /// <summary>The configurations in log order. The first is the one at the log's base, so there is always one.</summary>
    private readonly List<Change> _changes;

    public ConfigurationHistory(LogBase start) => _changes = [new Change(start.Last.Index, start.Configuration)];

    private ConfigurationHistory(ConfigurationHistory other) => _changes = [.. other._changes];

    public Configuration Newest => _changes[^1].Configuration;

    /// <summary>The index of the entry with the <see cref="Newest"/> configuration.</summary>
    public LogIndex NewestIndex => _changes[^1].Index;

    public ConfigurationHistory Copy() => new(this);

    /// <summary>Adds only the first configuration. The others follow from the entries, which the log adds.</summary>
    public void Describe(ref StateHash hash) => _changes[0].Configuration.Describe(ref hash);

    public Configuration At(LogIndex index)
    {
        int change = _changes.FindLastIndex(each => each.Index <= index);
        Invariant.Holds(change >= 0);
        return _changes[change].Configuration;
    }

    public void Append(in Entry entry)
    {
        if (entry.Kind != EntryKind.Configuration) return;

        Configuration? configuration = ConfigurationCodec.TryRead(entry.Data);
        Invariant.Holds(configuration is not null && entry.Index > NewestIndex);
        _changes.Add(new Change(entry.Index, configuration));
    }

    public void TruncateFrom(LogIndex first) => _changes.RemoveAll(change => change.Index >= first);

    /// <summary>Removes what is older than the log's new base, except for the configuration that was in effect there.</summary>
    public void Compact(LogIndex through)
    {
        int first = _changes.FindLastIndex(change => change.Index <= through);
        _changes.RemoveRange(0, first);
    }

    public void Restart(LogBase start)
    {
        _changes.Clear();
        _changes.Add(new Change(start.Last.Index, start.Configuration));
    }

    private readonly record struct Change(LogIndex Index, Configuration Configuration);
}
