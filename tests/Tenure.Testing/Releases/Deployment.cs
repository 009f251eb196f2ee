using System.Globalization;

namespace Tenure.Testing;

/// <summary>Replicas of <c>tenure run</c> under one name, of any version and kind. Their commands write to one file.</summary>
/// <param name="place">The options that name the service.</param>
public sealed class Deployment(string[] place) : IAsyncDisposable
{
    /// <summary>The options of a job.</summary>
    public static readonly string[] Job = ["--schedule", "@every 1s", "--missed", "all"];

    /// <summary>The options of a group.</summary>
    public static readonly string[] Group = ["--partitions", "2", "--settle-time", "0"];

    /// <summary>
    /// A tick writes once. Other work writes five times a second, and continues for a second after SIGTERM, so a successor that
    /// does not wait shows in the file.
    /// </summary>
    private const string Work = """
        trap 'left=5' TERM
        left=-1
        while [ $left != 0 ]; do
            echo "$TENURE_HOLDER $TENURE_SCOPE $TENURE_TOKEN $TENURE_TICK" >> "$0"
            [ -z "$TENURE_TICK" ] || exit 0
            sleep 0.2; left=$((left - 1))
        done
        """;

    private readonly TempFolder _folder = new();
    private readonly Dictionary<string, ChildProcess> _replicas = [];

    public string Name { get; } = $"mixed-{Guid.NewGuid():N}";

    public string Logs => string.Join('\n', _replicas.Select(replica => $"{replica.Key}:\n{replica.Value.Errors}"));

    public IReadOnlyList<ReplicaWrite> Writes => !File.Exists(_folder["writes"]) ? [] :
    [
        .. File.ReadAllText(_folder["writes"]).Split('\n').SkipLast(1).Select(line => line.Split(' '))
            .Select(words => new ReplicaWrite(words[0], words[1], long.Parse(words[2], CultureInfo.InvariantCulture), words[3])),
    ];

    /// <summary>Each replica has its own lock files, because those of one machine would hide two leaders.</summary>
    /// <param name="command">The version's file.</param>
    /// <param name="replica">The candidate's name.</param>
    /// <param name="options">None for a leader.</param>
    public void Start(string command, string replica, params string[] options) => _replicas[replica] = ChildProcess.Start(
        TenureCommand.ProgramOf(command),
        [command, "run", Name, .. place, "--candidate", replica, "--lease", "10", .. options, "--", "sh", "-c", Work, _folder["writes"]],
        new Dictionary<string, string> { ["XDG_STATE_HOME"] = _folder[replica] });

    public Task StopAsync(string replica, Signal signal = Signal.Terminate)
    {
        _replicas[replica].Send(signal);
        return _replicas[replica].WaitForExitAsync();
    }

    public Task LogsAsync(string replica, string text) => TakeoverCandidates.NoticeAsync(_replicas[replica], text);

    /// <summary>Waits for further writes of a replica, in this many scopes.</summary>
    public Task WorksAsync(string replica, int scopes = 1)
    {
        int before = Writes.Count;
        return Eventually.IsTrueAsync($"'{replica}' works", () =>
        {
            _replicas[replica].HasExited.ShouldBeFalse(_replicas[replica].Errors.ToString());
            return Writes.Skip(before).Where(write => write.Replica == replica).DistinctBy(write => write.Scope).Count() >= scopes;
        });
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_replicas.Where(replica => !replica.Value.HasExited).Select(replica => StopAsync(replica.Key)));
        foreach (ChildProcess replica in _replicas.Values) await replica.DisposeAsync();
        _folder.Dispose();
    }
}

/// <summary>One line that a command of a <see cref="Deployment"/> has written. Only a job has a tick.</summary>
public sealed record ReplicaWrite(string Replica, string Scope, long Token, string Tick);
