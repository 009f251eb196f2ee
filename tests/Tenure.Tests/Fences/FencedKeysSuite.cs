using System.Text;
using Tenure.Testing.Elections;

namespace Tenure.Tests.Fences;

/// <summary>What <see cref="FencedKeys"/> promises beyond the contract, on any server that speaks etcd's API.</summary>
public abstract partial class FencedKeysSuite(EtcdCompatibleServer shared) : FencedKeysContract(shared)
{
    [SkippableFact]
    public async Task A_leader_that_nobody_has_followed_is_notified_that_its_lease_has_ended()
    {
        using FencedKeys keys = FencedKeys.Open(Scope, Etcd.Options);
        await using Leadership keepsTheLease = await LeadAsync(Scope + "-other", "a"), ended = await LeadAsync(Scope, "a");
        await keys.PutAsync(Key("x"), Bytes("in time"), ended.Token);

        await ended.ResignAsync();
        FenceRefusedException refused = await Should.ThrowAsync<FenceRefusedException>(keys.PutAsync(Key("x"), Bytes("late"), ended.Token));

        refused.Problem.ShouldBe(FenceProblem.LeaseEnded);
        refused.Highest.ShouldBeNull();
        refused.Message.ShouldEndWith("its own lease had expired.");
        (await ValueAsync(Key("x"))).ShouldBe("in time");
    }

    [SkippableFact]
    public async Task No_method_needs_the_callers_synchronization_context()
    {
        using FencedKeys keys = FencedKeys.Open(Scope, Connections);
        await using Leadership leader = await LeadAsync(Scope, "a");

        await Contract.UnavailableContext.CallAsync(() => keys.RaiseAsync(leader.Token));
        await Contract.UnavailableContext.CallAsync(() => keys.PutAsync(Key("x"), Bytes("1"), leader.Token));
        await Contract.UnavailableContext.CallAsync(() => keys.GetAsync(Key("x"), leader.Token));
        await Contract.UnavailableContext.CallAsync(() => keys.GetStatusAsync());
    }

    [SkippableFact]
    public async Task A_candidate_that_waits_has_a_key_and_may_not_write_yet()
    {
        using FencedKeys keys = FencedKeys.Open(Scope, Connections);
        await using Leadership first = await LeadAsync(Scope, "first");
        Task<Leadership> campaign = LeadAsync(Scope, "second");
        string waits = await Eventually.HasAsync(
            "the second candidate's key", async _ => await Etcd.KeysAsync(Scope) is [_, var second] ? second : null);
        FencingToken early = FencingToken.Create(Scope, await CreateRevisionAsync(waits), "second");

        await Should.ThrowAsync<FenceRefusedException>(keys.PutAsync(Key("x"), Bytes("early"), early));

        await first.ResignAsync();
        await using Leadership second = await campaign;
        second.Token.ShouldBe(early);
        await keys.PutAsync(Key("x"), Bytes("in turn"), early);
    }

    [SkippableFact]
    public async Task Several_keys_change_in_one_step_and_only_for_the_leader()
    {
        using FencedKeys keys = FencedKeys.Open(Scope, Connections);
        Leadership former = await LeadAsync(Scope, "former");
        await keys.ChangeAsync(new Dictionary<string, byte[]?> { [Key("a")] = Bytes("1"), [Key("b")] = Bytes("1") }, former.Token);
        await former.ResignAsync();
        await using Leadership leader = await LeadAsync(Scope, "leader");

        await Should.ThrowAsync<FenceRefusedException>(
            keys.ChangeAsync(new Dictionary<string, byte[]?> { [Key("a")] = null, [Key("b")] = Bytes("late") }, former.Token));
        await Should.ThrowAsync<FenceRefusedException>(keys.GetAsync(Key("a"), former.Token));
        (await keys.GetAsync(Key("a"), leader.Token)).ShouldBe(Bytes("1"));

        await keys.ChangeAsync(new Dictionary<string, byte[]?> { [Key("a")] = null, [Key("b")] = Bytes("2") }, leader.Token);
        (await keys.GetAsync(Key("a"), leader.Token)).ShouldBeNull();
        (await keys.GetAsync(Key("b"), leader.Token)).ShouldBe(Bytes("2"));
        await keys.DeleteAsync(Key("b"), leader.Token);
        (await keys.GetAsync(Key("b"), leader.Token)).ShouldBeNull();
    }

    [SkippableFact]
    public async Task What_the_server_does_not_take_is_refused_with_its_limit()
    {
        using FencedKeys keys = FencedKeys.Open(Scope, Connections);
        await using Leadership leader = await LeadAsync(Scope, "leader");

        foreach (int size in (int[])[1_700_000, 5_000_000])
        {
            (await Should.ThrowAsync<LeaderElectionException>(keys.PutAsync(Key("x"), new byte[size], leader.Token)))
                .Message.ShouldContain("--max-request-bytes");
        }

        (await Should.ThrowAsync<LeaderElectionException>(
            keys.ChangeAsync(Enumerable.Range(0, 129).ToDictionary(number => Key($"{number}"), _ => (byte[]?)[]), leader.Token)))
            .Message.ShouldContain("--max-txn-ops");

        await keys.PutAsync(Key("x"), new byte[1_000_000], leader.Token);
    }

    /// <summary>A Go program may campaign with any value.</summary>
    [SkippableFact]
    public async Task A_leader_whose_value_is_no_name_is_named_by_its_lease()
    {
        using FencedKeys keys = FencedKeys.Open(Scope, Connections);
        Leadership former = await LeadAsync(Scope, "former");
        await former.ResignAsync();
        await using ChildProcess other = Etcd.Etcdctl.Start("elect", Scope, "a\tb");
        await other.Output.WaitForLinesAsync(1);

        FenceRefusedException refused = await Should.ThrowAsync<FenceRefusedException>(keys.RaiseAsync(former.Token));

        refused.Problem.ShouldBe(FenceProblem.StaleToken);
        refused.Highest!.Holder.ShouldBe($"lease {EtcdCoordinator.LeaseOf(other.Output.Lines[0])}");
    }

    private string Key(string name) => $"{Scope}-{name}";

    private async Task<string?> ValueAsync(string key) =>
        await Etcd.Etcdctl.RunAsync("get", "--print-value-only", key) is [var value, ..] ? value : null;

    private async Task<long> CreateRevisionAsync(string key) => long.Parse(
        (await Etcd.Etcdctl.RunAsync("get", "--write-out", "fields", key))
            .First(line => line.StartsWith("\"CreateRevision\"", StringComparison.Ordinal)).Split(' ')[^1]);

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
