using Tenure.Node;
using Tenure.Node.Snapshots;
using Tenure.Server.Grpc;
using Tenure.Store;

namespace Tenure.Server.Access;

/// <summary>Finds out who makes a call: the user of its token, or else the user that the client's certificate names.</summary>
/// <param name="trustsCertificates">Whether the server has checked the certificates of its clients.</param>
internal sealed class Callers(IClusterNode node, LoginTokens tokens, bool trustsCertificates)
{
    /// <summary>Prepares a call. <see cref="AuthorizingNode"/> decides by which rules its caller is checked.</summary>
    public void Admit(HttpCall call)
    {
        AccessRules rules = node.Root.Access;
        string? token = call.Token;
        // Users may be enabled although this member does not know it yet, so a token or a certificate is always kept.
        if (!rules.IsEnabled && token is null && !trustsCertificates) return;

        CallIdentity identity = new(call.Client.Address, present =>
            token is not null
                ? tokens.Recognise(token, present, RevisionClock.IsRecovered(node.Root))
                : Caller.Certified((trustsCertificates ? call.CertifiedName : null) ?? ""));
        identity.Enter();
        // The first request of a stream may come after the end of its token.
        if (rules.IsEnabled) identity.Find(rules);
    }
}
