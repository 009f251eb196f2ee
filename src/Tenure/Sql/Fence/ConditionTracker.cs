using System.Data.Common;
using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>
/// Records whether a connection's last condition may have failed because the database had lost the token. The row cannot
/// show it: by the time the caller checks, another thread may have raised the fence again.
/// </summary>
internal sealed class ConditionTracker
{
    /// <summary>One lock for all objects, because a group has one for each partition. It is held only for a few fields.</summary>
    private static readonly Lock Gate = new();

    /// <summary>For each connection, <see cref="Restores"/> when it got its last condition. Null before the first.</summary>
    private ConditionalWeakTable<DbConnection, StrongBox<int>>? _issued;

    private int _restores;
    private bool _isTokenLost;

    /// <summary>How often a lost token has been stored again.</summary>
    public int Restores
    {
        get
        {
            lock (Gate) return _restores;
        }
    }

    /// <summary>The token of the last condition.</summary>
    public FencingToken? Token { get; private set; }

    public void Track(DbConnection connection, FencingToken token)
    {
        LazyInitializer.EnsureInitialized(ref _issued, () => []).GetOrCreateValue(connection).Value = Restores;
        Token = token;
    }

    /// <summary>Call this before the token is stored again, so that no other thread finds the token first.</summary>
    public void OnTokenLost()
    {
        lock (Gate) _isTokenLost = true;
    }

    public void OnTokenStored()
    {
        lock (Gate)
        {
            if (_isTokenLost) _restores++;
            _isTokenLost = false;
        }
    }

    /// <summary>Returns true once for a restore that followed the connection's last condition.</summary>
    /// <param name="connection">The connection of the statement.</param>
    /// <param name="fallback">The count to compare with if the condition was made for another connection.</param>
    public bool TakeMissedRestore(DbConnection connection, int fallback)
    {
        int before = _issued is not null && _issued.TryGetValue(connection, out StrongBox<int>? issued) ? issued.Value : fallback;
        _issued?.Remove(connection);
        return before != Restores;
    }
}
