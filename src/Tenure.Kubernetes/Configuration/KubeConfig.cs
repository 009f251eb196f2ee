using System.Net;
using System.Text;
using Tenure.Connections;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Tenure.Kubernetes.Configuration;

/// <summary>
/// A kubeconfig. It may consist of several files, and for each entry the first file with a value counts. As in kubectl,
/// files of a list that do not exist count as empty.
/// </summary>
internal sealed class KubeConfig
{
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly string _list;
    private readonly string _places;
    private readonly IReadOnlyList<KubeConfigEntry> _files;
    private readonly Machine _machine;

    private KubeConfig(string list, string places, IReadOnlyList<KubeConfigEntry> files, Machine machine) =>
        (_list, _places, _files, _machine) = (list, places, files, machine);

    /// <summary>Reads a list of files.</summary>
    public static KubeConfig Read(string list, Machine machine)
    {
        string[] paths = list.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        string places = string.Join(", ", paths);
        KubeConfigEntry[] files = [.. paths.Where(File.Exists).Select(Parse)];
        return files.Length > 0
            ? new KubeConfig(list, places, files, machine)
            : throw new ConfigurationException($"there is no file {places}");
    }

    /// <summary>Returns the settings of one context.</summary>
    /// <param name="name">The context's name; by default the current context.</param>
    public Access Access(string? name)
    {
        name ??= _files.Select(file => file.Text("current-context")).FirstOrDefault(current => current is not null)
            ?? throw new ConfigurationException($"{_places}: current-context is missing");
        KubeConfigEntry context = Named("contexts", name).Part("context");
        KubeConfigEntry cluster =
            Named("clusters", context.Text("cluster") ?? throw context.Wrong("cluster", "is missing")).Part("cluster");
        KubeConfigEntry? entry = context.Text("user") is { } userName ? Named("users", userName).Part("user") : null;
        if (cluster.Flag("insecure-skip-tls-verify")) cluster.Refuse("insecure-skip-tls-verify", "give the server's certificate-authority");
        KubeConfigUser? user = entry is null ? null : new KubeConfigUser(entry, _machine);
        return new Access
        {
            Source = entry?.Place ?? context.Place,
            Server = Server(cluster),
            Proxy = Proxy(cluster),
            Namespace = context.Text("namespace"),
            Authorities = cluster.Content("certificate-authority") is { } pem
                ? Files.Authorities($"{cluster.Place}: certificate-authority", pem)
                : null,
            TlsServerName = cluster.Text("tls-server-name"),
            ClientCertificate = user?.Certificate(),
            Token = user?.Token,
            TokenFile = user?.TokenFile,
            Plugin = user?.Plugin(cluster),
            Impersonation = user?.Impersonation() ?? [],
            ReadAgain = () => Read(_list, _machine).Access(name),
        };
    }

    private static Uri Server(KubeConfigEntry cluster)
    {
        string server = cluster.Text("server") ?? throw cluster.Wrong("server", "is missing");
        return Uri.TryCreate(server.TrimEnd('/') + "/", UriKind.Absolute, out Uri? uri) && uri.Scheme is "https" or "http"
            && uri.UserInfo == ""
            ? uri
            : throw cluster.Wrong("server", $"must be an address such as https://10.0.0.1:6443, but is '{server}'");
    }

    /// <summary>
    /// The cluster's proxy. If the cluster names one, it is used for every address, and the environment's proxy and
    /// exceptions do not count.
    /// </summary>
    private IWebProxy Proxy(KubeConfigEntry cluster)
    {
        if (cluster.Text("proxy-url") is not { } url) return _machine.Proxy();
        try
        {
            return ProxyAddress.Parse(url).ToProxy();
        }
        catch (FormatException exception)
        {
            throw new ConfigurationException($"{cluster.Place}: proxy-url: {exception.Message}", exception);
        }
    }

    private KubeConfigEntry Named(string kind, string name)
    {
        foreach (KubeConfigEntry file in _files)
        {
            KubeConfigEntry[] found = [.. file.Parts(kind).Where(entry => entry.Text("name") == name)];
            if (found.Length > 1) throw new ConfigurationException($"{file.Place}: {kind} contains '{name}' {found.Length} times");
            if (found is [var only]) return only with { Place = $"{only.Place} '{name}'" };
        }

        throw new ConfigurationException($"{_places}: there is no '{name}' among the {kind}");
    }

    private static KubeConfigEntry Parse(string path)
    {
        try
        {
            using StringReader text = new(Files.Text(path, encoding: Strict));
            YamlStream yaml = [];
            yaml.Load(new MergingParser(new Parser(text)));
            YamlMappingNode root = yaml.Documents is [{ RootNode: YamlMappingNode mapping }, ..] ? mapping : [];
            return new KubeConfigEntry(path, Path.GetDirectoryName(Path.GetFullPath(path))!, root);
        }
        catch (YamlException exception)
        {
            throw new ConfigurationException(
                $"{path}: the file is not a kubeconfig in YAML: {exception.Message.ReplaceLineEndings(" ")}", exception);
        }
        catch (DecoderFallbackException exception)
        {
            throw new ConfigurationException($"{path}: the file must be in UTF-8, or in UTF-16 with a byte-order mark", exception);
        }
    }
}
