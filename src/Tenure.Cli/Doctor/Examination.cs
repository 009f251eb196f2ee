using System.Net.Security;
using Tenure.Cli.Clients;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Doctor;

/// <summary>
/// Examines a cluster. What fails or does not end in time is missing in the result, with the reason, and everything else
/// is there.
/// </summary>
/// <param name="options">Valid options.</param>
/// <param name="limit">Ends when the time is up.</param>
/// <param name="cancellationToken">Ends when the user gives up.</param>
internal sealed class Examination(EtcdOptions options, CancellationToken limit, CancellationToken cancellationToken) : IDisposable
{
    private readonly SslClientAuthenticationOptions? _security = options.LoadSecurity();
    private readonly EtcdCredentials? _credentials = MemberClient.CredentialsOf(options);
    private readonly List<MemberProbe> _probes = [];

    /// <param name="mayWrite">Whether to measure writes, too.</param>
    public async Task<ClusterSnapshot> RunAsync(bool mayWrite)
    {
        ClusterView view = await ViewAsync();
        ClusterSnapshot seen = new(await Task.WhenAll(view.Members.Select(ReadPagesAsync))) { Now = TimeProvider.System.GetUtcNow() };
        seen = seen with { Certificates = await new CertificateSurvey(options, _security).ReadAsync(seen.Members, limit) };

        // Sorting all keys is work for a member, so we prefer one that does not lead.
        MemberView reader = view.Members
            .Where(member => member.IsReachable)
            .OrderByDescending(member => member.IsVoter && member.Response.Fault is null)
            .ThenBy(member => member.IsLeader)
            .First();
        KeySurvey keys = new(ProbeOf(reader).Client, reader.Response.Status!);
        long began = TimeProvider.System.GetTimestamp();
        Reading<KeySnapshot> firstKeys = await PollAsync(keys.ReadAsync);
        LeaseSurvey survey = new(ProbeOf(reader).Client, view.Leader is { } leader ? ProbeOf(leader).Client : null);
        Reading<LeaseSnapshot> leases = await PollAsync(end => survey.ReadAsync(firstKeys.Value, end));
        long? compacted = (long?)seen.Members.First(member => member.View == reader).Metrics.Value?["etcd_debugging_mvcc_compact_revision"];

        MemberSnapshot[] measured = await Task.WhenAll(seen.Members.Select(MeasureAsync));
        Reading<RoundTrips>? writes = mayWrite ? await PollAsync(ProbeOf(view.Leader ?? reader).WritesAsync) : null;
        Reading<KeySnapshot> lastKeys = firstKeys.Value is { } first
            ? await PollAsync(end => keys.AgainAsync(first, TimeProvider.System.GetElapsedTime(began), end))
            : firstKeys;
        return seen with
        {
            Members = await Task.WhenAll(measured.Select(PollAgainAsync)),
            Keys = lastKeys.Value is null ? firstKeys : lastKeys,
            Leases = leases,
            Writes = writes,
            Jobs = await PollAsync(
                end => new JobSurvey(ProbeOf(reader).Client, seen.Now.ToUnixTimeMilliseconds()).ReadAsync(compacted, end)),
        };
    }

    /// <summary>What can be seen although no member responds: an expired certificate may be the reason.</summary>
    public async Task<ClusterSnapshot> CertificatesOnlyAsync()
    {
        MemberSnapshot[] queried = [.. _probes.Select(
            probe => new MemberSnapshot(new MemberView(0, "", new MemberResponse(probe.Client.Url, null, TimeSpan.Zero, null))))];
        return new ClusterSnapshot(queried)
        {
            Now = TimeProvider.System.GetUtcNow(),
            Certificates = await new CertificateSurvey(options, _security).ReadAsync(queried, limit),
        };
    }

    public void Dispose()
    {
        foreach (MemberProbe probe in _probes) probe.Dispose();
    }

    /// <summary>Finds the members, and queries each of them for its status.</summary>
    private async Task<ClusterView> ViewAsync()
    {
        MemberResponse[] named = await QueryAllAsync(
            options.Endpoints.Select(text => options.TryReach(text, out Uri? url) ? url! : throw new ArgumentException(text)),
            _credentials);
        // A learner of etcd does not list the members.
        MemberResponse responding = named.Where(response => response.Status is not null).MinBy(response => response.Status!.IsLearner)
            ?? throw NoResponse(named);
        MemberListResponse cluster = (await PollAsync(end =>
            ProbeAt(responding.Url).Client.CallAsync(
                EtcdMethods.MemberList, new MemberListRequest(), MemberListResponse.Parser, end))).Value
                ?? new MemberListResponse();
        if (cluster.Members.Count == 0 && responding.Status!.IsLearner)
            throw new CommandFailedException($"{responding.Url} is a learner, which does not list the other members: name a voter, too");

        Uri[] advertised = [.. ClusterView.OtherUrls(cluster, named)
            .Select(url => EtcdOptions.TryParseEndpoint(url, out Uri? address) ? address : null)
            .OfType<Uri>()];

        // The library's client has the same rule: plain HTTP does not prove who receives the password.
        EtcdCredentials? forOthers = ProbeAt(responding.Url).Client.CanLogIn ? _credentials : null;
        if (forOthers is not null && Array.Find(advertised, url => url.Scheme != "https") is { } open)
        {
            throw new UsageException(
                $"{open.GetLeftPart(UriPartial.Authority)} is a member with plain HTTP, and gets the password of '{options.UserName}' "
                    + "only if you name it: write the URLs of all members");
        }

        ClusterView view = ClusterView.Of(cluster, [.. named, .. await QueryAllAsync(advertised, forOthers)]);
        return view.Members.Any(member => member.IsReachable)
            ? view
            : throw NoResponse([.. view.Members.Select(member => member.Response)]);
    }

