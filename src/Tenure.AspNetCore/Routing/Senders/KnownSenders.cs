using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore;

/// <summary>The receiver's side of each <see cref="Introduction"/>. It verifies and restores the requests of these senders.</summary>
internal sealed class KnownSenders(IServiceProvider services, ReplicaKey key, ServerPorts ports)
{
    /// <summary>The newest ticket of each sender. Only listed senders get one, and expired ones are removed.</summary>
    private readonly ConcurrentDictionary<string, Ticket> _tickets = [];

    /// <summary>The container would remember each name that a client asks it for.</summary>
    private SenderList[] Lists => field ??= [.. services.GetServices<SenderList>()];

    public async Task RespondAsync(HttpContext context)
    {
        context.Response.Headers[Introduction.Header] =
            context.Request.Headers[Introduction.Header].ToString().Split(' ', 3) is [string publicKey, string election, ..]
                ? await AdmitAsync(publicKey, Uri.UnescapeDataString(election))
                : Introduction.Unknown;
    }

    /// <summary>Gives a request its client's connection again. Returns false if no known sender has signed it.</summary>
    public bool TryRestore(HttpContext context)
    {
        context.Request.Headers.Remove(ClientRequest.Header, out var header);
        ClientRequest? client = Ticket.Verify(
            header.ToString(), (sender, issued) => IsExpired(issued) ? null : _tickets.GetValueOrDefault(sender));
        client?.Restore(context, ports.Current);
        return client is not null;
    }

    private static bool IsExpired(long issued) => Stopwatch.GetElapsedTime(issued) > Ticket.Lifetime;

    private async Task<string> AdmitAsync(string publicKey, string election)
    {
        string id = ReplicaKey.IdOf(publicKey);
        if (!_tickets.TryGetValue(id, out Ticket? known))
        {
            if (Array.Find(Lists, each => each.Election == election) is not { } list) return Introduction.Unknown;
            if (await list.ReadAsync() is not { } listed) return Introduction.Unusable;
            if (!listed.Contains(id)) return Introduction.Unknown;
            foreach (var expired in _tickets.Where(each => IsExpired(each.Value.Issued))) _tickets.TryRemove(expired);
        }

        Ticket ticket = _tickets[id] = new(id, Stopwatch.GetTimestamp(), known?.Secret ?? key.SecretWith(publicKey));
        return FormattableString.Invariant($"{key.Public} {ticket.Issued} {ServerPorts.Encode(ports.Current)}");
    }
}
