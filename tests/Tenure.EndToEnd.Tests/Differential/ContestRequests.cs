using Google.Protobuf;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>
/// A repeated Lock or Campaign writes its unchanged key in Tenure, but not in etcd (ADR 43). So etcd gets that write as
/// a Put, and all responses, revisions and events must still be the same.
/// </summary>
internal static class ContestRequests
{
    public static async Task<LockResponse?> LockAsync(this ServerPair servers, LockRequest request)
    {
        PutRequest? adoption = await AdoptionAsync(servers, request.Name, request.Lease, ByteString.Empty);
        if (adoption is not null) await servers.SendToEtcdAsync(EtcdMethods.Put, adoption);
        return await servers.AskAsync<LockResponse>(EtcdMethods.Lock, request);
    }

    public static async Task<CampaignResponse?> CampaignAsync(this ServerPair servers, CampaignRequest request)
    {
        PutRequest? adoption = await AdoptionAsync(servers, request.Name, request.Lease, request.Value);
        // This response has the revision before the write, as for a new value.
        CampaignResponse? response = await servers.AskAsync<CampaignResponse>(EtcdMethods.Campaign, request);
        if (adoption is not null) await servers.SendToEtcdAsync(EtcdMethods.Put, adoption);
        return response;
    }

    /// <summary>Returns the write that etcd would leave out; null if the key or its value is new.</summary>
    private static async Task<PutRequest?> AdoptionAsync(
        ServerPair servers, ByteString name, long lease, ByteString value)
    {
        ByteString key = ByteString.CopyFromUtf8($"{name.ToStringUtf8()}/{lease:x}");
        RangeResponse? found = await servers.AskAsync<RangeResponse>(EtcdMethods.Range, new RangeRequest { Key = key });
        return found is { Kvs: [var own] } && own.Value == value
            ? new PutRequest { Key = key, Value = value, Lease = lease }
            : null;
    }
}
