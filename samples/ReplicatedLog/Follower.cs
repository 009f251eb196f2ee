using System.Net.Sockets;
using Tenure;

/// <summary>An owner's view of another member's replica of one partition.</summary>
internal sealed class Follower(GroupMember member, bool isInSync, int partition, long token, Replica replica, HttpClient client)
{
    private const int MaxBatch = 100;

    private Task<bool> _lastCopy = Task.FromResult(isInSync);

    /// <summary>The position of the first entry that the follower lacks. It is a guess until the follower has responded.</summary>
    private int _next = replica.LengthOf(partition);

    /// <summary>
    /// Returns the replica's id when it has the log up to this length, or null. A follower that has failed, or is new, catches
    /// up in the background, so that it delays no client.
    /// </summary>
    public async Task<Guid?> CopyAsync(int length, CancellationToken lost)
    {
        if (!_lastCopy.IsCompleted) return null;
        bool hasCaughtUp = await _lastCopy;
        _lastCopy = TrySendAsync(length, lost);
        return hasCaughtUp && await _lastCopy ? member.ReplicaId : null;
    }

    private async Task<bool> TrySendAsync(int length, CancellationToken lost)
    {
        try
        {
            // Even an empty batch is sent: it raises the follower's token, and shows whether a newer owner has done so.
            do
            {
                Batch batch = replica.Read(partition, _next, Math.Min(MaxBatch, length - _next), token);
                using HttpResponseMessage response =
                    await client.PostAsJsonAsync($"{member.Address}replicas/{member.ReplicaId}", batch, lost);
                _next = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<int>(lost);
            }
            while (_next < length);
            return true;
        }
        catch (Exception exception) when (exception is HttpRequestException or SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
