using Tenure.Lab.Demo.Events;
using Tenure.Lab.Demo.Workers;

namespace Tenure.Lab.Demo.Checks;

/// <summary>Compares the file of records with the responses that the workers got.</summary>
internal static class RecordAudit
{
    /// <summary>Describes the first fault in the fenced file, or returns null.</summary>
    public static string? FindFault(IReadOnlyList<Acknowledged> acknowledged, IReadOnlyList<Record> file) =>
        FindDisorder(file) ?? FindLoss(acknowledged, file);

    /// <summary>
    /// Checks that numbers rise by one and that tokens never go back. Then the leader of the time wrote each record.
    /// </summary>
    private static string? FindDisorder(IReadOnlyList<Record> file) => file
        .Zip(file.Skip(1))
        .Where(pair => pair.Second.N != pair.First.N + 1 || pair.Second.Token < pair.First.Token)
        .Select(pair =>
            $"record {pair.Second.N} with token {pair.Second.Token} comes after record {pair.First.N} with token {pair.First.Token}")
        .FirstOrDefault();

    private static string? FindLoss(IReadOnlyList<Acknowledged> acknowledged, IReadOnlyList<Record> file)
    {
        HashSet<(long, string, long)> kept = [.. file.Select(record => (record.N, record.Worker, record.Token))];
        return acknowledged
            .Where(record => !kept.Contains((record.N, record.Worker, record.Token)))
            .Select(record => $"record {record.N} of {record.Worker} with token {record.Token} was acknowledged and is gone")
            .FirstOrDefault();
    }

    /// <summary>Describes an old leader's record between two records of a newer leader, or returns null.</summary>
    public static string? FindInterleaving(IReadOnlyList<Record> file)
    {
        for (int i = 1; i + 1 < file.Count; i++)
        {
            (Record before, Record late, Record after) = (file[i - 1], file[i], file[i + 1]);
            if (late.Token < before.Token && after.Token == before.Token)
                return $"record {late.N} of {late.Worker}, token {late.Token}, lies between {before.N} and {after.N} "
                    + $"of {before.Worker}, token {before.Token}";
        }

        return null;
    }
}
