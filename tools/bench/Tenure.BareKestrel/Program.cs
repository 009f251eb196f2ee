using System.Net;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Tenure.BareKestrel;

// Listens on a free port of the loopback interface, prints its URL, and serves until it is killed.
KestrelServerOptions options = new() { AddServerHeader = false };
options.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2);
(options.Limits.MinRequestBodyDataRate, options.Limits.MinResponseDataRate) = (null, null);
SocketTransportFactory sockets = new(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance);
using KestrelServer server = new(Options.Create(options), sockets, NullLoggerFactory.Instance);
await server.StartAsync(new ConstantApplication(), CancellationToken.None);
Console.WriteLine(server.Features.GetRequiredFeature<IServerAddressesFeature>().Addresses.Single());
await Task.Delay(Timeout.Infinite);
