namespace Tenure.Kubernetes.Tests.Servers;

/// <summary>Applies the manifests in deploy/kubernetes to a real API server, as its administrator.</summary>
internal static class Kubectl
{
    private const string Namespace = "reports";

    /// <summary>Returns the kubeconfig of the worker's service account.</summary>
    public static async Task<string> ApplyWorkerAsync(ApiServer server)
    {
        (await ApplyAsync(server, "worker.yaml")).ErrorText.ShouldBeEmpty();
        await Eventually.IsTrueAsync("the role counts", _ => MayAsync(server, "update", "leases/report"));
        return server.WriteKubeConfig($"token: {ApiServer.Admin}, as: '{WorkerIn(Namespace)}'");
    }

    public static Task<CommandOutput> ApplyAsync(ApiServer server, string manifest) =>
        RunAsync(server, "apply", "-f", Path.Combine(SourceTree.Root, "deploy", "kubernetes", manifest));

    public static async Task<bool> MayAsync(ApiServer server, string verb, string resource, string place = Namespace) =>
        (await RunAsync(server, "auth", "can-i", verb, resource, "--namespace", place, "--as", WorkerIn(place))).ExitCode == 0;

    /// <summary>
    /// Runs kubectl with its own home directory, because it keeps there what it has learned about a server.
    /// </summary>
    public static Task<CommandOutput> RunAsync(ApiServer server, params string[] arguments) => Command.RunAsync(
        RealApiServer.Program("kubectl"), ["--kubeconfig", server.KubeConfig, .. arguments], "",
        new Dictionary<string, string> { ["HOME"] = server.Folder.FullName });

    private static string WorkerIn(string place) => $"system:serviceaccount:{place}:report";
}
