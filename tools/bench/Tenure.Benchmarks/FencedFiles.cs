using System.Diagnostics;
using Microsoft.Win32.SafeHandles;

namespace Tenure.Benchmarks;

/// <summary>
/// Measures a write to a fenced directory beside a plain write that survives a loss of power too: a temporary file, a
/// sync, a rename over the old file, and a sync of the directory.
/// </summary>
internal static class FencedFiles
{
    public static async Task<int> RunAsync(string folder, int trials)
    {
        FencedDirectory fenced = await FencedDirectory.ProvisionAsync(Path.Combine(folder, "fenced"), "benchmark");
        string plain = Directory.CreateDirectory(Path.Combine(folder, "plain")).FullName;
        FencingToken token = FencingToken.Create("benchmark", DateTime.UtcNow.Ticks, "benchmark");
        byte[] content = new byte[1024];
        List<double> fencedTimes = [], plainTimes = [];
        for (int trial = 0; trial < trials; trial++)
        {
            Random.Shared.NextBytes(content);
            long began = Stopwatch.GetTimestamp();
            Write(plain, content);
            plainTimes.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            began = Stopwatch.GetTimestamp();
            await fenced.WriteAsync("file", content, token);
            fencedTimes.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        Console.WriteLine($"plain, ms, min / median / max: {Takeovers.Summary(plainTimes, "0.00")}");
        Console.WriteLine($"fenced, ms, min / median / max: {Takeovers.Summary(fencedTimes, "0.00")}");
        Console.WriteLine($"median of fenced / plain: {Median(fencedTimes) / Median(plainTimes):0.00}");
        return 0;
    }

    private static void Write(string folder, byte[] content)
    {
        string file = Path.Combine(folder, "file"), next = file + ".next";
        using (SafeFileHandle handle = File.OpenHandle(next, FileMode.Create, FileAccess.Write))
        {
            RandomAccess.Write(handle, content, fileOffset: 0);
            RandomAccess.FlushToDisk(handle);
        }

        Durable.Move(next, file, replaces: true);
        Durable.Flush(folder);
    }

    private static double Median(List<double> times) => times.Order().ElementAt(times.Count / 2);
}
