using System.CommandLine;
using System.Data.Common;
using System.Text.Json.Nodes;
using Tenure.Cli.Backends;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Repair;

/// <summary>Shows the plan of a repair, and applies it on request.</summary>
internal static class RepairCommand
{
    private const string About = """
        Compare elections, jobs and groups with their SQL fences, and repair them after a wrong clock, a restore or a move.

        It shows its plan, and changes something only with --apply:
          tenure repair --connection "Host=db;Database=app;Username=app"
          tenure repair --backend redis --connection cache:6379 --fence-connection "Host=db;Database=app;Username=app" --apply

        Replicas may keep running. It never lowers a fence, and runs no tick again unless you ask for that.
        The exit code is 0 if nothing is left to repair, and 1 otherwise.
        """;

    private static readonly Argument<string[]> Names = new("NAME")
    {
        Description = "Job sets, jobs, elections or groups; by default all that the fences or the backend have.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<bool> Apply = new("--apply") { Description = "Carry out the plan." };

    private static readonly Option<bool> RunLost = new("--run-lost")
    {
        Description = "Run the ticks again whose effects the database has lost.",
    };

    private static readonly Option<bool> DismissLost = new("--dismiss-lost") { Description = "Leave these ticks undone." };

    private static readonly Option<bool> RepeatEarly = new("--repeat-early")
    {
        Description = "Let the ticks that a wrong clock has run early run again in their time, instead of skipping them.",
    };

    private static readonly Option<bool> Json = CommonOptions.Json();

    public static Command Create()
    {
        Command command = new("repair", About) { Names, Apply, RunLost, DismissLost, RepeatEarly, ClockFlag.NoCheck, Json };
        FencePlace.AddTo(command);
        ElectionPlace.AddTo(command, forAllServices: PostgresService.FenceTable);
        command.Validators.Add(result =>
        {
            if (result.GetResult(RunLost) is { Implicit: false } && result.GetResult(DismissLost) is { Implicit: false })
                result.AddError($"set only one of {RunLost.Name} and {DismissLost.Name}");
            foreach (string name in (result.GetResult(Names)?.Tokens ?? []).Select(token => token.Value))
            {
                if (!FencingToken.IsName(name))
                    result.AddError($"NAME '{name}': it must have 1 to {FencingToken.MaxNameLength} printable characters");
            }
        });
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        ElectionService service = ElectionPlace.Of(parsed);
        if (service.IsOfCandidates)
            throw new UsageException($"--backend {service.Name}: only its members can repair it");
        await using DbDataSource? fences = FencePlace.Open(parsed);
        using StoredApplication application = new(parsed, fences);
        try
        {
            RepairPlan plan = await application.PlanAsync(parsed.GetValue(Names) ?? [], ChoicesOf(parsed), cancellationToken);
            if (!parsed.GetValue(Json)) Show(plan);
            int applied = parsed.GetValue(Apply) ? await plan.ApplyAsync(cancellationToken) : 0;
            Report.Line(parsed.GetValue(Json), Summarize(plan, applied, service.Place(parsed)), Values(plan, applied));
            return applied == plan.Steps.Count ? ExitCode.Done : ExitCode.Failed;
        }
        catch (LeaderElectionException refusal) when (!refusal.IsTransient)
        {
            throw new UsageException(refusal.Message);
        }
        catch (Exception exception) when (exception is DbException or FenceException)
        {
            int code = exception is DbException { IsTransient: true } ? ExitCode.Failed : ExitCode.WrongUsage;
            throw new CommandFailedException($"the database of the fences: {exception.Message}", code);
        }
    }

    private static RepairChoices ChoicesOf(ParseResult parsed) =>
        (parsed.GetValue(RunLost) ? RepairChoices.RunLostTicks : 0)
        | (parsed.GetValue(DismissLost) ? RepairChoices.DismissLostTicks : 0)
        | (parsed.GetValue(RepeatEarly) ? RepairChoices.RepeatEarlyTicks : 0);

    private static void Show(RepairPlan plan)
    {
        foreach (RepairStep step in plan.Steps) Console.WriteLine(OneLine.Of(step.ToString()));
        foreach (string omission in plan.Omissions) Console.WriteLine(OneLine.Of($"not compared: {omission}"));
    }

    private static string Summarize(RepairPlan plan, int applied, string place)
    {
        string compared = $"compared {Figures.Count(plan.Compared, "name")} {place}";
        if (plan.Steps is []) return $"{compared}: nothing needs a repair";
        string problems = Figures.Count(plan.Steps.Count, "problem");
        List<string> parts = [applied > 0 ? $"repaired {applied} of {problems}" : $"{problems}, and nothing was changed"];
        if (plan.Steps.Count(step => step.CanApply) > applied) parts.Add($"{Apply.Name} carries out this plan");
        if (plan.Steps.Any(step => step is { CanApply: false, Problem: Jobs.JobFinding.EffectsLost }))
            parts.Add($"lost ticks need {RunLost.Name} or {DismissLost.Name}");
        return $"{compared}: {string.Join("; ", parts)}";
    }

    private static JsonObject Values(RepairPlan plan, int applied) => new()
    {
        ["compared"] = plan.Compared,
        ["applied"] = applied,
        ["steps"] = new JsonArray([.. plan.Steps.Select(step => new JsonObject
        {
            ["name"] = step.Name,
            ["problem"] = step.Problem,
            ["finding"] = step.Finding,
            ["action"] = step.Action,
            ["canApply"] = step.CanApply,
        })]),
        ["omissions"] = new JsonArray([.. plan.Omissions]),
    };
}
