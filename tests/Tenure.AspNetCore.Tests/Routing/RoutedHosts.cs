using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.InMemory;
using Tenure.Leases;

namespace Tenure.AspNetCore.Tests;

/// <summary>Replicas and gateways on real ports, with their records in memory.</summary>
public abstract class RoutedHosts : IAsyncLifetime
{
    private static readonly Lazy<X509Certificate2> Certificate = new(CreateCertificate);

    private readonly ConcurrentDictionary<string, InMemoryRecord> _records = [];
    private readonly List<WebApplication> _hosts = [];
    private readonly List<PortLease> _ports = [];
    private readonly LineLog _log = new(LogLevel.Warning);
    private int _served;

    protected HttpClient Client { get; } = new(Trust(new SocketsHttpHandler()));

    /// <summary>Whether the hosts serve leader-only endpoints instead of those of owners.</summary>
    protected bool HasLeader { get; set; }

    /// <summary>Whether a host without work would follow a leader within seconds.</summary>
    protected bool NoticesVacancy { get; set; }

    /// <summary>With TLS, the hosts forward over HTTP/2.</summary>
    protected bool HasTls { get; set; }

    /// <summary>How often the endpoint has run.</summary>
    protected int Served => Volatile.Read(ref _served);

    /// <summary>The ids of the warnings and errors of all hosts.</summary>
    protected IEnumerable<int> Events => _log.Ids;

