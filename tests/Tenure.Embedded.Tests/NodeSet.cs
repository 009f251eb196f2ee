namespace Tenure.Embedded.Tests;

/// <summary>Three members on this machine, in this process or in others: their addresses, and a directory each.</summary>
internal sealed class NodeSet : IDisposable
{
    public static readonly string[] Names = ["a", "b", "c"];

    private readonly TempFolder _folder = new(inMemory: true);
    private readonly PortLease[] _ports = [.. Names.Select(_ => PortLease.Take())];

    public string Folder => _folder.FullName;

    public string Addresses => string.Join(',', _ports.Select(port => port.Number));

    /// <summary>Who is where, as it is said to processes.</summary>
    public IReadOnlyDictionary<string, string> Peers => OptionsOf(Names[0]).Peers.AsReadOnly();

    public EmbeddedOptions OptionsOf(string name, Action<EmbeddedOptions>? configure = null) =>
        OptionsOf(name, Folder, _ports.Select(port => $"{port.Number}"), configure);

    public static EmbeddedOptions OptionsOf(
        string name, string folder, IEnumerable<string> ports, Action<EmbeddedOptions>? configure = null)
    {
        EmbeddedOptions options = new() { Name = name, DataDirectory = Path.Combine(folder, name), HasNewPorts = true };
        foreach ((string member, string port) in Names.Zip(ports)) options.Peers[member] = $"127.0.0.1:{port}";
        configure?.Invoke(options);
        return options;
    }

    public void Dispose()
    {
        _folder.Dispose();
        foreach (PortLease port in _ports) port.Dispose();
    }
}
