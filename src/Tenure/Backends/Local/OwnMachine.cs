namespace Tenure;

/// <summary>How far an election reaches if nobody has chosen a backend.</summary>
internal static class OwnMachine
{
    private static readonly string[] Variables = ["KUBERNETES_SERVICE_HOST", "container", "DOTNET_RUNNING_IN_CONTAINER"];
    private static readonly string[] Files = ["/.dockerenv", "/run/.containerenv"];
    private static readonly string[] Groups = ["docker", "kubepods", "containerd", "libpod", "lxc"];

    /// <summary>The end of the sentence "This election works among the processes of …".</summary>
    public static string Reach => IsContainer()
        ? "this container, so each replica will lead"
        : "this machine, so each machine has its own leader";

    /// <summary>Looks for the files that container runtimes leave.</summary>
    private static bool IsContainer() =>
        Variables.Any(mark => Environment.GetEnvironmentVariable(mark) is { Length: > 0 }) || Files.Any(File.Exists)
            || Groups.Any(ControlGroup().Contains);

    private static string ControlGroup()
    {
        try
        {
            return File.ReadAllText("/proc/1/cgroup");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
