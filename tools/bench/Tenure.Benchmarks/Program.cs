using System.Globalization;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;
using Tenure.Benchmarks;

if (args is ["elections", var endpoints, var count, var minutes])
    return await ManyElections.RunAsync(
        endpoints,
        int.Parse(count, CultureInfo.InvariantCulture),
        TimeSpan.FromMinutes(int.Parse(minutes, CultureInfo.InvariantCulture)));

if (args is ["takeover", var tenure, var cluster, var ttl, var trials, var signal])
    return await Takeovers.RunAsync(
        tenure,
        cluster,
        int.Parse(ttl, CultureInfo.InvariantCulture),
        int.Parse(trials, CultureInfo.InvariantCulture),
        signal);

if (args is ["worker", var name, var service, var lease])
    return await Takeovers.WorkAsync(name, service, int.Parse(lease, CultureInfo.InvariantCulture));

if (args is ["warm-up", var backend, var address, var runs])
    return await WarmUps.RunAsync(backend, address, int.Parse(runs, CultureInfo.InvariantCulture));

if (args is ["warm-up-worker", ..])
    return await WarmUps.WorkAsync(args[1], args[2], args[3], args[4], args[5], args[6]);

if (args is ["requests", var orders, var services])
    return await Requests.RunAsync(orders, int.Parse(services, CultureInfo.InvariantCulture));

if (args is ["requests-service", _, _, _]) return await Requests.ServeAsync(args[1], args[2] == "with", args[3] == "both");

if (args is ["guards", "postgres" or "mysql" or "sqlite", _, _])
    return await GuardedWrites.RunAsync(args[1], args[2], int.Parse(args[3], CultureInfo.InvariantCulture));

if (args is ["fence-batches", var kind and ("postgres" or "mysql"), var server, var batches])
    return await FenceBatches.RunAsync(kind, server, int.Parse(batches, CultureInfo.InvariantCulture));

if (args is ["relay", var shop, var broker, var pairs])
    return await RelayedMessages.RunAsync(shop, broker, int.Parse(pairs, CultureInfo.InvariantCulture));

if (args is ["handover", var members, var handovers])
    return await Handovers.RunAsync(members, int.Parse(handovers, CultureInfo.InvariantCulture));

if (args is ["fenced-files", var folder, var writes])
    return await FencedFiles.RunAsync(folder, int.Parse(writes, CultureInfo.InvariantCulture));

if (args is ["former-tenants", var fresh, var used, .. var commands]) return await FormerTenantLists.RunAsync(fresh, used, commands);

if (args is ["logs", var logs, var megabytes]) return MixedLogs.Write(logs, int.Parse(megabytes, CultureInfo.InvariantCulture));

// The benchmarks run in this process. A project that the tool builds beside it would have to restore packages of its
// own.
IConfig config = DefaultConfig.Instance
    .AddJob(Job.Default.WithToolchain(InProcessEmitToolchain.Instance))
    .WithArtifactsPath("artifacts/benchmarks");
BenchmarkSwitcher.FromAssembly(typeof(LeadershipReads).Assembly).Run(args.Length > 0 ? args : ["--filter", "*"], config);
return 0;
