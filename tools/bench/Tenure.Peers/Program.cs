using System.Runtime.InteropServices;
using System.Text.Json;
using Tenure.Peers;
using Tenure.Peers.Embedded;
using Tenure.Peers.Features;
using Tenure.Peers.Jobs;
using Tenure.Peers.Partitions;
using Tenure.Peers.Tenants;
using Tenure.Peers.Ticks;

if (args is ["candidate", var index, var election, var json])
{
    Candidate candidate = new(election, JsonSerializer.Deserialize<Addresses>(json)!);
    return await candidate.RunAsync(Contender.At(int.Parse(index)));
}

if (args is ["replica", var settings]) return await Replica.RunAsync(JsonSerializer.Deserialize<ReplicaSettings>(settings)!);
if (args is ["members", var host]) return await MemberHost.RunAsync(JsonSerializer.Deserialize<HostSettings>(host)!);
if (args is ["crashing", var job, var cron, var database]) return await CrashingReplica.RunAsync(job, cron, database);
if (args is ["node", var library, var own, var ports, var folder])
    return await EmbeddedMember.RunAsync(library, int.Parse(own), [.. ports.Split(',').Select(int.Parse)], folder);

int? size = args is [.., var last] && int.TryParse(last, out int number) && number > 0 ? number : null;
Func<Servers, CancellationToken, Task>? command = args[..^(size is null ? 0 : 1)] switch
{
    [] => CompareElectionsAsync,
    ["crashes", var tenure] => async (servers, token) =>
        Console.WriteLine(await new CrashComparison(await servers.StartAsync(tenure, token), size ?? 20).RunAsync(token)),
    ["early-crashes"] => (servers, token) => EarlyCrashComparison.RunAsync(servers, size ?? 9, token),
    ["embedded"] => async (_, token) => Console.WriteLine(await EmbeddedComparison.RunAsync(size ?? 9, token)),
    ["features", ..] when FeatureSettings.Parse(args[1..]) is { } flags =>
        (servers, token) => FeatureComparison.RunAsync(servers, flags, token),
    ["jobs", ..] when JobSettings.Parse(args[1..]) is { } flags => (servers, token) => CompareJobsAsync(servers, flags, token),
    ["partitions", ..] when PartitionSettings.Parse(args[1..]) is { } flags => (_, token) => ComparePartitionsAsync(flags, token),
    ["tenants", ..] when TenantSettings.Parse(args[1..]) is { } flags =>
        (_, token) => CompareTenantsAsync(flags, token),
    _ => null,
};
if (command is null)
{
    Console.Error.WriteLine(
        $"Usage: Tenure.Peers [TRIALS], or Tenure.Peers {JobSettings.Usage}, or Tenure.Peers {FeatureSettings.Usage}, "
        + "or Tenure.Peers crashes TENURE [TRIALS], or Tenure.Peers early-crashes [TRIALS], or Tenure.Peers embedded [TRIALS], "
        + $"or Tenure.Peers {PartitionSettings.Usage}, or Tenure.Peers {TenantSettings.Usage}, with positive numbers.");
    return 2;
}

using CancellationTokenSource interrupted = new();
using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
try
{
    using Servers servers = new();
    await command(servers, interrupted.Token);
    return 0;
}
catch (Exception error) when (error is InvalidOperationException or OperationCanceledException or TimeoutException)
{
    Console.Error.WriteLine(error.Message);
    return 1;
}

async Task CompareElectionsAsync(Servers servers, CancellationToken cancellationToken)
{
    int trials = size ?? 3;
    Addresses addresses = await servers.StartAsync(cancellationToken);
    Console.Error.WriteLine($"Running {trials} trials of each fault. Each takes about 90 seconds.");
    Console.WriteLine(await new Comparison(addresses, trials).RunAsync(cancellationToken));
}

async Task CompareJobsAsync(Servers servers, JobSettings flags, CancellationToken cancellationToken)
{
    JobServer server = await servers.StartForJobsAsync(flags, cancellationToken);
    foreach (string part in flags.Parts)
    {
        Console.Error.WriteLine($"Measuring {part}.");
        using JobComparison comparison = new(server, flags, cancellationToken);
        Console.WriteLine(await JobComparison.Parts[part](comparison, flags.Size));
    }
}

async Task ComparePartitionsAsync(PartitionSettings flags, CancellationToken cancellationToken)
{
    foreach (string part in flags.Parts)
    {
        Console.Error.WriteLine($"Measuring {part}.");
        using PartitionComparison comparison = new(flags, cancellationToken);
        Console.WriteLine(await PartitionComparison.Parts[part](comparison));
        Console.WriteLine(await comparison.CheckAsync());
    }
}

async Task CompareTenantsAsync(TenantSettings flags, CancellationToken cancellationToken)
{
    foreach (string part in flags.Parts)
    {
        Console.Error.WriteLine($"Measuring {part}.");
        using TenantComparison comparison = new(flags, cancellationToken);
        Console.WriteLine(await TenantComparison.Parts[part](comparison));
        Console.WriteLine(await comparison.CheckAsync());
    }
}

// Unwinding kills the servers and the candidates. A paused candidate would otherwise stay behind.
void Interrupt(PosixSignalContext context)
{
    context.Cancel = true;
    interrupted.Cancel();
}
