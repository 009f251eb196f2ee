using Google.Protobuf;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Simulator.Clients;

/// <summary>
/// Uses keys and a lease as a user, and now and then changes as root what this user may do. All clients of this kind do both,
/// with the same user, so many of its calls race with a change of the rules. As root, they also raise and end the alarm
/// for a full store, which every other client then meets.
/// </summary>
internal sealed class UserClient(SimulatedWorld world, ClientTransport transport, MemberCaller caller, string name, RandomStream random)
    : ISimulatedClient
{
    /// <summary>The lease that all clients of this kind share.</summary>
    public const long Lease = 2;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(1);

    public static readonly Bytes User = Bytes.Utf8("user"), Role = Bytes.Utf8("role");

    private static readonly string[] Keys = ["u/a", "u/b"];

    public static readonly Caller Caller = Caller.Certified($"{User}");

    public static readonly UserRequest[] Requests =
    [
        .. Keys.SelectMany(key => new UserRequest[] { new(UserRequestKind.Read, key), new(UserRequestKind.SerializableRead, key) }),
        new(UserRequestKind.Count, Keys[0]),
        new(UserRequestKind.Renewal),
        new(UserRequestKind.MemberChange),
    ];

    /// <summary>What must be there before users can be enabled.</summary>
    public static readonly AccessCommand[] Preparations =
    [
        new(AccessAction.AddUser) { User = AccessRules.Root },
        new(AccessAction.GrantRole) { User = AccessRules.Root, Role = AccessRules.Root },
        new(AccessAction.AddUser) { User = User },
        new(AccessAction.AddRole) { Role = Role },
        new(AccessAction.Enable),
    ];

    private bool _rests;
    private int _prepared;
    private int _questions;

    public string Name => name;

    public TimeSpan? WaitingSince => caller.WaitingSince;

    public void Start() => Pause();

    public void Rest() => _rests = true;

    private void Think()
    {
        if (_rests && caller.WaitingSince is null) return;
        if (_prepared < Preparations.Length) Change(Preparations[_prepared]);
        else if (random.Chance(100)) Change(new AlarmCommand(new Alarm(1, AlarmKind.NoSpace), Raises: random.Chance(200)));
        else if (random.Chance(300)) Change(Draw());
        else Use(random.Pick(Keys));
    }

    private AccessCommand Draw() => random.Below(10) switch
    {
        0 => new(AccessAction.Disable),
        < 3 => new(AccessAction.Enable),
        < 5 => new(AccessAction.GrantRole) { User = User, Role = Role },
        5 => new(AccessAction.RevokeRole) { User = User, Role = Role },
        < 8 => new(AccessAction.GrantPermission) { Role = Role, Permission = new(Texts.Range(random.Pick(Keys)), KeyAccess.ReadWrite) },
        _ => new(AccessAction.RevokePermission) { Role = Role, Permission = new(Texts.Range(random.Pick(Keys)), KeyAccess.ReadWrite) },
    };

    private void Change(Command command) => caller.Call(new ProposeCall(command), WaitTimeout, reply =>
    {
        if (reply is CommandReply) _prepared++;
        Pause();
    });

    /// <summary>Makes one call. The cluster may refuse it, and the checker of the store knows when it must.</summary>
    private void Use(string key)
    {
        ByteString bytes = ByteString.CopyFromUtf8(key);
        switch (random.Below(10))
        {
            case 0: Call(EtcdMethods.LeaseGrant, new LeaseGrantRequest { ID = Lease, TTL = 2 }); break;
            case 1: Call(EtcdMethods.LeaseRevoke, new LeaseRevokeRequest { ID = Lease }); break;
            case < 7: SendRequest(random.Pick(Requests)); break;
            default:
                Call(
                    EtcdMethods.Put,
                    new PutRequest { Key = bytes, Value = ByteString.CopyFromUtf8(name), Lease = random.Chance(400) ? Lease : 0 });
                break;
        }

        Pause();
    }

    /// <summary>Calls any member, also one that has just started, is joining, or is cut off.</summary>
    private void SendRequest(UserRequest request)
    {
        NodeMachine member = random.Pick(world.Machines);
        UserRequested question = new(name, ++_questions, request, member.Id, member.Settings.RaftOptions(member.Id).ElectionTimeoutMax);
        world.Observations.Publish(question);
        EtcdCall call = request.Kind switch
        {
            UserRequestKind.Renewal => CallOf(EtcdMethods.LeaseKeepAlive, new LeaseKeepAliveRequest { ID = Lease }),
            UserRequestKind.MemberChange => CallOf(EtcdMethods.MemberRemove, new MemberRemoveRequest { ID = ulong.MaxValue }),
            _ => CallOf(
                EtcdMethods.Range, new RangeRequest
                {
                    Key = ByteString.CopyFromUtf8(request.Key),
                    Serializable = request.Kind == UserRequestKind.SerializableRead,
                    CountOnly = request.Kind == UserRequestKind.Count,
                }),
        };
        transport.Call(member, call, reply =>
        {
            if (reply is not EtcdReply(var status, var response)) return;
            if (status == EtcdErrors.PermissionDenied) OnReply(null);
            else if (status.IsOk && request.Kind == UserRequestKind.Count) OnReply(RangeResponse.Parser.ParseFrom(response).Count);
            else if (status.IsOk && call.Method == EtcdMethods.Range)
                OnReply(RangeResponse.Parser.ParseFrom(response).Kvs.Sum(found => found.ModRevision));
            else if (status.IsOk || status == EtcdErrors.MemberNotFound) OnReply(0);
        });

        void OnReply(long? response) => world.Observations.Publish(new UserGotResponse(question, response));
    }

    private void Call(string method, IMessage request) => transport.Call(random.Pick(world.Machines), CallOf(method, request), _ => { });

    private static EtcdCall CallOf(string method, IMessage request) => new(method, request.ToByteArray()) { Caller = Caller };

    private void Pause() => world.Scheduler.After(random.Between(TimeSpan.FromMilliseconds(2), TimeSpan.FromMilliseconds(100)), Think);
}
