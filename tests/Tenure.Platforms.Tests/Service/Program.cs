using Microsoft.Extensions.Logging;

namespace Tenure.Platforms.Tests;

/// <summary>The programs that the tests start on other platforms. They use only the public API.</summary>
internal static class Program
{
    public const int LedgerRounds = 20, LedgerLines = 100;

    public static async Task<int> Main(string[] arguments)
    {
        try
        {
            await (arguments switch
            {
                ["replica", var connection, var election, var schedule, var zone, .. var formerToken] =>
                    Replica.RunAsync(connection, election, schedule, zone, formerToken.Select(FencingToken.Parse).SingleOrDefault()),
                ["ledger", var file] => WriteLedgerAsync(file),
                ["log", var file] => KeepLogOpenAsync(file),
                ["fence", var directory, .. var names] => WriteFilesAsync(directory, names),
                ["token"] => Console.Out.WriteLineAsync($"token {Environment.GetEnvironmentVariable("TENURE_TOKEN")}"),
                _ => throw new ArgumentException("There is no such program.", nameof(arguments)),
            });
            return 0;
        }
        catch (Exception exception)
        {
            // Wine can turn an unhandled exception into the exit code 0.
            await Console.Error.WriteLineAsync(exception.ToString());
            return 1;
        }
    }

    /// <summary>Opens and closes the ledger many times, as short commands do. It begins when its input ends.</summary>
    private static async Task WriteLedgerAsync(string file)
    {
        Console.WriteLine("ready");
        await Console.In.ReadToEndAsync();
        for (int round = 0; round < LedgerRounds; round++)
        {
            using ILoggerFactory loggers = LoggerFactory.Create(logging => logging.AddTenureLedger(file));
            ILogger logger = loggers.CreateLogger<LeaderElection>();
            for (int line = 0; line < LedgerLines; line++)
                logger.Log(LogLevel.Information, new EventId(1, "Elected"), "counted", null, (text, _) => text);
        }
    }

    /// <summary>Holds a log open until its input ends, as a logger's file sink does.</summary>
    private static async Task KeepLogOpenAsync(string file)
    {
        await using FileStream log = new(file, FileMode.Append, FileAccess.Write, FileShare.Read);
        Console.WriteLine("ready");
        await Console.In.ReadToEndAsync();
    }

    /// <summary>Writes each file as another leader.</summary>
    private static async Task WriteFilesAsync(string path, string[] names)
    {
        FencedDirectory directory = await FencedDirectory.ProvisionAsync(path, "report");
        foreach ((int index, string name) in names.Index())
        {
            try
            {
                await directory.WriteAsync(name, "text"u8.ToArray(), FencingToken.Create("report", index + 1, "anna"));
                Console.WriteLine("written");
            }
            catch (ArgumentException exception)
            {
                Console.WriteLine(exception.Message);
            }
        }
    }
}
