using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;

namespace Tenure.AspNetCore;

/// <summary>Raises Kestrel's HTTP/2 connection window, so that only each request's own window limits it.</summary>
/// <remarks>
/// Nobody reads the body of a request that waits for a leader or an owner. With Kestrel's default, one or two such
/// bodies fill the window of their connection, and no other request on it receives its body. If a handover waits for one
/// of those, neither can continue.
/// </remarks>
internal sealed class ConnectionWindow : IConfigureOptions<KestrelServerOptions>
{
    public void Configure(KestrelServerOptions options) =>
        options.Limits.Http2.InitialConnectionWindowSize = int.MaxValue;
}
