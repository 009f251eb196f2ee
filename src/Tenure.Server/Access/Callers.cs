using Tenure.Node;
using Tenure.Server.Grpc;
using Tenure.Store;

namespace Tenure.Server.Access;

/// <summary>Finds out who makes a call: the user of its token, or else the user that the client's certificate names.</summary>
/// <param name="trustsCertificates">Whether the server has checked the certificates of its clients.</param>
internal sealed class Callers(IClusterNode node, LoginTokens tokens, bool trustsCertificates)
{
    /// <summary>Prepares a call. The result is null, or something that the call must wait for.</summary>
    public Task? Admit(HttpCall call, GrpcMethod method)
    {
        AccessRules rules = node.Root.Access;
        string? token = call.Token;
        // Users may be enabled while a stream is open.
        if (!rules.IsEnabled && token is null && !method.IsStream) return null;

        string? name = trustsCertificates ? call.CertifiedName : null;
        CallIdentity identity = new(call.Client.Address, present =>
            token is not null ? tokens.Recognise(token, present) : name is not null ? Caller.Certified(name) : Caller.Anonymous);
        identity.Enter();
        return rules.IsEnabled && IsNews(identity.Find(rules), rules) ? CatchUpAsync(call.Cancellation) : null;
    }

    /// <summary>Whether another member may know this caller, because it knows newer rules.</summary>
    private static bool IsNews(Caller caller, AccessRules rules) =>
        caller == Caller.Unproven || (caller.KnownAt > rules.Revision && !caller.IsCertified);

    private async Task CatchUpAsync(CancellationToken cancellation)
    {
        try
        {
            await node.ReadAsync(cancellation);
        }
        catch (NodeException)
        {
            // Without a quorum there are no newer rules. Some methods answer also then.
        }
    }
}
