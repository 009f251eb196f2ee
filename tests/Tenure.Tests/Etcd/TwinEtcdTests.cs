using Tenure.Etcd;
using Tenure.Testing.Elections;
using Tenure.Wire.Protos;

namespace Tenure.Tests.Etcd;

/// <summary>
/// Two etcds that have nothing to do with each other and were started alike, as all are with default settings: they
/// have the same ids, and tell the same address,
/// at which only one of them listens.
/// </summary>
[Trait("Category", "All")]
public sealed class TwinEtcdTests : IDisposable
{
    private readonly PortLease _port =
        PortLease.Take(), _told = PortLease.Take(), _peers = PortLease.Take(), _otherPeers = PortLease.Take();
    private readonly TempFolder _folder = new();

    public void Dispose()
    {
        foreach (PortLease port in new[] { _port, _told, _peers, _otherPeers }) port.Dispose();
        _folder.Dispose();
    }

    [SkippableFact]
    public async Task Another_etcd_at_the_discovered_address_is_not_asked_while_the_own_one_hangs()
    {
        await using ChildProcess own = Start("own", _port, _peers), other = Start("other", _told, _otherPeers);
        foreach (PortLease port in new[] { _port, _told })
            await new Etcdctl($"http://127.0.0.1:{port.Number}").RunAsync("put", "which", $"{port.Number}");
        LineLog log = new();
        EtcdOptions options = new() { Endpoints = { $"http://127.0.0.1:{_port.Number}" } };
        using EtcdClient client = EtcdClient.Connect(options, ElectionRuntime.Of(TimeProvider.System), log);
        RangeRequest which = new() { Key = Google.Protobuf.ByteString.CopyFromUtf8("which") };
        (await client.RangeAsync(which, default)).Kvs.Single().Value.ToStringUtf8().ShouldBe($"{_port.Number}");
        (await log.WaitForAsync("MemberUnproven")).ShouldContain($"{_told.Number}");

        own.Send(Signal.Stop);

        await Eventually.IsTrueAsync("nobody answers", async _ =>
        {
            try
            {
                // Not every thread stops at once.
                (await client.RangeAsync(which, default)).Kvs.Single().Value.ToStringUtf8().ShouldBe($"{_port.Number}");
                return false;
            }
            catch (EtcdException)
            {
                return true;
            }
        });
        client.Endpoints.ShouldHaveSingleItem().Port.ShouldBe(_port.Number);
    }

    private ChildProcess Start(string name, PortLease clients, PortLease peers) =>
        ChildProcess.Start(Installed.Program("etcd", "etcd-server"),
        [
            "--logger", "zap", "--log-level", "warn", "--data-dir", _folder[name],
            "--listen-client-urls", $"http://127.0.0.1:{clients.Number}", "--advertise-client-urls", $"http://127.0.0.1:{_told.Number}",
            "--listen-peer-urls", $"http://127.0.0.1:{peers.Number}",
        ]);
}
