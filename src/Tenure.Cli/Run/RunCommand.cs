using System.CommandLine;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Tenure.Cli.Backends;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Cli.Processes;

namespace Tenure.Cli.Run;

/// <summary>Runs a command only while this candidate leads.</summary>
internal static class RunCommand
{
    private const string About = """
        Run a command only while leading an election, continuously or on a schedule.

        Examples:
          tenure run relay --lease 5s -- ./relay --all
          tenure run report --schedule '30 2 * * *' -- ./report
          tenure run orders --partitions 16 -- ./consume
          tenure run nightly --no-wait --endpoints etcd:2379 -- ./backup

        If the leadership is lost, the command's process group gets SIGTERM, and
        SIGKILL before another candidate can lead. The exit code is then 4, and
        otherwise the command's. With --schedule, --partitions or --at-most,
        `tenure run` goes on until it is stopped.

        The command gets these variables:
          TENURE_TOKEN      the number of the fencing token, for `tenure fence put`
          TENURE_SCOPE      the election, or a partition such as orders/7
          TENURE_HOLDER     this candidate
          TENURE_DEADLINE   the leadership lasts at least until this Unix time, in ms
          TENURE_LEDGER     the file of --ledger
          TENURE_TICK       the tick's planned time, such as 2027-01-31T01:30:00Z
          TENURE_ATTEMPT    the number of the tick's attempt, from 1
          TENURE_MANUAL     1 if an operator has requested the run, otherwise 0
          TENURE_RERUN      1 if that run repeats a past tick, otherwise 0
          TENURE_PARTITION  the number of the partition, from 0
        """;

