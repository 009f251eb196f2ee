using System.IO.Pipelines;
using Google.Protobuf;
using Microsoft.AspNetCore.Http.Features;
using Tenure.Server.Connections;
using Tenure.Server.Responses;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>A call that arrived as an HTTP request, with the values of its headers.</summary>
internal abstract class HttpCall(IFeatureCollection features) : ServerCall
{
    private ResponseHold? _hold;
    private int _bufferedBytes;

    /// <summary>Whether this call has borrowed one of the <see cref="SpareBuffers"/> until the end of its next flush.</summary>
    private bool _hasSpareBuffer;

    /// <summary>Whether the call shall fail if this member knows no leader.</summary>
    public bool NeedsLeader => Metadata(EtcdMetadata.NeedsLeader) == EtcdMetadata.True;

    /// <summary>Whether the call shall fail if this member lags.</summary>
    public bool RefusesLag => Metadata(EtcdMetadata.RefusesLag) == EtcdMetadata.True;

    /// <summary>The token that says which user calls, or null.</summary>
    public string? Token => Metadata(EtcdMetadata.Token) ?? WithoutScheme(Metadata(EtcdMetadata.Authorization));

    /// <summary>Whether the client is written in Go, and so probably is etcd's own.</summary>
    public bool IsFromGo => $"{Request.Headers.UserAgent}".Contains("grpc-go/", StringComparison.Ordinal);

    /// <summary>The common name in the client's certificate, or null.</summary>
    public virtual string? CertifiedName => null;

    /// <summary>Cancelled when the client resets the call or its connection is lost.</summary>
    public CancellationToken Aborted => Features.GetRequiredFeature<IHttpRequestLifetimeFeature>().RequestAborted;

    public ClientConnection Client { get; } = features.GetRequiredFeature<ClientConnection>();

    public CallShare Share => field ??= new(Client);

    public ResponseHold Hold => _hold ??= new(Client);

    public IHttpRequestFeature Request { get; } = features.GetRequiredFeature<IHttpRequestFeature>();

    public long SizeOfHeaders { get; } = RequestHeaders.SizeOf(features.GetRequiredFeature<IHttpRequestFeature>());

    protected IFeatureCollection Features { get; } = features;

    protected PipeWriter Body => field ??= Features.GetRequiredFeature<IHttpResponseBodyFeature>().Writer;

    /// <inheritdoc cref="ResponseHold.IsInsideMessage"/>
    protected bool IsInsideMessage => _hold?.IsInsideMessage == true;

    /// <summary>Whether a message was written, and is not flushed yet.</summary>
    protected bool HasBuffered => _bufferedBytes > 0;

    /// <summary>About how many bytes this format needs for one byte of protobuf.</summary>
    protected virtual int Expansion => 1;

    public override ResponseStream<T> Responses<T>() => new HttpResponseStream<T>(this);

    public override void HoldRoot() => Client.All.Responses.HoldRoot(Hold);

    public override ValueTask RespondAsync(IMessage message) => SendAsync(message, isOnly: true, Cancellation);

    /// <summary>
    /// Sends a message: at once if it is short and there is room for it, and otherwise in parts. A small only one needs
    /// no flush, because it leaves when the call ends.
    /// </summary>
    public ValueTask SendAsync(IMessage message, bool isOnly, CancellationToken cancellationToken)
    {
        int length = message.CalculateSize();
        WaitingMessage? waiting = null;
        bool isLong = length > ResponseHold.PartLength / Expansion || message is LazyMessage { IsCostly: true };
        if (isLong || !WaitingMessage.TryCount(Features, length * Expansion, ref waiting))
            return Hold.SendAsync(message, WriteInSteps(message, length, isOnly), Body, cancellationToken);

        try
        {
            Write(message, length, isOnly);
        }
        catch
        {
            waiting?.Dispose();
            throw;
        }

        return isOnly && waiting is null ? ValueTask.CompletedTask : FlushAsync(waiting, cancellationToken);
    }

    /// <inheritdoc cref="ResponseStream{T}.BufferAsync"/>
    public async ValueTask BufferAsync(IMessage message, CancellationToken cancellationToken)
    {
        int length = message.CalculateSize();
        long bytes = ((long)length + GrpcFrame.PrefixLength) * Expansion;
        bool isShort = bytes <= WaitingMessage.Small && message is not LazyMessage;
        if (!isShort || !TryMakeRoomFor(bytes)) await FlushAsync(cancellationToken);
        if (!isShort)
        {
            await SendAsync(message, isOnly: false, cancellationToken);
            return;
        }

        Write(message, length, isOnly: false);
        _bufferedBytes += (int)bytes;
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        if (_bufferedBytes > 0) await FlushAsync(waiting: null, cancellationToken);
        ReturnSpareBuffer();
    }

    /// <summary>Gives back all memory that the call has kept.</summary>
    public void Release()
    {
        Share.End();
        ReturnSpareBuffer();
        _hold?.Release();
    }

    /// <summary>Reads the header grpc-timeout. Returns the call's status if the header ends it at once.</summary>
    /// <param name="timeout">Null if the caller has no deadline.</param>
    public abstract GrpcStatus? ReadTimeout(out TimeSpan? timeout);

    /// <summary>Returns the first value of the call's metadata with this name, or null.</summary>
    protected virtual string? Metadata(string name) => Request.Headers[name] is [var value, ..] ? value : null;

    /// <summary>Writes a whole message to the <see cref="Body"/>.</summary>
    /// <param name="length">Its length in protobuf.</param>
    /// <param name="isOnly">Whether it is the response of a call that has exactly one.</param>
    protected abstract void Write(IMessage message, int length, bool isOnly);

    /// <summary>Does the same in steps. Each returns how many bytes it has written.</summary>
    protected abstract IEnumerable<int> WriteInSteps(IMessage message, int length, bool isOnly);

    private bool TryMakeRoomFor(long bytes)
    {
        if (_bufferedBytes + bytes <= WaitingMessage.Small) return true;
        _hasSpareBuffer = _hasSpareBuffer || Client.All.SpareBuffers.TryBorrow();
        return _hasSpareBuffer && _bufferedBytes + bytes <= SpareBuffers.Bytes;
    }

    private void ReturnSpareBuffer()
    {
        if (_hasSpareBuffer) Client.All.SpareBuffers.Return();
        _hasSpareBuffer = false;
    }

    private ValueTask FlushAsync(WaitingMessage? waiting, CancellationToken cancellationToken)
    {
        _bufferedBytes = 0;
        ValueTask sent = WaitingMessage.SentAsync(waiting, Body, unwritten: null, cancellationToken);
        return _hold is { IsSeries: true } && !sent.IsCompleted ? _hold.WaitForClientAsync(sent) : sent;
    }

    private static string? WithoutScheme(string? authorization) =>
        authorization?.Split(' ') is ["Bearer", var token] ? token : authorization;
}