    private Task<MemberResponse[]> QueryAllAsync(IEnumerable<Uri> urls, EtcdCredentials? credentials) => Task.WhenAll(urls.Select(url =>
    {
        MemberProbe probe = new(url, _security, credentials);
        _probes.Add(probe);
        return QueryAsync(probe);
    }).ToArray());

    private async Task<MemberResponse> QueryAsync(MemberProbe probe)
    {
        Reading<MemberResponse> response = await PollAsync(probe.StatusAsync);
        return response.Value ?? new MemberResponse(probe.Client.Url, Status: null, TimeSpan.Zero, response.Problem);
    }

    private CommandFailedException NoResponse(MemberResponse[] queried) => _probes.Find(probe => probe.OtherServer is not null) is { } other
        ? new UsageException($"{other.Client.Url}: {other.OtherServer}")
        : MemberResponse.NoneResponds(queried);

    private async Task<MemberSnapshot> ReadPagesAsync(MemberView view)
    {
        if (!view.IsReachable) return new MemberSnapshot(view);
        ServerPages pages = ProbeOf(view).Pages;
        Reading<string> metrics = await PollAsync(end => pages.ReadAsync("/metrics", end));
        Reading<string> variables = await PollAsync(end => pages.ReadAsync("/debug/vars", end));
        Metrics? read = metrics.Value is { } page ? Metrics.Read(page) : null;
        return new MemberSnapshot(view)
        {
            Metrics = read is null ? Reading<Metrics>.Missing(metrics.Problem!) : Reading<Metrics>.Found(read),
            Timing = variables.Value is { } flags ? ServerTiming.Read(flags) : ServerTiming.Of(read),
            // A retention of 0, with or without a unit, turns the compaction off.
            Compacts = read?["tenure_auto_compaction_enabled"] == 1
                || ServerFlags.Find(variables.Value ?? "{}", "auto-compaction-retention").AsSpan().ContainsAnyInRange('1', '9'),
        };
    }

    private async Task<MemberSnapshot> MeasureAsync(MemberSnapshot member)
    {
        if (!member.View.IsReachable) return member;
        MemberProbe probe = ProbeOf(member.View);
        Reading<RoundTrips> local = await PollAsync(end => probe.ReadsAsync(isLocal: true, end));
        return member with
        {
            LocalReads = local,
            QuorumReads = member.Status!.Leader == 0
                ? Reading<RoundTrips>.Missing("nobody leads")
                : await PollAsync(end => probe.ReadsAsync(isLocal: false, end)),
        };
    }

    private async Task<MemberSnapshot> PollAgainAsync(MemberSnapshot member)
    {
        if (!member.View.IsReachable) return member;
        MemberProbe probe = ProbeOf(member.View);
        await PollAsync(end => probe.Pages.ReadAsync("/version", end)); // Another sample of its clock.
        return member with { Later = (await QueryAsync(probe)).Status, Clock = probe.Pages.Clock };
    }

    private MemberProbe ProbeOf(MemberView member) => ProbeAt(member.Response.Url);

    private MemberProbe ProbeAt(string url) => _probes.First(probe => probe.Client.Url == url);

    private Task<Reading<T>> PollAsync<T>(Func<CancellationToken, Task<T>> read)
        where T : class => PollAsync(async end => Reading<T>.Found(await read(end)));

    private async Task<Reading<T>> PollAsync<T>(Func<CancellationToken, Task<Reading<T>>> read)
        where T : class
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit, cancellationToken);
        try
        {
            return await read(either.Token);
        }
        catch (EtcdException exception)
        {
            bool needsUser = exception.Status == EtcdErrors.UserEmpty;
            return Reading<T>.Missing(
                needsUser ? "the cluster has users; set ETCDCTL_USER to NAME:PASSWORD" : exception.Status.Message) with
            {
                IsDenied = needsUser || exception.Status == EtcdErrors.PermissionDenied,
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Reading<T>.Missing("the check timed out");
        }
    }
}
