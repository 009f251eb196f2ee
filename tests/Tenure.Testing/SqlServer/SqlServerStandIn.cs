using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Xml.Linq;

namespace Tenure.Testing;

/// <summary>
/// A stand-in for SQL Server, which shows what the real driver does when a connection is lost. It recognises statements by
/// their text, and has no locks, so it proves nothing about the SQL. Every fence exists, and every other query returns numbers.
/// </summary>
public sealed class SqlServerStandIn : IAsyncDisposable
{
    /// <summary>Occurs in the statements that check a token, in a transaction or on a reopened connection.</summary>
    public const string FenceCheck = "APPLOCK_MODE";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentQueue<(string Text, Func<byte[]?> Respond)> _faults = [];
    private readonly ConcurrentDictionary<string, FencingToken> _fences = [];
    private readonly Lock _gate = new();

    /// <summary>A later stand-in may get the same port, but must not get the same pool.</summary>
    private readonly string _database = $"app{Guid.NewGuid():n}";
    private readonly bool _hasMars;
    private readonly Task _serving;

    public SqlServerStandIn(bool hasMars = false)
    {
        _hasMars = hasMars;
        _listener.Start();
        _serving = Task.Run(AcceptAsync);
    }

    public string ConnectionString =>
        $"Data Source=127.0.0.1,{((IPEndPoint)_listener.LocalEndpoint).Port};Initial Catalog={_database};User ID=any;Password=any;"
        + $"Encrypt=Optional;Connect Timeout=60;Multiple Active Result Sets={_hasMars}";

    /// <summary>The number of the application's INSERT statements that were committed, with or without a transaction.</summary>
    public int CommittedWrites { get; private set; }

    public int BegunTransactions { get; private set; }

    /// <summary>The response to the fence's query about settings and permissions.</summary>
    public string[] Delays { get; init; } = [];

    public bool HasPendingFaults => !_faults.IsEmpty;

    /// <summary>Closes the connection of the next request with this text. Faults occur in the order in which they were added.</summary>
    /// <param name="text">A part of the request.</param>
    /// <param name="successor">A leader that raises the fence at that moment.</param>
    public void LoseConnectionAt(string text, FencingToken? successor = null)
    {
        _faults.Enqueue((text, Respond));

        byte[]? Respond()
        {
            if (successor is not null) Raise(successor);
            return null;
        }
    }

    /// <summary>Responds to the next request with this text with the error of an Azure SQL database that is unavailable.</summary>
    public void FailAt(string text) => _faults.Enqueue((text, () => TdsResponse.Error(40613, "The database is not available.")));

    public void Raise(FencingToken token) =>
        _fences.AddOrUpdate(Uri.EscapeDataString(token.Scope), token, (_, stored) => token > stored ? token : stored);

    /// <summary>Throws if a client has sent something that the stand-in does not know.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        using (_stopping)
        using (_listener) await _serving;
    }

    private async Task AcceptAsync()
    {
        List<Task> sessions = [];
        try
        {
            while (true) sessions.Add(ServeAsync(await _listener.AcceptSocketAsync(_stopping.Token)));
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(sessions);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        await using NetworkStream stream = new(socket, ownsSocket: true);
        TdsChannel channel = new(stream);
        int? uncommitted = null;
        try
        {
            while (true)
            {
                TdsRequest request = await channel.ReceiveAsync(_stopping.Token);
                byte[]? response;
                lock (_gate) response = Respond(request, ref uncommitted);
                if (response is null) return;
                await channel.SendAsync(response, _stopping.Token);
            }
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The client has left, or the test is over.
        }
    }

    /// <summary>Returns null to close the connection.</summary>
    /// <param name="request">The request.</param>
    /// <param name="uncommitted">The number of writes in the session's transaction; null if it has none.</param>
    private byte[]? Respond(TdsRequest request, ref int? uncommitted)
    {
        if (_faults.TryPeek(out var fault) && request.Has(fault.Text) && _faults.TryDequeue(out _)) return fault.Respond();
        switch (request.Text)
        {
            case TdsRequest.PreLogin: return TdsResponse.PreLogin(_hasMars);
            case TdsRequest.Login: return TdsResponse.LoggedIn(_database);
            case TdsRequest.Attention: return TdsResponse.Cancelled;
            case TdsRequest.Save: return TdsResponse.Empty;
            case TdsRequest.Begin:
                (uncommitted, BegunTransactions) = (0, BegunTransactions + 1);
                return TdsResponse.Begun;
            case TdsRequest.Commit:
                (uncommitted, CommittedWrites) = (null, CommittedWrites + uncommitted!.Value);
                return TdsResponse.Committed;
            case TdsRequest.Rollback:
                uncommitted = null;
                return TdsResponse.RolledBack;
        }

        if (request.Has("HAS_PERMS_BY_NAME")) return TdsResponse.Rows([.. Delays.Select(delay => new object?[] { delay })]);
        if (request.Parameters.TryGetValue("@scope", out object? scope)) return RespondToFence(request, (string)scope);
        if (!request.Has("INSERT")) return request.Has("COUNT(") ? TdsResponse.Rows([[2]]) : TdsResponse.Rows([1], [2]);
        if (uncommitted is null) CommittedWrites++;
        else uncommitted++;
        return request.Has("OUTPUT") ? TdsResponse.Rows([[CommittedWrites + (uncommitted ?? 0)]]) : TdsResponse.OneRowChanged;
    }

    private byte[] RespondToFence(TdsRequest request, string scope)
    {
        // It lists no sessions: the test decides which connection is lost.
        if (request.Has("request_session_id") || request.Has("resource_type")) return TdsResponse.Empty;
        IEnumerable<XElement>? batch = ((XElement?)request.Parameters.GetValueOrDefault("@batch"))?.Elements();
        if (request.Has("SET number"))
        {
            foreach (string token in batch?.Select(row => row.Attribute("token")!.Value) ?? [(string)request.Parameters["@token"]])
                Raise(FencingToken.Parse(token));
            return TdsResponse.OneRowChanged;
        }

        return batch is null
            ? TdsResponse.Rows(Row(scope, 0L))
            : TdsResponse.Rows([.. batch.Select(row => row.Attribute("scope")!.Value).Select(partition => Row(partition, partition))]);

        object?[] Row(string key, object last) =>
            _fences.TryGetValue(key, out FencingToken? token) ? [1, token.Number, token.ToString(), last] : [1, 0L, null, last];
    }
}
