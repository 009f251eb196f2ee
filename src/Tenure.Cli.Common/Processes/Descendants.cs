using System.Globalization;
using System.Runtime.Versioning;

namespace Tenure.Cli.Processes;

/// <summary>
/// All processes that this process has started, directly or indirectly. Call <see cref="Posix.AdoptOrphans"/> first.
/// Then no process can escape, even if it has its own group or if its parent has ended, because one of our children is
/// always above it.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal static class Descendants
{
    /// <summary>Kills all of them, and returns when the last one has ended.</summary>
    /// <param name="refused">Called with each process that this one may not kill, and therefore waits for.</param>
    public static void End(Action<int> refused)
    {
        // Each round kills all present children and waits for one of them. The children of that one become our own
        // children in the next round.
        do
        {
            int[] spared = [.. Children().Where(child => !TryKill(child))];
            foreach (int child in spared) refused(child);
        }
        while (Posix.Reap(out _, out _));
    }

    /// <summary>
    /// Kills what a killed guard has left, and returns when it has ended. This process has other children too: a shell
    /// leaves them with <c>exec</c> or <c>&gt; &gt;(tee log)</c>, and a backend starts credential plugins.
    /// </summary>
    /// <param name="spared">The <see cref="Children"/> from before the guard's start, and the other guards.</param>
    /// <returns>The processes that still run, because this one may not kill them.</returns>
    public static int[] EndThoseOfGuard(IReadOnlyCollection<int> spared)
    {
        // The guard has a session of its own, and no process can return to ours.
        int session = StatusOf(Environment.ProcessId).Session;
        while (Children().Except(spared).Where(IsInOtherSession).ToArray() is [_, ..] left)
        {
            int[] killed = [.. left.Where(TryKill)];
            if (killed.Length == 0) return left;
            foreach (int child in killed) Posix.Reap(out _, out _, only: child);
        }

        return [];

        bool IsInOtherSession(int child) => StatusOf(child).Session is >= 0 and var its && its != session;
    }

    /// <summary>Only Linux lists them, and lets this process adopt orphans.</summary>
    public static IEnumerable<int> Children() => All().Where(process => StatusOf(process).Parent == Environment.ProcessId);

    /// <summary>The processes of a session that this process may not signal. Other systems than Linux check only its leader.</summary>
    public static IEnumerable<int> UnstoppableIn(int session) =>
        All().Where(process => StatusOf(process).Session == session).Union([session]).Where(IsUnstoppable);

    private static bool TryKill(int process) => Posix.Send(process, Signal.Kill) || !IsUnstoppable(process);

    /// <summary>A process that has exited refuses signals too, until its parent has waited for it.</summary>
    private static bool IsUnstoppable(int process) => Posix.RefusesSignals(process) && !StatusOf(process).IsZombie;

    private static IEnumerable<int> All() => OperatingSystem.IsLinux()
        ? Directory.EnumerateDirectories("/proc")
            .Select(path =>
                int.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out int process) ? process : 0)
            .Where(process => process != 0)
        : [];

    /// <summary>Both numbers are -1 if the process is gone.</summary>
    private static (int Parent, int Session, bool IsZombie) StatusOf(int process)
    {
        try
        {
            // The name of the program is in parentheses and may contain any character. The state, the parent, the group
            // and the session follow after it.
            string status = File.ReadAllText($"/proc/{process}/stat");
            string[] fields = status[(status.LastIndexOf(')') + 2)..].Split(' ');
            return (
                int.Parse(fields[1], CultureInfo.InvariantCulture), int.Parse(fields[3], CultureInfo.InvariantCulture), fields[0] == "Z");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return (-1, -1, false);
        }
    }
}
