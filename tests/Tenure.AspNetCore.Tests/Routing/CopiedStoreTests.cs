using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Tenure.Leases;
using Tenure.Records;
using Rows = System.Collections.Concurrent.ConcurrentDictionary<string, (string Version, byte[] Content)>;

namespace Tenure.AspNetCore.Tests;

/// <summary>A sender uses an address only while its owner's lease is alive in the sender's own store.</summary>
public sealed class CopiedStoreTests : IAsyncLifetime, IDisposable
{
    private const int PartlyObserved = 430;
    private const int FaultFound = 450;
    private const int FaultEnded = 451;

    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ShortLease = TimeSpan.FromSeconds(1);
    private static readonly Lazy<Type> Previous = new(() => Released.Previous.Load(typeof(CopiedService)));

    private readonly Rows _production = [];
    private readonly List<(WebApplication App, PortLease Port)> _hosts = [];
    private readonly LineLog _log = new(LogLevel.Information);
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach ((WebApplication app, PortLease port) in _hosts)
        {
            using (port) await app.DisposeAsync();
        }
    }

    public void Dispose()
    {
        _client.Dispose();
        _log.Dispose();
    }

    [SkippableTheory]
    [InlineData("leader", false, true)]
    [InlineData("leader", true, false)]
    [InlineData("member", false, true)]
    [InlineData("member", true, false)]
    [InlineData("gateway", false, false)]
    [InlineData("gateway", true, true)]
    public async Task A_copy_sends_no_request_to_the_original(string role, bool redirects, bool isOriginalPrevious)
    {
        WebApplication staging = await StartRefusingCopyAsync(role, redirects, VersionOf(isOriginalPrevious));

        await RefusesUntilAsync(staging, _ => _log.Ids.Contains(FaultFound));

        _log.Ids.Count(id => id == FaultFound).ShouldBe(1);
    }

    [Fact]
    public async Task A_gateway_on_a_copy_reports_it_until_the_copy_has_its_own_replica()
    {
        WebApplication original = await StartProductionAsync(new("member") { Renewal = Short });
        Rows copy = await CopyAsync(lease: Short);
        await original.StopAsync();
        WebApplication gateway = await StartAsync(new("gateway") { Timeout = Short, Lease = ShortLease }, copy);

        await RefusesUntilAsync(gateway, _ => _log.Ids.Contains(FaultFound));
        await StartAsync(new("member") { Name = "staging" }, copy);

        await RefusesUntilAsync(gateway, body => body == "staging" && _log.Ids.Contains(FaultEnded));
    }

    [Fact]
    public async Task A_program_can_check_a_members_lease()
    {
        WebApplication original = await StartProductionAsync(new("member") { Renewal = Short });
        GroupMember member = Group(original).Self!;
        PartitionGroup copied = Group(await StartAsync(new("gateway"), await CopyAsync(lease: Short)));
        PartitionGroup own = Group(await StartAsync(new("gateway"), _production));

        (await own.IsAliveAsync(member).WaitAsync(Eventually.Deadline)).ShouldBeTrue();
        (await copied.IsAliveAsync(member).WaitAsync(Eventually.Deadline)).ShouldBeFalse();
        (await copied.Status.HasLeaseAsync(member.State, CancellationToken.None)).ShouldBeFalse();
    }

    [SkippableTheory]
    [InlineData("leader", true)]
    [InlineData("leader", false)]
    [InlineData("member", true)]
    [InlineData("member", false)]
    [Trait("Category", "All")]
    public async Task Requests_are_routed_beside_the_previous_release(string role, bool isOwnerPrevious)
    {
        await StartProductionAsync(new(role) { Renewal = Short, Version = VersionOf(isOwnerPrevious) });

        (await PostAsync(await StartAsync(new(role) { Version = VersionOf(!isOwnerPrevious) }, _production))).ShouldBe("production");
    }

    [Fact]
    public async Task The_first_request_waits_for_no_renewal_and_later_ones_read_nothing()
    {
        await StartProductionAsync(new("member"));
        int reads = 0;
        WebApplication gateway = await StartAsync(new("gateway") { BeforeSeatRead = CountAsync }, _production);
        (await PostAsync(gateway)).ShouldBe("production");
        int before = reads;

        for (int count = 0; count < 50; count++) (await PostAsync(gateway)).ShouldBe("production");

        (reads - before).ShouldBeLessThanOrEqualTo(2, "only reads that had begun, and the poll of the health check");
        _log.Ids.ShouldNotContain(FaultFound);

        Task CountAsync() => Task.FromResult(Interlocked.Increment(ref reads));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_idle_sender_routes_during_an_outage_of_its_store(bool isSilent)
    {
        Task read = Task.CompletedTask;
        WebApplication gateway = await StartIdleGatewayAsync(new("gateway") { BeforeSeatRead = () => read });

        read = isSilent ? new TaskCompletionSource().Task : Task.FromException(new IOException("The store is down."));

        (await PostAsync(gateway)).ShouldBe("production");
    }

    [Fact]
    public async Task An_outage_that_outlasts_a_lease_ends_the_routing()
    {
        Task read = Task.CompletedTask;
        WebApplication gateway =
            await StartIdleGatewayAsync(new("gateway") { BeforeSeatRead = () => read, Lease = ShortLease, Timeout = Short });

        read = Task.FromException(new IOException("The store is down."));

        await Eventually.IsTrueAsync(
            "it refuses", async _ => (await PostAsync(gateway)).Contains("cannot be read", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_address_is_not_used_after_its_lease_and_a_crash_is_not_reported_as_a_copy()
    {
        WebApplication gateway = await StartIdleGatewayAsync(new("gateway") { Lease = ShortLease, Timeout = 1.5 * ShortLease });

        await Eventually.IsTrueAsync("it refuses", async _ => (await PostAsync(gateway)).Contains("has ended", StringComparison.Ordinal));

        _log.Ids.ShouldNotContain(FaultFound);
    }

    [Fact]
    public async Task A_gateway_without_permission_for_the_seats_routes_with_a_warning()
    {
        await StartProductionAsync(new("member"));
        WebApplication gateway =
            await StartAsync(new("gateway") { BeforeSeatRead = () => throw new UnauthorizedAccessException() }, _production);

        (await PostAsync(gateway)).ShouldBe("production");
        await Eventually.IsTrueAsync("it warns", () => _log.Ids.Contains(PartlyObserved));
    }

    private static PartitionGroup Group(WebApplication host) => host.Services.GetRequiredService<PartitionGroup>();

    private static Type VersionOf(bool isPrevious) => isPrevious ? Previous.Value : typeof(CopiedService);

    private async Task<WebApplication> StartRefusingCopyAsync(string role, bool redirects, Type original)
    {
        await StartProductionAsync(new(role == "leader" ? role : "member") { Renewal = Short, Version = original });
        WebApplication staging = await StartAsync(new(role) { Timeout = Short, Redirects = redirects }, await CopyAsync());
        await RefusesUntilAsync(staging, body => body.Contains("has seen no renewal", StringComparison.Ordinal));
        return staging;
    }

    /// <summary>Returns a copy after production's next renewal. Its leases can be shorter than production's.</summary>
    private async Task<Rows> CopyAsync(TimeSpan? lease = null)
    {
        Rows copy = new(_production);
        foreach ((string name, (string version, byte[] content)) in copy.ToArray())
        {
            if (ElectionRecord.Parse(content, name, out _) is not { Holder: not null } held) continue;
            copy[name] = (version, held.HeldBy(held.Holder!, held.Campaign!.Value, lease ?? held.Lease).ToBytes());
            await Eventually.IsTrueAsync("production renews", () => _production[name].Version != version);
        }

        return copy;
    }

    /// <summary>Returns a gateway that has routed, and whose last read of the lease is outdated. Nobody renews that lease again.</summary>
    private async Task<WebApplication> StartIdleGatewayAsync(Setup setup)
    {
        GroupMember owner = Group(await StartProductionAsync(new("member") { Renewal = Short })).Self!;
        Rows rows = await CopyAsync();
        WebApplication gateway = await StartAsync(setup, rows);
        LeaseTracker lease = Group(gateway).Status.LeaseOf(owner.Seat);
        await lease.ReadAsync(CancellationToken.None);
        await RenewAsync(duration: null);
        await Eventually.IsTrueAsync("it routes", async _ => await PostAsync(gateway) == "production");
        await RenewAsync(Short);
        await Eventually.IsTrueAsync("the read is outdated", () => lease.StateOf(owner.Holder) == LeaseState.Outdated);
        return gateway;

        async Task RenewAsync(TimeSpan? duration)
        {
            rows[lease.Election] = (await CopyAsync(duration))[lease.Election];
            await lease.ReadAsync(CancellationToken.None);
        }
    }

    private async Task RefusesUntilAsync(WebApplication host, Func<string, bool> isDone)
    {
        string body = "";
        await Eventually.IsTrueAsync("the host responds as expected", async _ =>
        {
            body = await PostAsync(host);
            return body == "production" || isDone(body);
        });
        body.ShouldNotBe("production");
    }

    private async Task<string> PostAsync(WebApplication host)
    {
        using HttpResponseMessage response = await _client.PostAsync(new Uri(host.Address(), "acme"), null);
        return await response.Content.ReadAsStringAsync();
    }

    private async Task<WebApplication> StartProductionAsync(Setup setup)
    {
        WebApplication host = await StartAsync(setup with { Name = "production" }, _production);
        (await PostAsync(host)).ShouldBe("production");
        return host;
    }

    private async Task<WebApplication> StartAsync(Setup setup, Rows rows)
    {
        PortLease port = PortLease.Take();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(
        [
            $"urls=http://127.0.0.1:{port.Number}", $"name={setup.Name}", $"role={setup.Role}", $"lease={setup.Lease}",
            $"renewal={setup.Renewal}", $"timeout={setup.Timeout}", $"redirect={setup.Redirects}",
        ]);
        builder.Logging.ClearProviders().AddProvider(_log).AddFilter(null, LogLevel.None).AddFilter("Tenure", LogLevel.Information);
        Func<string, Task> beforeRead = name =>
            name.Contains(".seat-", StringComparison.Ordinal) ? setup.BeforeSeatRead() : Task.CompletedTask;
        var app = (WebApplication)setup.Version.GetMethod(nameof(CopiedService.Build))!.Invoke(null, [builder, rows, beforeRead])!;
        _hosts.Add((app, port));
        await app.StartAsync();
        return app;
    }

    /// <param name="Role">"leader", "member" or "gateway".</param>
    private sealed record Setup(string Role)
    {
        public string Name { get; init; } = "sender";

        public TimeSpan Lease { get; init; } = TimeSpan.FromHours(1);

        public TimeSpan? Renewal { get; init; }

        public TimeSpan Timeout { get; init; } = Eventually.Deadline;

        public bool Redirects { get; init; }

        public Type Version { get; init; } = typeof(CopiedService);

        public Func<Task> BeforeSeatRead { get; init; } = () => Task.CompletedTask;
    }
}
