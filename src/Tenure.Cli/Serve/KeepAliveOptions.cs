using System.CommandLine;
using Tenure.Cli.Parsing;
using Tenure.Server.Connections;

namespace Tenure.Cli.Serve;

/// <summary>The flags of <c>tenure serve</c> that find dead connections of clients. Their names and rules are etcd's.</summary>
internal sealed class KeepAliveOptions
{
    /// <summary>Kestrel checks once a second. etcd also raises a shorter interval to this.</summary>
    private static readonly TimeSpan MinTime = TimeSpan.FromSeconds(1);

    /// <summary>Kestrel closes an idle connection after this time anyway.</summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromDays(1);

    private readonly Option<TimeSpan?> _interval =
        Time("--grpc-keepalive-interval", "The idle time after which the server pings a client; by default 60s. 0 disables pings.");

    private readonly Option<TimeSpan?> _timeout =
        Time(
            "--grpc-keepalive-timeout",
            "How long the server waits for the response to a ping before it closes the connection; by default 20s.");

    public Option[] All => [_interval, _timeout];

    /// <summary>Returns null if pings are disabled. As in etcd, 0 in either flag does that.</summary>
    public ClientKeepAlive? Read(ServeArguments arguments)
    {
        TimeSpan interval = arguments.Get(_interval) ?? ClientKeepAlive.Default.Interval;
        TimeSpan timeout = arguments.Get(_timeout) ?? ClientKeepAlive.Default.Timeout;
        return interval > TimeSpan.Zero && timeout > TimeSpan.Zero ? new ClientKeepAlive(Clamp(interval), Clamp(timeout)) : null;
    }

    private static TimeSpan Clamp(TimeSpan time) => TimeSpan.FromTicks(Math.Clamp(time.Ticks, MinTime.Ticks, MaxTime.Ticks));

    private static Option<TimeSpan?> Time(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "TIME",
        CustomParser = result =>
        {
            string text = CommonOptions.Text(result);
            if (!DurationUnits.TryParse(text.TrimStart('-'), out TimeSpan time))
                result.AddError($"{name} '{text}': it must be a time such as 30s or 2h");
            return text.StartsWith('-') ? -time : time;
        },
    };
}
