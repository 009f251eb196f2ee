using System.Globalization;

namespace Tenure.TestRunner;

/// <summary>What a project's needs.txt says about its scheduling.</summary>
internal sealed record TestProject(string Name, bool IsCpuBound = false, int Seconds = 0)
{
    public static TestProject Read(string name, bool isUsual)
    {
        string file = $"tests/{name}/needs.txt";
        string[][] needs = File.Exists(file) ? [.. File.ReadLines(file).Select(line => line.Split(' '))] : [];
        string? seconds = needs.LastOrDefault(need => need is ["seconds", _] || (!isUsual && need is ["all", "seconds", _]))?[^1];
        return new TestProject(name, needs.Any(need => need is ["cpu-bound"]), int.Parse(seconds ?? "0", CultureInfo.InvariantCulture));
    }
}
