using System.Text.Json.Nodes;

namespace Tenure.Kubernetes.Configuration;

/// <summary>The credential plugin in a kubeconfig (client-go's exec plugins).</summary>
/// <param name="Place">The place in the kubeconfig, for messages.</param>
/// <param name="Program">The program's file.</param>
/// <param name="Arguments">The program's arguments.</param>
/// <param name="Environment">Additional environment variables.</param>
/// <param name="ApiVersion">The API version of the question and the response.</param>
/// <param name="Question">The value of <c>KUBERNETES_EXEC_INFO</c>, which describes the request to the plugin.</param>
internal sealed record PluginCommand(
    string Place,
    string Program,
    IReadOnlyList<string> Arguments,
    IReadOnlyList<(string Name, string Value)> Environment,
    string ApiVersion,
    string Question)
{
    private const string Group = "client.authentication.k8s.io/";

    /// <exception cref="ConfigurationException">The plugin cannot be called.</exception>
    public static PluginCommand Read(KubeConfigEntry exec, KubeConfigEntry cluster, Machine machine)
    {
        string version = exec.Text("apiVersion") ?? throw exec.Wrong("apiVersion", "is missing");
        if (version is not (Group + "v1" or Group + "v1beta1"))
            throw exec.Wrong("apiVersion", $"must be {Group}v1 or {Group}v1beta1, and is '{version}'");
        if (exec.Text("interactiveMode") == "Always")
            throw exec.Wrong("interactiveMode", "Always is not supported: there is no interactive user");
        JsonObject spec = new() { ["interactive"] = false };
        if (exec.Flag("provideClusterInfo")) spec["cluster"] = Describe(cluster);
        return new PluginCommand(
            exec.Place,
            Find(exec, exec.Text("command") ?? throw exec.Wrong("command", "is missing"), machine),
            exec.Texts("args"),
            [.. exec.Parts("env")
                .Select(variable => (variable.Text("name") ?? throw variable.Wrong("name", "is missing"), variable.Text("value") ?? ""))],
            version,
            new JsonObject { ["apiVersion"] = version, ["kind"] = "ExecCredential", ["spec"] = spec }.ToJsonString());
    }

    private static JsonObject Describe(KubeConfigEntry cluster)
    {
        if (cluster.Parts("extensions").Any(extension => extension.Text("name") == Group + "exec"))
            throw cluster.Wrong("extensions", $"{Group}exec is not supported: give it to the plugin in args or env");
        JsonObject clusterInfo = [];
        foreach (string key in (string[])["server", "tls-server-name", "proxy-url"])
        {
            if (cluster.Text(key) is { } value) clusterInfo[key] = value;
        }

        if (cluster.Content("certificate-authority") is { } pem)
            clusterInfo["certificate-authority-data"] = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(pem));
        return clusterInfo;
    }

    /// <summary>
    /// Finds the program. A path is relative to the kubeconfig's folder. A name without a path is searched in PATH, and
    /// never in the current folder, where anybody may have put a program.
    /// </summary>
    private static string Find(KubeConfigEntry exec, string command, Machine machine)
    {
        bool isPath = command.Contains('/') || command.Contains(Path.DirectorySeparatorChar);
        string[] folders = isPath
            ? [exec.Folder]
            : (machine.Variable("PATH") ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        string[] endings = OperatingSystem.IsWindows() ? ["", .. (machine.Variable("PATHEXT") ?? ".EXE").Split(';')] : [""];
        return folders.SelectMany(folder => endings.Select(ending => Path.Combine(folder, command + ending))).FirstOrDefault(File.Exists)
            ?? throw exec.Wrong(
                "command",
                $"'{command}' is not "
                + "there"
                + (exec.Text("installHint") is { } hint ? $": {hint.ReplaceLineEndings(" ").Trim()}" : isPath ? "" : ", nor in PATH"));
    }
}
