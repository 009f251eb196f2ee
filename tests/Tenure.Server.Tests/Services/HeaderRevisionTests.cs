using Google.Protobuf;
using Tenure.Server.Tests.Client;
using Tenure.Server.Tests.Recipes;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Services;

/// <summary>A response is true at the revision in its header, whenever the store changes during the call.</summary>
public sealed class HeaderRevisionTests
{
    private static readonly ByteString Job = ByteString.CopyFromUtf8("job");
    private static readonly LeaseId Lease = new(1);
    private static readonly Alarm Raised = new(1, AlarmKind.NoSpace);

    [Fact]
    public Task A_lock_is_held_at_its_revision() => CheckAsync<LockResponse>(
        EtcdMethods.Lock, new LockRequest { Name = Job, Lease = 1 }, _ => true, hasAlarm: false);

    [Fact]
    public Task A_campaign_has_its_key_at_its_revision() => CheckAsync<CampaignResponse>(
        EtcdMethods.Campaign, new CampaignRequest { Name = Job, Lease = 1 }, _ => true, hasAlarm: false);

    [Fact]
    public Task A_leader_leads_at_its_revision() =>
        CheckAsync<LeaderResponse>(EtcdMethods.Leader, new LeaderRequest { Name = Job }, _ => true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task A_lease_with_time_left_exists_at_its_revision(bool keys) => CheckAsync<LeaseTimeToLiveResponse>(
        EtcdMethods.LeaseTimeToLive, new LeaseTimeToLiveRequest { ID = 1, Keys = keys }, response => response.TTL > 0);

    [Fact]
    public async Task An_alarm_is_raised_at_its_revision()
    {
        await CheckAsync<AlarmResponse>(EtcdMethods.Alarm, new AlarmRequest(), response => response.Alarms.Count > 0);
        await CheckAsync<StatusResponse>(EtcdMethods.Status, new StatusRequest(), response => response.Errors.Count > 0);
    }

    [Fact]
    public async Task A_member_that_lags_reports_a_revoked_lease_with_a_revision_after_its_end()
    {
        SharedStore store = WithHolder();
        StandInMember member = new(store) { Stale = store.Root };
        Revision end = store.Apply(new LeaseRevokeCommand(Lease)).Revision;

        LeaseTimeToLiveResponse? response =
            await CallAsync<LeaseTimeToLiveResponse>(member, EtcdMethods.LeaseTimeToLive, new LeaseTimeToLiveRequest { ID = 1 });

        (response!.TTL, response.Header.Revision).ShouldBe((-1, end.Value));
    }

    [Fact]
    public async Task A_waiter_gets_a_revision_after_the_release()
    {
        SharedStore store = WithHolder();
        store.Apply(new LeaseGrantCommand(new LeaseId(2), 60));
        Task<LockResponse?> waiter = CallAsync<LockResponse>(new(store), EtcdMethods.Lock, new LockRequest { Name = Job, Lease = 2 });

        Revision release = store.Apply(new LeaseRevokeCommand(Lease)).Revision;

        (await waiter)!.Header.Revision.ShouldBe(release.Value);
    }

    /// <summary>Ends the lease and the alarm after the call's first access to the store, then after its second, and so on.</summary>
    private static async Task CheckAsync<T>(string method, IMessage request, Func<T, bool> isBeforeEnd, bool hasAlarm = true)
        where T : class, IMessage, new()
    {
        for (int moment = 1; ; moment++)
        {
            SharedStore store = WithHolder();
            store.Apply(new AlarmCommand(Raised, hasAlarm));
            int accesses = 0;
            long end = long.MaxValue;
            StandInMember member = new(store)
            {
                Meanwhile = () =>
                {
                    if (++accesses != moment) return;
                    store.Apply(new AlarmCommand(Raised, Raises: false));
                    end = store.Apply(new LeaseRevokeCommand(Lease)).Revision.Value;
                },
            };

            T? response = await CallAsync<T>(member, method, request);

            if (response?.Descriptor.FindFieldByName("header").Accessor.GetValue(response) is ResponseHeader header)
                (header.Revision < end).ShouldBe(isBeforeEnd(response), $"after access {moment}");
            if (accesses >= moment) continue;
            isBeforeEnd(response.ShouldNotBeNull()).ShouldBeTrue();
            return;
        }
    }

    private static SharedStore WithHolder()
    {
        SharedStore store = new();
        store.Apply(new LeaseGrantCommand(Lease, 60));
        store.Apply(new PutCommand(Bytes.Utf8("job/1"), Bytes.Empty) { Lease = Lease });
        return store;
    }

    private static async Task<T?> CallAsync<T>(StandInMember member, string method, IMessage request)
        where T : class, IMessage, new()
    {
        (Wire.Grpc.GrpcStatus status, byte[] bytes) = await new DirectApi(member, TimeSpan.FromSeconds(1))
            .CallAsync(method, request.ToByteArray(), CancellationToken.None).WaitAsync(TestDeadline.Length);
        T response = new();
        response.MergeFrom(bytes);
        return status.IsOk ? response : null;
    }
}
