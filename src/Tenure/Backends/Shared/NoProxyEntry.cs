using System.Net;

namespace Tenure.Connections;

/// <summary>
/// One entry of <c>NO_PROXY</c>: <c>*</c>, an address, a network, or a domain with everything below it. An address or a
/// domain may have a port.
/// </summary>
internal sealed class NoProxyEntry
{
    private readonly bool _isForAll;
    private readonly IPNetwork? _network;
    private readonly IPAddress? _address;
    private readonly string _domain = "";
    private readonly int? _port;

    public NoProxyEntry(string text)
    {
        if (text == "*")
        {
            _isForAll = true;
            return;
        }

        if (TryParseNetwork(text, out IPNetwork network))
        {
            _network = network;
            return;
        }

        int colon = text.LastIndexOf(':');
        if (colon > 0 && (text.IndexOf(':') == colon || text[colon - 1] == ']') && ushort.TryParse(text[(colon + 1)..], out ushort port))
            (text, _port) = (text[..colon], port);
        if (IPAddress.TryParse(text.Trim('[', ']'), out _address)) return;
        // "*.example.com" means the same as ".example.com": only the names below the domain.
        _domain = text.StartsWith("*.", StringComparison.Ordinal) ? text[1..] : text;
    }

    public bool Covers(Uri destination)
    {
        if (_isForAll) return true;
        if (IPAddress.TryParse(destination.IdnHost, out IPAddress? address))
            return _network?.Contains(address) == true || (address.Equals(_address) && IsPort(destination));
        return _domain.Length > 0 && IsPort(destination) && IsWithin(destination.IdnHost.TrimEnd('.'));
    }

    private bool IsPort(Uri destination) => _port is null || _port == destination.Port;

    private bool IsWithin(string host) => _domain[0] == '.'
        ? host.EndsWith(_domain, StringComparison.OrdinalIgnoreCase)
        : host.Equals(_domain, StringComparison.OrdinalIgnoreCase) || host.EndsWith("." + _domain, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Go accepts networks whose address has bits after the prefix, such as 10.1.2.3/8 for 10.0.0.0/8. The framework
    /// does not.
    /// </summary>
    private static bool TryParseNetwork(string text, out IPNetwork network)
    {
        network = default;
        if (text.Split('/') is not [var start, var bits] || !IPAddress.TryParse(start, out IPAddress? address)
            || !byte.TryParse(bits, out byte length)) return false;
        byte[] bytes = address.GetAddressBytes();
        if (length > bytes.Length * 8) return false;
        for (int bit = length; bit < bytes.Length * 8; bit++) bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
        network = new IPNetwork(new IPAddress(bytes), length);
        return true;
    }
}
