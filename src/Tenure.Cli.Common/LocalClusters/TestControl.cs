using System.Diagnostics;
using Tenure.Cli.Processes;
using Tenure.Node;

namespace Tenure.Cli.LocalClusters;

/// <summary>
/// Executes orders from the parent process of a member in a test or demo. The words <see cref="Cut"/> and
/// <see cref="Heal"/> on standard input switch the connections to other members. The member repeats the word on
/// standard output when it has done so. If the input ends, the parent has ended, and the member stops at once.
/// </summary>
internal static class TestControl
{
    public const string Cut = "cut";
    public const string Heal = "heal";

    public static void Start(ClusterNode node) => LineReader.Start(line => Obey(node, line), () => Process.GetCurrentProcess().Kill());

    private static void Obey(ClusterNode node, string line)
    {
        if (line is not (Cut or Heal)) return;
        node.CutPeers(line == Cut);
        Console.Out.WriteLine(line);
    }
}
