using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Tenure.AspNetCore;

/// <summary>Lets one sender sign a <see cref="ClientRequest"/> for one receiver, as <c>SENDER.ISSUED.JSON.HMAC</c>.</summary>
/// <param name="Sender">The id of the sender's key.</param>
/// <param name="Issued">A timestamp of the receiver, so that a signature expires without a comparison of clocks.</param>
/// <param name="Secret">Only these two processes know it.</param>
internal sealed record Ticket(string Sender, long Issued, byte[] Secret)
{
    /// <summary>A sender gets a new ticket with each link.</summary>
    public static readonly TimeSpan Lifetime = 5 * Link.Lifetime;

    /// <summary>Returns null unless the header was signed with the ticket that the function finds.</summary>
    public static ClientRequest? Verify(string header, Func<string, long, Ticket?> find)
    {
        if (header.Split('.', 5) is not [string sender, string issued, string json, string signature]) return null;
        if (!long.TryParse(issued, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long timestamp)) return null;
        if (find(sender, timestamp) is not { } ticket) return null;
        bool isSigned = CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes(signature), Encoding.UTF8.GetBytes(ticket.SignatureOf($"{sender}.{issued}.{json}")));
        return isSigned ? ClientRequest.Parse(Base64Url.DecodeFromChars(json)) : null;
    }

    public string Sign(ClientRequest request)
    {
        string text = FormattableString.Invariant($"{Sender}.{Issued}.{Base64Url.EncodeToString(request.ToJson())}");
        return $"{text}.{SignatureOf(text)}";
    }

    private string SignatureOf(string text) => Base64Url.EncodeToString(HMACSHA256.HashData(Secret, Encoding.UTF8.GetBytes(text)));
}
