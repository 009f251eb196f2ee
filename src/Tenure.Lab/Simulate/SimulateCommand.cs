using System.CommandLine;
using System.CommandLine.Parsing;
using System.Diagnostics;
using Tenure.Cli.Parsing;
using Tenure.Simulator.Search;

namespace Tenure.Lab.Simulate;

/// <summary>Runs the production code with simulated clocks, networks, disks and faults, and checks every guarantee.</summary>
internal static class SimulateCommand
{
    public static Command Create()
    {
        Option<SeedRange?> seeds = CommonOptions.Seeds("Run all these seeds, and report each one that breaks a guarantee.");
        Option<ulong?> seed = Seed();
        Option<string?> search = Search();
        Option<bool> crashPoints = CrashPoints();
        Option<int> bound = CommonOptions.Number(
            "--bound",
            "With --crash-points: for each operation, try all states that a crash can leave, up to this number.",
            1,
            100_000,
            otherwise: 64);
        Dictionary<OtherSimulation, Option<bool>> stories = OtherSimulation.All.ToDictionary(story => story, Story);
        Option<bool> json = CommonOptions.Json();
        var command = new Command(
            "simulate",
            "Run the cluster with simulated clocks, networks and disks, under random faults. The exit code is 1 if a guarantee breaks.")
        {
            seeds, seed, search, crashPoints, bound,
        };
        foreach (Option option in stories.Values.Append(json)) command.Add(option);
        command.Validators.Add(result => RequireOne(result, [seeds, seed, search, crashPoints]));
        command.Validators.Add(result =>
        {
            if (IsGiven(result, bound) && !IsGiven(result, crashPoints)) result.AddError("--bound works only with --crash-points");
            string[] given = [.. stories.Values.Where(option => IsGiven(result, option)).Select(option => option.Name)];
            if (given.Length > 1) result.AddError($"set only one of {string.Join(" and ", given)}");
            if (given.Length > 0 && (IsGiven(result, search) || IsGiven(result, crashPoints)))
                result.AddError($"{given[0]} works only with --seeds or --seed");
        });
        command.SetAction((parsed, cancellationToken) => Task.FromResult(Run(
            parsed.GetValue(seeds),
            parsed.GetValue(seed),
            parsed.GetValue(search),
            parsed.GetValue(crashPoints) ? parsed.GetValue(bound) : null,
            OtherSimulation.All.FirstOrDefault(story => parsed.GetValue(stories[story])),
            parsed.GetValue(json),
            cancellationToken)));
        return command;
    }

    private static int Run(
        SeedRange? seeds,
        ulong? seed,
        string? search,
        int? bound,
        OtherSimulation? other,
        bool json,
        CancellationToken cancellationToken) =>
        (seeds, seed, search, bound) switch
        {
            ({ } range, null, null, null) => new SeedCampaign(range, other, json).Run(cancellationToken),
            (null, { } one, null, null) => other?.Print(one, json) ?? SeedStory.Print(one, json),
            (null, null, { } what, null) => new SearchReport(what, json).Run(cancellationToken),
            (null, null, null, { } max) => new CrashPointSurvey(max, json).Run(cancellationToken),
            _ => throw new UnreachableException("The parser requires one of them."),
        };

    private static void RequireOne(CommandResult result, IEnumerable<Option> all)
    {
        string[] given = [.. all.Where(option => IsGiven(result, option)).Select(option => option.Name)];
        if (given.Length == 0) result.AddError("set one of --seeds A..B, --seed N, --search WHAT and --crash-points");
        if (given.Length > 1) result.AddError($"set only one of {string.Join(" and ", given)}");
    }

    private static bool IsGiven(CommandResult result, Option option) => result.GetResult(option) is { Implicit: false };

    private static Option<bool> Story(OtherSimulation story) => new(story.Option)
    {
        Description = $"With --seeds or --seed: simulate {story.Subject} instead of the cluster under faults.",
    };

    private static Option<bool> CrashPoints() => new("--crash-points")
    {
        Description = "Crash a member at every disk operation, in every possible way, and check what it reads after the restart.",
    };

    private static Option<string?> Search() => CommonOptions.OneOf(
        "--search",
        "Visit every state that can be reached within limits, and check each one. Shorter paths come first.",
        [.. Searches.Names]);

    private static Option<ulong?> Seed() => new("--seed")
    {
        Description = "Run one seed and describe what happens. If a guarantee breaks, find the smallest set of faults that breaks it.",
        HelpName = "N",
        CustomParser = result =>
        {
            string text = CommonOptions.Text(result);
            if (!SeedRange.TryParseSeed(text, out ulong seed)) result.AddError($"--seed '{text}': it must be a whole number");
            return seed;
        },
    };
}
