using System.Globalization;
using System.Text;

namespace Tenure.Consul;

/// <summary>The key of one election: reads, locks and frees it.</summary>
internal sealed class ElectionKey(string name, ConsulClient client)
{
    private readonly string _path = "/v1/kv/" + string.Join('/', name.Split('/').Select(Uri.EscapeDataString));

    /// <summary>
    /// The key of an election. The name is percent-encoded. Otherwise a slash in it could put two elections into one
    /// folder, and on the way to Consul "." and "//" would change the path.
    /// </summary>
    public static string NameOf(string prefix, string election) => prefix + Encode(election);

    public static bool IsPrefix(string text) =>
        text.EndsWith('/') && OptionRules.IsUnicode(text)
            && text[..^1].Split('/').All(part => part is not ("" or "." or "..") && !part.Any(char.IsControl));

    /// <summary>
    /// Reads the key. Consul's leader first confirms with a quorum that it leads. By default, an agent may query a former
    /// leader that does not know of its loss.
    /// </summary>
    /// <param name="index">Waits until the state is newer than this index; 0 does not wait.</param>
    /// <param name="maxWait">The longest time to wait.</param>
    public async Task<KeySnapshot> ReadAsync(ulong index, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        string waiting = index == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $"&index={index}&wait={GoDuration.Of(maxWait)}");
        // Consul itself adds up to a sixteenth, so that not all clients come back at once.
        TimeSpan wait = index == 0 ? TimeSpan.Zero : maxWait + (maxWait / 16);
        ConsulResponse response = await client.GetAsync($"{_path}?consistent{waiting}", wait, cancellationToken);
        if (response.Index is not { } seen) throw response.Errors.NotConsul("it has no X-Consul-Index header");
        if (!response.IsFound) return new KeySnapshot(seen, null);
        return response.Read(ConsulMessages.Default.IReadOnlyListKeyEntry) is [{ } entry]
            ? new KeySnapshot(seen, entry)
            : throw response.Errors.NotConsul("it does not contain exactly one key");
    }

    /// <summary>
    /// Locks the key in one step of Consul's log, but only if nobody has changed it since it was seen. Returns null if
    /// somebody changed the key or holds its lock, or if a lock-delay has not ended. The token is the index of that
    /// step, <see cref="KeyEntry.ModifyIndex"/>, which rises as long as the log exists. LockIndex would not do, because
    /// it restarts when the key is deleted. The same response contains the index, so a later read cannot confuse it with
    /// another step's.
    /// </summary>
    public async Task<KeyEntry?> LockAsync(KeySnapshot seen, string session, string candidateId)
    {
        KeyStep asSeen = seen.Entry is { } entry
            ? new KeyStep("check-index", name, Index: entry.ModifyIndex)
            : new KeyStep("check-not-exists", name);
        KeyStep taken = new("lock", name, Encoding.UTF8.GetBytes(candidateId), KeyFlags.Of(seen.Offset), session);
        // The call cannot be cancelled. So no request is still running when the campaign gives up and sends its
        // release.
        return await client.TransactAsync([asSeen, taken], CancellationToken.None);
    }

    /// <summary>
    /// Frees the key, removes the candidate's name from it and sets its offset, if the session holds the lock.
    /// Otherwise it changes nothing.
    /// </summary>
    public Task FreeAsync(string session, long offset, CancellationToken cancellationToken) =>
        client.PutAsync($"{_path}?release={session}&flags={KeyFlags.Of(offset)}", cancellationToken);

    /// <summary>For the prefix of all elections: returns those with keys below them, as far as the token may read them.</summary>
    public async Task<IEnumerable<string>> ListFoldersAsync(CancellationToken cancellationToken)
    {
        ConsulResponse response = await client.GetAsync($"{_path}?consistent&keys&separator=/", TimeSpan.Zero, cancellationToken);
        if (response.Index is null) throw response.Errors.NotConsul("it has no X-Consul-Index header");
        IReadOnlyList<string> keys = response.IsFound ? response.Read(ConsulMessages.Default.IReadOnlyListString) : [];
        return keys.Where(key => key?.Length > name.Length && key.EndsWith('/'))
            .Select(key => Uri.UnescapeDataString(key[name.Length..^1]));
    }

    private static string Encode(string election) =>
        election is "." or ".." ? election.Replace(".", "%2E", StringComparison.Ordinal) : Uri.EscapeDataString(election);
}
