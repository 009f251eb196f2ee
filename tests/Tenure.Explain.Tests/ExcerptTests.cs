using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using Tenure.Explain.Reports;
using Xunit.Abstractions;
using Excerpt = (string Name, string[] Lines)[];

namespace Tenure.Explain.Tests;

/// <summary>The planted incidents, cut as rotation and people cut logs. docs/dev/design/commands.md has the figures.</summary>
public sealed class ExcerptTests(ITestOutputHelper output)
{
    private const int Seed = 1;
    private const int CutsOfEach = 3;

    private enum Score
    {
        Right,
        Undecided,
        Missed,
        Wrong,
    }

    [Fact]
    public void Logs_that_begin_after_the_first_election() => Judge(logs => [AfterFirstElection(logs)], minRight: 0.5);

    [Fact]
    public void Logs_that_begin_and_end_at_random_lines()
    {
        Random random = new(Seed);
        Judge(logs => Enumerable.Range(0, CutsOfEach).Select(_ => Array.ConvertAll(logs, log => AtRandom(log, random))), minRight: 0.2);
    }

    [Fact]
    public void One_log_alone() => Judge(logs => logs.Select(log => new[] { log }), minRight: 0.2);

    /// <summary>Removes the lines up to the last one that names a leader before the first change.</summary>
    private static Excerpt AfterFirstElection(Excerpt logs)
    {
        Explanation whole = Explained.Logs(logs);
        TimeSpan change = whole.Changes.Select(found => found.LeadershipPeriod.EndTime).DefaultIfEmpty(TimeSpan.MaxValue).Min();
        ILookup<string, long> lines = Chronicle.Of(whole.Logs).Events
            .Where(found => found.Kind is EventKind.Led or EventKind.Seen && found.Time < change)
            .ToLookup(found => found.Line.File, found => found.Line.Number);
        return Array.ConvertAll(logs, log => (log.Name, log.Lines[(int)lines[log.Name].DefaultIfEmpty().Max()..]));
    }

    /// <summary>Each log begins at a random line. Half of them also end at one.</summary>
    private static (string Name, string[] Lines) AtRandom((string Name, string[] Lines) log, Random random)
    {
        int begin = random.Next(log.Lines.Length);
        return (log.Name, log.Lines[begin..(random.Next(2) == 0 ? log.Lines.Length : random.Next(begin, log.Lines.Length) + 1)]);
    }

    private static Score ScoreOf(PlantedIncident incident, Explanation whole, Explanation part, Excerpt excerpt)
    {
        string[] causes = [.. part.Changes.Select(change => Phrases.Name(change.Verdict.Cause))];
        // A process exits over a full disk, and that is all that the others see.
        string[] possible = [.. whole.Changes.Select(change => Phrases.Name(change.Verdict.Cause)), incident.Cause, "unknown"];
        bool isWrongCause = causes.Except(possible).Any(cause => (cause, incident.Cause) != ("crash", "full-disk"));
        bool isInvented = incident.Cause == "none"
            && part.Changes.Any(change => change.LeadershipPeriod is { IsNamed: true, MayHaveLasted: false });
        if (isWrongCause || isInvented || part.StaleWrites.Any(write => !IsIn(whole, write)) || !NamesFit(whole, part)) return Score.Wrong;
        if (causes.Contains(incident.Cause) || (incident.Cause == "none" && causes.Length == 0)) return Score.Right;
        return causes.Length == 0 && excerpt.Any(log => log.Lines.Any(incident.IsShownIn)) ? Score.Missed : Score.Undecided;
    }

    private static bool IsIn(Explanation whole, StaleWrite write) => whole.StaleWrites.Any(known => known.Fate == write.Fate);

    /// <summary>Whether nobody is called a leader whose log shows, when it is whole, that it never led.</summary>
    private static bool NamesFit(Explanation whole, Explanation part) => !Leaders(part).Except(Leaders(whole))
        .Any(name => whole.Logs.Any(log => log.Owner == name || log.Pulses.ContainsKey(name)));

    private static IEnumerable<string> Leaders(Explanation explanation) =>
        explanation.Elections.Values.SelectMany(periods => periods).Select(period => period.Who);

    /// <param name="cut">Returns the excerpts of one incident.</param>
    /// <param name="minRight">Always saying "undecided" would never be wrong, so this share has to be right.</param>
    private void Judge(Func<Excerpt, IEnumerable<Excerpt>> cut, double minRight)
    {
        List<(Score Score, string Name)> scores = [];
        foreach (string name in PlantedIncident.Names)
        {
            Excerpt logs = [.. Explained.Incident(name)];
            Explanation whole = Explained.Logs(logs);
            PlantedIncident incident = PlantedIncident.Of(name);
            foreach (Excerpt excerpt in cut(logs))
            {
                Explanation part = Explained.Logs(excerpt);
                Score score = ScoreOf(incident, whole, part, excerpt);
                scores.Add((score, score == Score.Wrong ? $"{name}:\n{TextReport.Of(part)}" : name));
            }
        }

        ILookup<Score, string> names = scores.ToLookup(score => score.Score, score => score.Name);
        IEnumerable<string> counts = Enum.GetValues<Score>().Select(score => $"{names[score].Count()} {score}");
        output.WriteLine($"{scores.Count} excerpts: {string.Join(", ", counts)}");
        output.WriteLine($"Missed: {string.Join(", ", names[Score.Missed])}");
        string.Join('\n', names[Score.Wrong]).ShouldBeEmpty();
        names[Score.Missed].Count().ShouldBeLessThanOrEqualTo(scores.Count / 10);
        names[Score.Right].Count().ShouldBeGreaterThanOrEqualTo((int)(scores.Count * minRight));
    }
}
