using Google.Protobuf;
using Tenure.Node;
using Tenure.Server.Tests.Recipes;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Services;

public sealed class SerializableTransactionTests
{
    private const string Local = """{"request_range":{"key":"aw==","serializable":true}}""";
    private const string Current = """{"request_range":{"key":"aw=="}}""";

    private readonly SharedStore _store = new();

    [Theory]
    [InlineData($$"""{"success":[{{Local}},{{Local}}]}""", true)]
    [InlineData($$"""{"compare":[{"key":"aw=="}],"failure":[{{Local}}]}""", true)]
    [InlineData($$"""{"success":[{"request_txn":{"success":[{{Local}}]} }]}""", true)]
    [InlineData($$"""{"success":[{{Local}}],"failure":[{{Current}}]}""", false)]
    [InlineData($$"""{"success":[{{Local}},{"request_txn":{"failure":[{{Current}}]} }]}""", false)]
    [InlineData("""{"compare":[{"key":"aw=="}]}""", false)]
    public async Task Only_a_transaction_whose_reads_are_all_serializable_needs_no_quorum(string request, bool isServed)
    {
        StandInMember member = new(_store) { Quorum = Task.FromException(new NodeException(NodeFailure.TimedOut)) };

        (await CallAsync(member, request)).ShouldBe(isServed ? GrpcStatus.Ok : EtcdErrors.TimedOut);
    }

    [Fact]
    public async Task Old_rules_neither_allow_nor_refuse_it()
    {
        const string Request = $$"""{"success":[{{Local}}]}""";
        StoreRoot withoutUsers = _store.Root;
        foreach (AccessAction action in (AccessAction[])[AccessAction.AddUser, AccessAction.GrantRole, AccessAction.Enable])
            _store.Apply(new AccessCommand(action) { User = AccessRules.Root, Role = AccessRules.Root });
        (await CallAsync(new(_store) { Stale = withoutUsers, IsRootRecent = false }, Request))
            .ShouldBe(EtcdErrors.UserEmpty);

        StoreRoot withUsers = _store.Root;
        _store.Apply(new CallerCommand(Caller.Server, new AccessCommand(AccessAction.Disable)));
        (await CallAsync(new(_store) { Stale = withUsers }, Request)).ShouldBe(GrpcStatus.Ok);
    }

    [Theory]
    [InlineData(EtcdMethods.Range)]
    [InlineData(EtcdMethods.Txn)]
    public async Task A_member_that_lags_serves_a_revision_that_the_leader_has(string method)
    {
        StandInMember member = new(_store) { Stale = _store.Root };
        long revision = _store.Apply(new PutCommand(Bytes.Utf8("k"), Bytes.Empty)).Revision.Value;
        RangeRequest read = new() { Key = ByteString.CopyFromUtf8("k"), Serializable = true, Revision = revision };
        IMessage request = method == EtcdMethods.Range ? read : new TxnRequest { Success = { new RequestOp { RequestRange = read } } };

        (await member.CallAsync(method, request, CancellationToken.None)).ShouldBe(GrpcStatus.Ok);
        read.Revision++;
        (await member.CallAsync(method, request, CancellationToken.None)).ShouldBe(EtcdErrors.FutureRevision);
    }

    private static async Task<GrpcStatus> CallAsync(StandInMember member, string request) =>
        (await new DirectApi(member, TimeSpan.FromSeconds(1))
            .CallAsync(EtcdMethods.Txn, TxnRequest.Parser.ParseJson(request).ToByteArray(), CancellationToken.None, Caller.Anonymous))
            .Status;
}
