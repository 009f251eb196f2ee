using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;

namespace Tenure.AspNetCore;

/// <summary>Leaves HTTP/2's flow control to the window of each request (RFC 9113, 5.2).</summary>
/// <remarks>
/// Nobody reads the body of a request that waits for a leader or an owner. With Kestrel's default, one or two such
/// bodies fill the window of their connection, and no other request on it receives its body. If a handover waits for one
/// of those, neither can continue. A request still buffers less than one of HTTP/1.1 does.
/// </remarks>
internal sealed class ConnectionWindow : IConfigureOptions<KestrelServerOptions>
{
    public void Configure(KestrelServerOptions options) =>
        options.Limits.Http2.InitialConnectionWindowSize = int.MaxValue;
}
