using Microsoft.AspNetCore.Http.Features;
using Tenure.Server.Connections;
using Tenure.Wire.Etcd;

namespace Tenure.Server.Grpc;

/// <summary>A call that arrived as an HTTP request, with the values of its headers.</summary>
internal abstract class HttpCall(IFeatureCollection features) : ServerCall
{
    /// <summary>The header grpc-timeout; null if the caller has no deadline.</summary>
    public string? Timeout => Request.Headers.GrpcTimeout;

    /// <summary>Whether the call shall fail if this member knows no leader.</summary>
    public bool NeedsLeader => Request.Headers[EtcdMetadata.NeedsLeader] == EtcdMetadata.True;

    /// <summary>The token that says which user calls, or null.</summary>
    public string? Token => First(EtcdMetadata.Token) ?? WithoutScheme(First(EtcdMetadata.Authorization)) ?? First(EtcdMetadata.GatewayToken);

    /// <summary>The common name in the client's certificate, or null.</summary>
    public virtual string? CertifiedName => null;

    /// <summary>Cancelled when the client resets the call or its connection is lost.</summary>
    public CancellationToken Aborted => Features.GetRequiredFeature<IHttpRequestLifetimeFeature>().RequestAborted;

    public ClientConnection Client { get; } = features.GetRequiredFeature<ClientConnection>();

    public CallShare Share => field ??= new(Client);

    public IHttpRequestFeature Request { get; } = features.GetRequiredFeature<IHttpRequestFeature>();

    public long SizeOfHeaders { get; } = RequestHeaders.SizeOf(features.GetRequiredFeature<IHttpRequestFeature>());

    protected IFeatureCollection Features { get; } = features;

    private static string? WithoutScheme(string? authorization) => authorization?.Split(' ') is ["Bearer", var token] ? token : authorization;

    private string? First(string header) => Request.Headers[header] is [var value, ..] ? value : null;
}
