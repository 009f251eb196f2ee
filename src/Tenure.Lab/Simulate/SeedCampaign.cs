using System.Diagnostics;
using System.Text.Json.Nodes;
using Tenure.Cli;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Simulator;

namespace Tenure.Lab.Simulate;

/// <summary>Runs a range of seeds one after another, and adds up the results.</summary>
/// <param name="other">What is simulated; null for the cluster.</param>
internal sealed class SeedCampaign(SeedRange range, OtherSimulation? other, bool json)
{
    private static readonly TimeSpan BetweenSigns = TimeSpan.FromMilliseconds(200);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly SortedDictionary<string, int> _faults = new(StringComparer.Ordinal);
    private ulong _seeds;
    private TimeSpan _simulated;
    private TimeSpan _lastSign;
    private SimulationResult? _firstFailure;
    private int _failures;
    private int _undecided;

    /// <summary>How many times faster the simulated time runs than real time.</summary>
    private double Speed => _simulated / _clock.Elapsed;

    private int FaultCount => _faults.Values.Sum();

    private double FaultsPerSecond => FaultCount / Math.Max(_simulated.TotalSeconds, double.Epsilon);

    public int Run(CancellationToken cancellationToken)
    {
        for (ulong seed = range.First; ; seed++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Take(other?.Run(seed, null) ?? Simulation.Run(new SimulationOptions(seed)));
            ShowProgress();
            if (seed == range.Last) break;
        }

        ClearProgress();
        Report.Line(json, Summary(), SummaryValues());
        if (_firstFailure is not { } failure) return ExitCode.Done;
        throw new CommandFailedException($"seed {failure.Seed} broke a guarantee; to repeat this: {Replay(failure)}");
    }

    private void Take(SimulationResult result)
    {
        _seeds++;
        _simulated += result.SimulatedTime;
        _undecided += result.Undecided;
        foreach ((string kind, int count) in result.Faults) _faults[kind] = _faults.GetValueOrDefault(kind) + count;
        if (result.Violation is not { } violation) return;

        _failures++;
        _firstFailure ??= result;
        ClearProgress();
        Report.Line(
            json,
            $"seed {result.Seed} at {result.SimulatedTime.TotalSeconds:0.000} s: {violation.Checker}: {violation.Text}",
            new JsonObject
            {
                ["seed"] = result.Seed,
                ["checker"] = violation.Checker,
                ["text"] = violation.Text,
                ["simulatedSeconds"] = Math.Round(result.SimulatedTime.TotalSeconds, 6),
                ["traceHash"] = $"{result.TraceHash:x16}",
                ["replay"] = Replay(result),
            });
    }

    private string Replay(SimulationResult result) =>
        $"tenure simulate {(other is null ? "" : $"{other.Option} ")}--seed {result.Seed}";

    private string Summary() =>
        $"seeds {range.First}..{range.Last}: {_failures} of {_seeds} broke a guarantee; "
        + $"{_simulated.TotalSeconds:0} simulated seconds in {_clock.Elapsed.TotalSeconds:0.0} s, {Speed:0} times real time; "
        + $"{FaultCount} faults, {FaultsPerSecond:0.00} per simulated second; {_undecided} histories undecided";

    private JsonObject SummaryValues()
    {
        var faults = new JsonObject();
        foreach ((string kind, int count) in _faults) faults[kind] = count;
        return new JsonObject
        {
            ["seeds"] = _seeds,
            ["failures"] = _failures,
            ["undecided"] = _undecided,
            ["simulatedSeconds"] = Math.Round(_simulated.TotalSeconds, 1),
            ["wallSeconds"] = Math.Round(_clock.Elapsed.TotalSeconds, 2),
            ["speed"] = Math.Round(Speed, 1),
            ["faults"] = FaultCount,
            ["faultsPerSimulatedSecond"] = Math.Round(FaultsPerSecond, 3),
            ["faultsByKind"] = faults,
        };
    }

    private void ShowProgress()
    {
        if (json || !Terminal.IsWatched || _clock.Elapsed < _lastSign + BetweenSigns) return;
        _lastSign = _clock.Elapsed;
        Console.Write($"\r{_seeds} of {range.Last - range.First + 1} seeds, {Speed:0} times real time, {_failures} failures ");
    }

    private void ClearProgress()
    {
        if (!json && Terminal.IsWatched && _lastSign > TimeSpan.Zero) Console.Write("\r\e[2K");
    }
}