    /// <summary>Ends what a test has blocked.</summary>
    protected TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        Released.TrySetResult();
        Client.Dispose();
        foreach (WebApplication host in _hosts) await host.DisposeAsync();
        _ports.ForEach(port => port.Dispose());
        _log.Dispose();
    }

    protected static PartitionGroup Group(WebApplication host) => host.Services.GetRequiredService<PartitionGroup>();

    protected static async Task<bool> RefusesLinksAsync(WebApplication host)
    {
        using HttpClient client = new(new SocketsHttpHandler { ResponseDrainTimeout = TimeSpan.Zero });
        using HttpResponseMessage link = await OpenLinkAsync(client, host);
        return link.Headers.GetValues(Link.Header).Single() == Link.Refused;
    }

    protected static async Task<HttpResponseMessage> OpenLinkAsync(HttpClient client, WebApplication host)
    {
        using HttpRequestMessage request = new(HttpMethod.Options, host.Address());
        request.Headers.Add(Link.Header, Link.Open);
        return await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    protected async Task<(HttpStatusCode Status, string Body)> PostAsync(
        WebApplication host, string path = "acme", int bytes = 0)
    {
        using HttpResponseMessage response =
            await Client.PostAsync(new Uri(host.Address(), path), new ByteArrayContent(new byte[bytes]));
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    protected Task WaitUntilServesAsync(WebApplication host, string name = "acme") => Eventually.IsTrueAsync(
        "the host serves requests",
        () => HasLeader
            ? host.Services.GetRequiredService<ILeaderStatus>().IsLeader
            : Group(host).FindLeadership(name) is not null);

    protected async Task<WebApplication> StartOwnerAsync(HostSetup setup)
    {
        WebApplication host = await StartAsync(setup);
        await WaitUntilServesAsync(host, setup.Names[0]);
        return host;
    }

    protected async Task<WebApplication> StartAsync(HostSetup setup)
    {
        _ports.Add(PortLease.Take());
        string url = $"{(HasTls ? "https" : "http")}://127.0.0.1:{_ports[^1].Number}";
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.Logging.ClearProviders().AddProvider(_log);
        if (setup.ShutdownTimeout is { } shutdown) builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = shutdown);
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().UseUrls(url).ConfigureKestrel(kestrel =>
        {
            kestrel.ConfigureHttpsDefaults(https => https.ServerCertificate = Certificate.Value);
            kestrel.ConfigureEndpointDefaults(port => port.Protocols = setup.Protocols);
            setup.ConfigureKestrel?.Invoke(kestrel);
        });
        AddElection(builder.Services.AddRouting().AddRequestDecompression(), setup, new Uri(new Uri(url), setup.Address));
        RequestStall.AddTo(builder.Services);

        WebApplication app = builder.Build();
        setup.Use?.Invoke(app);
        app.UseRouting();
        IEndpointConventionBuilder endpoint = app.MapPost("/{key}", async context =>
        {
            setup.Begin?.Invoke(context);
            Interlocked.Increment(ref _served);
            using MemoryStream body = new();
            await context.Request.Body.CopyToAsync(body, context.RequestAborted);
            if (context.Request.Query.ContainsKey("resign")) await Leadership.Current!.ResignAsync();
            if (context.Request.Query.ContainsKey("held")) await Task.WhenAny(Released.Task.WaitAsync(Leadership.Current!.Lost));
            if (context.Request.Query.ContainsKey("slow")) await Released.Task.WaitAsync(context.RequestAborted);
            if (context.Request.Query.ContainsKey("deaf")) await Task.WhenAll(context.Response.Body.FlushAsync(), Released.Task);
            await context.Response.WriteAsync(setup.Respond?.Invoke(context.Request) ?? $"{setup.Name} {body.Length}");
        });
        if (HasLeader) endpoint.RequireLeader();
        else endpoint.RequireOwner(context => (string?)(context.Items["key"] ?? context.Request.RouteValues["key"]));
        _hosts.Add(app);
        await app.StartAsync();
        if (setup.IsGateway && !HasLeader) await ConfirmLeasesAsync(Group(app));
        return app;
    }

    /// <summary>Nobody renews during a test, and a stand-in at a member's address cannot confirm its lease.</summary>
    private static async Task ConfirmLeasesAsync(PartitionGroup group)
    {
        foreach (GroupMember member in (await group.GetAsync()).Members)
        {
            LeaseTracker lease = group.Status.LeaseOf(member.Seat);
            await lease.ReadAsync(CancellationToken.None);
            lease.Confirm(member.Holder);
        }
    }

    private void AddElection(IServiceCollection services, HostSetup setup, Uri address)
    {
        LeaderElectionBuilder election = services.AddLeaderElection("work", options =>
        {
            options.CandidateId = setup.Name;
            options.Address = address;
            options.LeaseDuration = TimeSpan.FromHours(NoticesVacancy ? 0.01 : 1);
            options.RetryDelay = TimeSpan.FromMilliseconds(20);
            options.DrainTimeout = setup.DrainTimeout ?? options.DrainTimeout;
            options.Preference = setup.Preference;
        });
        election.UseRecords((_, name) => Open(name), records => records.PollInterval = TimeSpan.FromSeconds(NoticesVacancy ? 0.1 : 300));
        if (HasLeader)
        {
            election.ServeLeaderEndpoints(Configure);
            setup.Elect?.Invoke(election);
            return;
        }

        election.ServeOwnerEndpoints(Configure);
        if (setup.IsGateway) election.ObserveGroup();
        else election.RunForEachName(ListAsync, (_, _, _, lost) => setup.Work(lost), ConfigureGroup);

        Task<IEnumerable<string>> ListAsync(IServiceProvider scope, CancellationToken cancellationToken) =>
            Task.FromResult<IEnumerable<string>>(setup.Names);

        IVersionedObject Open(string name)
        {
            if (setup.RefusedRecord is { } key && name.Contains(key, StringComparison.Ordinal)) return new RefusedRecord(name);
            InMemoryRecord record = _records.GetOrAdd(name, _ => new InMemoryRecord(name));
            return setup.IsGateway || setup.Name == "standby" ? new PolledRecord(record) : record;
        }

        void Configure(LeaderEndpointOptions options)
        {
            if (setup.Timeout is { } timeout) options.Timeout = timeout;
            options.IdleTimeout = setup.IdleTimeout;
            options.RequestDrainTimeout = setup.RequestDrainTimeout;
            options.Redirect = setup.Redirect;
            options.ForwardPathBase = setup.ForwardPathBase;
            options.ConfigureHandler = (handler => Trust(handler)) + setup.ConfigureHandler;
        }
    }

    private static void ConfigureGroup(GroupOptions options)
    {
        options.SettleTime = TimeSpan.Zero;
        options.NamesInterval = TimeSpan.FromHours(1);
    }

    protected static SocketsHttpHandler Trust(SocketsHttpHandler handler)
    {
        handler.SslOptions.RemoteCertificateValidationCallback = (_, presented, _, _) =>
            Certificate.Value.Equals(presented);
        return handler;
    }

    private static X509Certificate2 CreateCertificate()
    {
        using TestAuthority authority = new("replicas");
        (string certificate, string key) = authority.Issue("replica");
        return X509Certificate2.CreateFromPem(certificate, key);
    }

    protected sealed record HostSetup(string Name)
    {
        /// <summary>A gateway and a "standby" get no notifications, and their next poll is after the test. So they never lead.</summary>
        public bool IsGateway => Name == "gateway";

        /// <summary>The published address, relative to the real one.</summary>
        public string Address { get; init; } = "";

        public HttpProtocols Protocols { get; init; } = HttpProtocols.Http1AndHttp2;

        public string[] Names { get; init; } = ["acme"];

        public Func<CancellationToken, Task> Work { get; init; } = lost => new TaskCompletionSource().Task.WaitAsync(lost);

        /// <summary>Null for the default of the product.</summary>
        public TimeSpan? Timeout { get; init; } = Eventually.Deadline;

        public TimeSpan? IdleTimeout { get; init; }

        public TimeSpan? RequestDrainTimeout { get; init; }

        public TimeSpan? DrainTimeout { get; init; }

        public TimeSpan? ShutdownTimeout { get; init; }

        public Preference Preference { get; init; }

        /// <summary>The key of a record for which the host has no permission.</summary>
        public string? RefusedRecord { get; init; }

        public bool Redirect { get; init; }

        public bool? ForwardPathBase { get; init; }

        public Action<SocketsHttpHandler>? ConfigureHandler { get; init; }

        public Action<KestrelServerOptions>? ConfigureKestrel { get; init; }

        /// <summary>Adds to the election of a host that serves a leader's endpoints.</summary>
        public Action<LeaderElectionBuilder>? Elect { get; init; }

        public Action<WebApplication>? Use { get; init; }

        /// <summary>Runs first in the endpoint.</summary>
        public Action<HttpContext>? Begin { get; init; }

        public Func<HttpRequest, string>? Respond { get; init; }
    }

    private sealed class RefusedRecord(string name) : IVersionedObject
    {
        public string Name => name;

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) => throw new UnauthorizedAccessException();

        public Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
            throw new UnauthorizedAccessException();

        public bool IsTransient(Exception exception) => false;
    }

    private sealed class PolledRecord(InMemoryRecord record) : IVersionedObject
    {
        public string Name => record.Name;

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) =>
            record.ReadAsync(cancellationToken);

        public Task<string?> TryWriteAsync(
            ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
            record.TryWriteAsync(content, expected, cancellationToken);
    }
}
