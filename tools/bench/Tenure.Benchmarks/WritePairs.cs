using System.Diagnostics;

namespace Tenure.Benchmarks;

/// <summary>Lets kinds of writes take turns, and compares each second kind with the one before it.</summary>
internal static class WritePairs
{
    private const int WritesInTurn = 20;

    public static async Task CompareAsync(int rounds, params (string Name, Func<Task> Write)[] writes)
    {
        (string Name, List<double> Times, Func<Task> Write)[] kinds =
            [.. writes.Select(kind => (kind.Name, new List<double>(), kind.Write))];
        for (int round = -rounds / 10; round < rounds; round++)
        {
            foreach ((_, List<double> times, Func<Task> write) in kinds)
            {
                for (int i = 0; i < WritesInTurn; i++)
                {
                    long began = Stopwatch.GetTimestamp();
                    await write();
                    if (round >= 0) times.Add(Stopwatch.GetElapsedTime(began).TotalMicroseconds);
                }
            }
        }

        Console.WriteLine($"{rounds * WritesInTurn} writes of each kind; microseconds, min / median / max");
        foreach ((string name, List<double> times, _) in kinds)
            Console.WriteLine($"{name,-22}{Takeovers.Summary(times)}; mean {times.Average():0}");
        for (int i = 0; i < kinds.Length; i += 2)
            Console.WriteLine($"{kinds[i + 1].Name} / {kinds[i].Name}: {Ratio(kinds[i + 1].Times, kinds[i].Times)}");
    }

    private static string Ratio(List<double> fenced, List<double> plain) => $"{Median(fenced) / Median(plain):0.00} of the medians";

    private static double Median(List<double> times) => times.Order().ElementAt(times.Count / 2);
}
