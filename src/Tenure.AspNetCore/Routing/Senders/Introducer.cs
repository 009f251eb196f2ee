using System.Globalization;
using System.Net;

namespace Tenure.AspNetCore;

/// <summary>The sender's side of each <see cref="Introduction"/>.</summary>
internal sealed class Introducer(LeaderElection election, ReplicaKey key, FailureLog failures)
{
    private static readonly TimeSpan RecordTimeout = TimeSpan.FromSeconds(5);

    private volatile bool _isListed;

    /// <summary>An exception means that nothing may be sent, and that another attempt can succeed.</summary>
    /// <param name="send">Sends a request for a link with this value in <see cref="Introduction.Header"/>.</param>
    public async Task<Introduction> IntroduceAsync(Func<string, CancellationToken, Task<HttpResponseMessage>> send)
    {
        string id = ReplicaKey.IdOf(key.Public);
        if (!await TryListAsync(id)) return new Introduction.Anonymous();

        string? response = await RequestTicketAsync(send);
        if (response is null) return new Introduction.Unconfirmed();
        if (response == Introduction.Unusable) return new Introduction.Anonymous();
        if (response.Split(' ') is [string receiver, string issued, string ports, ..])
        {
            Ticket ticket = new(id, long.Parse(issued, CultureInfo.InvariantCulture), key.SecretWith(receiver));
            return new Introduction.Accepted(ticket, ServerPorts.Decode(ports));
        }

        _isListed = false;
        throw new HttpRequestException(
            $"It has not found this replica in the record '{SenderDocument.Key}'. If that lasts, it may use another database.");
    }

    private async Task<bool> TryListAsync(string id)
    {
        if (_isListed) return true;
        using CancellationTokenSource timeout = new(RecordTimeout);
        try
        {
            await new SenderDocument(election).AddAsync(id, timeout.Token).WaitAsync(timeout.Token);
            return _isListed = true;
        }
        catch (Exception exception) when (SenderDocument.IsUnusable(exception))
        {
            failures.For(exception).SenderRecordRefused(election.Name, exception.Message);
            return false;
        }
        catch (Exception exception)
        {
            string reason = timeout.IsCancellationRequested ? "the backend did not respond" : exception.Message;
            throw new HttpRequestException($"The record '{SenderDocument.Key}' could not be written: {reason}");
        }
    }

    private async Task<string?> RequestTicketAsync(Func<string, CancellationToken, Task<HttpResponseMessage>> send)
    {
        using CancellationTokenSource timeout = new(OutgoingLinks.ConfirmTimeout);
        try
        {
            using HttpResponseMessage response = await send($"{key.Public} {Uri.EscapeDataString(election.Name)}", timeout.Token);
            if (response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.GatewayTimeout) response.EnsureSuccessStatusCode();
            return response.Headers.TryGetValues(Introduction.Header, out var values) ? values.First() : null;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return null;
        }
    }
}
