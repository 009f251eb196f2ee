using Google.Protobuf;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// Sends calls to one server that speaks etcd's API. In production it uses the network, and in the simulator it reaches
/// a simulated member. Every failure is an <see cref="EtcdException"/>.
/// </summary>
internal interface IEtcdChannel : IDisposable
{
    Uri Endpoint { get; }

    /// <summary>The server's name in messages.</summary>
    string Name { get; }

    /// <summary>Sends one request and returns one response. For a stream, it returns the first response.</summary>
    Task<TResponse> CallAsync<TResponse>(
        string method, IMessage request, MessageParser<TResponse> parser, TimeSpan timeout, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>;

    /// <summary>Creates one watch. Nothing is sent before the first read.</summary>
    IEtcdWatch Watch(WatchCreateRequest request);

    /// <summary>
    /// Drops the connection and every call on it. Use it for a server that accepts requests but does not respond,
    /// because other callers would notice that only after a long time.
    /// </summary>
    void Reset();
}

/// <summary>A watch that continues until it fails. Disposing of it also ends it at the server.</summary>
internal interface IEtcdWatch : IAsyncDisposable
{
    /// <summary>Returns the next message, or null if the server ended the watch without an error.</summary>
    Task<WatchResponse?> ReadAsync(CancellationToken cancellationToken);
}
