namespace Tenure.Etcd;

/// <summary>
/// The channels to a cluster's members, and which of them is tried next. Members that the user named always stay.
/// Members that the cluster announced stay only as long as the cluster announces them. Otherwise a removed member would
/// cost a timeout in every round.
/// </summary>
internal sealed class EtcdMembers : IDisposable
{
    private readonly Lock _gate = new();
    private readonly IEtcdChannel[] _named;
    private IEtcdChannel[] _all;
    private IEtcdChannel _current;

    public EtcdMembers(IEnumerable<IEtcdChannel> named, Random random)
    {
        _all = _named = [.. named];
        _current = _all[random.Next(_all.Length)]; // Start at a random member, so that many candidates spread over all members.
    }

    public IReadOnlyList<IEtcdChannel> All => Volatile.Read(ref _all);

    public IEtcdChannel Current => Volatile.Read(ref _current);

    public bool IsNamed(Uri endpoint) => _named.Any(channel => channel.Endpoint == endpoint);

    /// <summary>Moves on to the next member, unless another call has already done so.</summary>
    public void GoOnFrom(IEtcdChannel failed)
    {
        lock (_gate)
        {
            if (_current == failed) _current = _all[(Array.IndexOf(_all, failed) + 1) % _all.Length];
        }
    }

    /// <summary>Adds a member that the cluster announced, unless it is already known.</summary>
    public bool TryAdd(IEtcdChannel discovered)
    {
        lock (_gate)
        {
            if (_all.Any(known => known.Endpoint == discovered.Endpoint)) return false;
            _all = [.. _all, discovered];
            return true;
        }
    }

    /// <summary>Removes the announced members that the cluster no longer announces.</summary>
    public void Keep(IReadOnlySet<Uri> discovered)
    {
        IEtcdChannel[] gone;
        lock (_gate)
        {
            gone = [.. _all.Except(_named).Where(channel => !discovered.Contains(channel.Endpoint))];
            _all = [.. _all.Except(gone)];
            if (gone.Contains(_current)) _current = _all[0];
        }

        foreach (IEtcdChannel channel in gone) channel.Dispose();
    }

    public void Dispose()
    {
        foreach (IEtcdChannel channel in All) channel.Dispose();
    }
}
