using Tenure.Node;
using Tenure.Store;
using Tenure.Wire.Protos;

namespace Tenure.Server.Services;

/// <summary>Creates the header of every response.</summary>
internal sealed class ResponseHeaders(IClusterNode node)
{
    /// <param name="revision">The revision of the root or the command's result that decided the response. Clients fence
    /// with it, and watch from it.</param>
    public ResponseHeader At(Revision revision)
    {
        ResponseHeader header = WithoutRevision();
        header.Revision = revision.Value;
        return header;
    }

    /// <summary>Returns the header for responses about members, which contain no revision.</summary>
    public ResponseHeader WithoutRevision()
    {
        NodeStatus status = node.Status;
        return new() { ClusterId = status.ClusterId, MemberId = status.Member.Value, RaftTerm = status.Term.Value };
    }
}
