using System.Net.Security;
using Google.Protobuf;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Node;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Backups;

/// <summary>The member of a cluster from which data is copied.</summary>
internal sealed class SourceMember(MemberClient client) : IDisposable
{
    /// <summary>Long, because a page of large values takes time.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(5);

    public MemberClient Client => client;

    public string Url => client.Url;

    /// <summary>Chooses the member that has the newest data. etcd's learners and members that differ come last.</summary>
    /// <exception cref="CommandFailedException">No member responds.</exception>
    public static async Task<SourceMember> FindAsync(EtcdOptions options, CancellationToken cancellationToken)
    {
        SslClientAuthenticationOptions? security = options.LoadSecurity();
        EtcdCredentials? credentials = MemberClient.CredentialsOf(options);
        MemberClient[] members = [.. options.Endpoints.Select(endpoint => options.TryReach(endpoint, out Uri? url)
            ? new MemberClient(url!, StatusTimeout, security, credentials) { CallTimeout = WaitTimeout }
            : throw new ArgumentException(endpoint))];
        MemberResponse[] responses = await Task.WhenAll(members.Select(each => each.StatusAsync(cancellationToken)));
        (int index, MemberResponse best) = responses.Index().MaxBy(each => (
            each.Item.Status?.IsLearner == false && each.Item.Conditions.All(text => text.Condition != MemberCondition.DataDiffers),
            each.Item.Status?.Header.Revision ?? -1,
            !each.Item.Conditions.Any(),
            // Changes of users and leases do not raise the revision.
            each.Item.Status?.RaftAppliedIndex));
        if (best.Conditions.FirstOrDefault() is { } cause)
            Warning.Say($"{best.Url} {cause.Predicate}, so its data may be older than the cluster's; name a healthy member if you can");
        foreach (MemberClient other in members.Where((_, i) => i != index || best.Status is null)) other.Dispose();
        return best.Status is null ? throw MemberResponse.NoneResponds(responses) : new SourceMember(members[index]);
    }

    /// <exception cref="CommandFailedException">The member refused or did not respond.</exception>
    public async Task<T> CallAsync<T>(string method, IMessage request, MessageParser<T> parser, CancellationToken cancellationToken)
        where T : IMessage<T>
    {
        try
        {
            return await client.CallAsync(method, request, parser, cancellationToken);
        }
        catch (EtcdException exception)
        {
            throw Failure(exception);
        }
    }

    /// <summary>Reads keys. Returns null if the response would be too long.</summary>
    public async Task<RangeResponse?> TryRangeAsync(RangeRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await client.RangeAsync(request, cancellationToken);
        }
        catch (EtcdException exception) when (exception.Status.Code == Wire.Grpc.GrpcStatusCode.ResourceExhausted && request.Limit > 1)
        {
            return null;
        }
        catch (EtcdException exception)
        {
            throw Failure(exception);
        }
    }

    /// <summary>Whether the cluster has users. One that refuses to say has some.</summary>
    public async Task<bool> HasUsersAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await client.CallAsync(
                EtcdMethods.UserList,
                new AuthUserListRequest(),
                AuthUserListResponse.Parser,
                cancellationToken)).Users.Count > 0;
        }
        catch (EtcdException exception)
        {
            return !exception.IsTransient;
        }
    }

    public CommandFailedException Failure(EtcdException exception) => exception.GetBaseException() is OutOfMemoryException
        ? new UsageException(MemoryBudget.TooSmall)
        : new CommandFailedException($"{Url}: {EtcdctlVariables.Explain(exception)}");

    public void Dispose() => client.Dispose();
}
