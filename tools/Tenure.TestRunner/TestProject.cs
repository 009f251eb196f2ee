namespace Tenure.TestRunner;

/// <summary>What a project's needs.txt says about its scheduling.</summary>
internal sealed record TestProject(string Name, bool IsCpuBound = false, int Seconds = 0)
{
    public static TestProject Read(string name)
    {
        string file = $"tests/{name}/needs.txt";
        string[][] needs = File.Exists(file) ? [.. File.ReadLines(file).Select(line => line.Split(' '))] : [];
        return new TestProject(
            name,
            needs.Any(need => need is ["cpu-bound"]),
            needs.Sum(need => need is ["seconds", var text] && int.TryParse(text, out int seconds) ? seconds : 0));
    }
}
