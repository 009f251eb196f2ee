using System.Text;
using Tenure.Etcd;
using Tenure.Tests.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Tests.Fences;

/// <summary>A member that was stopped goes on, and carries out the requests that it had received before.</summary>
[Trait("Category", "All")]
public sealed class FencedKeysLateRequestTests(FencedKeysOnEtcdTests.Server shared) : InterposedEtcdTestBase(shared)
{
    /// <summary>A refusal says that nothing was changed, so it would be wrong here.</summary>
    [SkippableFact]
    public async Task A_write_that_landed_without_a_response_is_not_called_refused_when_the_leadership_ends()
    {
        using LeaderElection election = LeaderElection.CreateEtcd("landed", Cluster);
        await using Leadership leadership = await election.CampaignAsync();
        using FencedKeys keys = FencedKeys.Open("landed", Cluster);
        bool hasLanded = false;
        Channel.Around = async (request, carryOut) =>
        {
            await carryOut();
            if (hasLanded || request is not TxnRequest { Success: [{ RequestPut: not null }] }) return;
            hasLanded = true;
            await leadership.ResignAsync();
            throw new EtcdException(new GrpcStatus(GrpcStatusCode.DeadlineExceeded, "the answer was lost"), "etcd");
        };

        Exception? thrown = await Record.ExceptionAsync(() => keys.PutAsync("landed-key", "x"u8.ToArray(), leadership.Token));

        thrown.ShouldBeAssignableTo<LeaderElectionException>().ShouldNotBeNull().Message.ShouldContain("the answer was lost");
        await Should.ThrowAsync<FenceRefusedException>(keys.PutAsync("landed-key", "y"u8.ToArray(), leadership.Token));
    }

    /// <param name="unanswered">How many attempts get no response. A call makes two.</param>
    [SkippableTheory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_write_that_got_no_response_cannot_land_over_a_later_one(int unanswered)
    {
        string name = $"late-{unanswered}", key = $"{name}-key";
        using LeaderElection election = LeaderElection.CreateEtcd(name, Cluster);
        await using Leadership leadership = await election.CampaignAsync();
        using FencedKeys keys = FencedKeys.Open(name, Cluster);
        List<Func<Task>> late = [];
        Channel.Around = async (request, carryOut) =>
        {
            if (late.Count == unanswered || request is not TxnRequest { Success: [{ RequestPut: not null }] })
            {
                await carryOut();
                return;
            }

            late.Add(carryOut);
            throw new EtcdException(new GrpcStatus(GrpcStatusCode.DeadlineExceeded, "the member was stopped"), "etcd");
        };

        Exception? thrown = await Record.ExceptionAsync(() => keys.PutAsync(key, "first"u8.ToArray(), leadership.Token));
        await keys.PutAsync(key, "second"u8.ToArray(), leadership.Token);
        foreach (Func<Task> carryOut in late) await carryOut();

        (thrown is null).ShouldBe(unanswered == 1);
        late.Count.ShouldBe(unanswered);
        Encoding.UTF8.GetString((await keys.GetAsync(key, leadership.Token))!).ShouldBe("second");
    }
}