    public static Command Create()
    {
        Argument<string> election = CommonOptions.Election();
        var words = new Argument<string[]>("COMMAND")
        {
            Description = "The command and its arguments. They come last, after --.",
            Arity = ArgumentArity.OneOrMore,
        };
        Option<int> lease = CommonOptions.OptionalSeconds(
            "--lease", "How long others wait for a silent leader before the next one leads; by default 10, and 30 on Consul.", 2, 3600);
        Option<string?> candidate = CandidateOption();
        Option<string?> preference = PreferenceOption();
        Option<long> above = CommonOptions.TokenNumber(
            "--tokens-above",
            "Lead only with a higher token, and lift the election's tokens if necessary: see tenure lift.");
        Option<string?> ledger = CommonOptions.Ledger();
        var noWait = new Option<bool>("--no-wait") { Description = "Skip the command if another candidate leads, instead of waiting." };
        Option<int> conflict = CommonOptions.Number(
            "--conflict-exit-code",
            "The exit code if the command is skipped. With 0 this counts as success, and no message appears.",
            0,
            255,
            ExitCode.Skipped);
        var command = new Command("run", About) { election, words, lease, candidate, preference, above, noWait, conflict, ledger };
        TakeoverFlags.AddTo(command);
        ScheduleFlags.AddTo(command);
        GroupFlags.AddTo(command, ScheduleFlags.Expression, noWait, preference, PostgresService.FenceTable);
        ElectionPlace.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(noWait) && result.GetResult(preference) is { Implicit: false })
                result.AddError("--no-wait and --preference exclude each other: a preference is for candidates that wait");
            if (result.GetValue(noWait) && ScheduleFlags.IsGiven(result))
                result.AddError("--no-wait and --schedule exclude each other: on a schedule, each candidate waits for the leadership");
            if (!result.GetValue(noWait) && result.GetResult(conflict) is { Implicit: false })
                result.AddError("--conflict-exit-code works only with --no-wait");
        });
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var options = new LeaderElectionOptions
            {
                DrainTimeout = ScheduleFlags.DrainTimeoutOf(parsed),
                Preference = Enum.Parse<Preference>(parsed.GetValue(preference) ?? nameof(Preference.None), ignoreCase: true),
                CheckClock = ClockFlag.ChecksClock(parsed),
                TokensAbove = parsed.GetValue(above),
            };
            if (parsed.GetValue(lease) is > 0 and var seconds) options.LeaseDuration = TimeSpan.FromSeconds(seconds);
            options.RenewInterval = GroupDeadline.RenewEvery(options.LeaseDuration);
            TakeoverFlags.Apply(parsed, options);
            if (parsed.GetValue(candidate) is { } own) options.CandidateId = own;
            using ILoggerFactory loggers = CommandLoggers.Create(parsed.GetValue(ledger), options.CandidateId);
            if (parsed.GetValue(ledger) is { } file)
                Environment.SetEnvironmentVariable(CommonOptions.LedgerVariable, Path.GetFullPath(file));
            try
            {
                (string name, bool waits) = (parsed.GetValue(election)!, !parsed.GetValue(noWait));
                return await RunAsync(parsed, name, options, waits, parsed.GetValue(words)!, loggers, cancellationToken);
            }
            catch (OpposedException exception)
            {
                // With exit code 0, a skipped command counts as a success and prints nothing, because cron sends a mail
                // for each line.
                return parsed.GetValue(conflict) is > 0 and var code
                    ? throw new CommandFailedException(exception.Message, code)
                    : ExitCode.Done;
            }
        });
        return command;
    }

    private static Option<string?> CandidateOption() => CommonOptions.Value(
        "--candidate", "NAME", "The candidate's name; by default the machine's name and the process id.", CommonOptions.Name);

    private static Option<string?> PreferenceOption() => CommonOptions.OneOf(
        "--preference",
        "preferred: lead whenever possible. standby: lead only while no preferred candidate waits. Set it for all candidates or for none.",
        ["preferred", "standby"]);

    private static async Task<int> RunAsync(
        ParseResult parsed, string name, LeaderElectionOptions options, bool waits, string[] words, ILoggerFactory loggers,
        CancellationToken cancellationToken)
    {
        if (OperatingSystem.IsWindows()) throw Posix.NotOnWindows("run", "process groups");

        ElectionService service = ElectionPlace.Of(parsed);
        ScheduleOptions? schedule = ScheduleFlags.Read(parsed);
        GroupOptions? group = GroupFlags.Read(parsed, name, options);
        if (schedule is not null || group is not null) ProgramPath.Check(words[0]);
        if (!waits && service.IsOfCandidates)
            throw new UsageException(
                $"--no-wait does not work with --backend {service.Name}: "
                + "the candidates are the cluster, and a candidate that skips the command would leave it");

        using LeaderElection election = service.Open(parsed, name, options, loggers);
        _ = TakeoverPort.Open(election); // The library would only log a failure, and a group starts its guards later.
        if (!ElectionPlace.IsSpecified(parsed))
            Console.Error.WriteLine($"tenure: '{OneLine.Of(name)}' works only among the processes of {OwnMachine.Reach}; "
                + "choose a backend that all share with --backend or --endpoints, or confirm this one with --backend local");
        if (schedule is not null || group is not null)
        {
            using LeaderElection? first = await ScheduledRun.FollowRenameAsync(election, schedule, cancellationToken);
            // The first run may be hours away, so this must fail now. A local election creates the folder itself.
            string machineLock = service.MachineLock(parsed, first?.Name ?? name);
            if (service is not LocalService) new CommandLock(machineLock).ProvideFolder();
            await (group is null
                ? new ScheduledRun(first ?? election, schedule!, loggers).RunAsync(words, machineLock, cancellationToken)
                : new PartitionCommands(election, words, machineLock, loggers.CreateLogger<LeaderCommandRun>())
                    .RunAsync(group, cancellationToken));
            throw new UnreachableException();
        }

        CommandCampaign campaign = new(election, waits);
        await campaign.ThrowIfOpposedAsync(cancellationToken);
        await using GuardedCommand command = GuardedCommand.Prepare(words, service.MachineLock(parsed, name), name, election);
        await using Leadership leadership = await campaign.WinAsync(cancellationToken);
        await new DepositionNotice(election).WaitForFormerAsync(leadership, cancellationToken);
        SignalRelay.Start(command, TimeProvider.System);
        cancellationToken.ThrowIfCancellationRequested(); // A signal came in between, and nobody has passed it on.
        LeaderCommandRun run = new(leadership, command, TimeProvider.System, loggers.CreateLogger<LeaderCommandRun>());
        return await run.RunAsync(election);
    }
}
