using Dapper;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Processes of samples/MigratingService start together on an empty database, and the one in a step gets a signal.</summary>
public sealed class MigratingServiceTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string Listening = "Now listening on: ";

    /// <summary>
    /// Holds a session in the migration (lock 1) or after the seed's insertion (lock 2) while the test has that lock. It adds no
    /// table, so the database is still empty.
    /// </summary>
    private const string Gates = """
        CREATE FUNCTION hold_seed() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(2); RETURN NULL; END';
        CREATE FUNCTION hold_migration() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
            IF EXISTS (SELECT FROM pg_event_trigger_ddl_commands() WHERE object_identity = 'public."Products"') THEN
                PERFORM pg_advisory_xact_lock_shared(1);
                CREATE TRIGGER hold AFTER INSERT ON "Products" EXECUTE FUNCTION hold_seed();
            END IF;
        END $$;
        CREATE EVENT TRIGGER hold ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION hold_migration()
        """;

    private const string FindHeld = """
        SELECT application_name FROM pg_locks JOIN pg_stat_activity USING (pid)
        WHERE locktype = 'advisory' AND NOT granted AND classid = 0 AND objid IN (1, 2) AND datname = current_database()
        """;

    [SkippableFact]
    public Task A_replica_that_is_paused_in_the_seed_adds_no_second_effect() => StartTogetherAsync(replicas: 2, gate: 2, Signal.Stop);

    [SkippableFact]
    public Task Another_replica_migrates_if_the_first_is_killed() => StartTogetherAsync(replicas: 2, gate: 1, Signal.Kill);

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Five_replicas_start_together_100_times_and_a_third_of_the_steps_are_killed()
    {
        for (int round = 0; round < 100; round++)
            await StartTogetherAsync(replicas: 5, gate: 1 + (round % 2), round % 3 == 0 ? Signal.Kill : null);
    }

    [SkippableFact]
    public Task SIGTERM_cancels_the_migration_of_RunStartupStepsAsync() => StopAsync("migrate", Signal.Terminate, isJob: true);

    [SkippableFact]
    public Task SIGINT_cancels_the_seed_of_a_starting_host() => StopAsync("seed", Signal.Interrupt, isJob: false);

    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData("seed", Signal.Interrupt, true)]
    [InlineData("migrate", Signal.Terminate, false)]
    public Task Each_signal_cancels_the_other_step_too(string step, Signal signal, bool isJob) => StopAsync(step, signal, isJob);

    private static ChildProcess Start(string database, int number, params string[] more) => ChildProcess.Start(
        "dotnet",
        [
            SampleSuite.Built("MigratingService"), "--urls=http://127.0.0.1:0", "--Election:LeaseDuration=00:00:05",
            $"--ConnectionStrings:Catalog={database};Pooling=true;Command Timeout=300;Application Name={number}", .. more,
        ]);

    /// <summary>Sends a request as soon as the replica listens.</summary>
    private static async Task<string> FirstResponseAsync(ChildProcess replica)
    {
        string line = await Eventually.HasAsync("the replica listens", _ =>
        {
            replica.HasExited.ShouldBeFalse($"{replica.Output}\n{replica.Errors}");
            return Task.FromResult(replica.Output.Lines.FirstOrDefault(each => each.Contains(Listening, StringComparison.Ordinal)));
        });
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        return await client.GetStringAsync($"{line.Split(Listening)[1]}/products");
    }

    private async Task<(PostgresServer Server, string Name, string Database)> CreateDatabaseAsync()
    {
        PostgresServer server = await postgres.Server;
        string name = $"catalog_{Guid.NewGuid():N}";
        await server.AskAsync($"CREATE DATABASE {name}");
        return (server, name, $"{server.ConnectionString};Database={name};Pooling=false");
    }

    private async Task StopAsync(string step, Signal signal, bool isJob)
    {
        (_, _, string database) = await CreateDatabaseAsync();
        await using NpgsqlConnection test = new(database);
        await test.OpenAsync();
        await test.ExecuteAsync($"{Gates}; SELECT pg_advisory_lock({(step == "migrate" ? 1 : 2)})");
        await using ChildProcess replica = Start(database, 0, "--Election:LeaseDuration=00:05:00", isJob ? "migrate" : "serve");
        await Eventually.HasAsync("the step runs", _ => test.ExecuteScalarAsync<string>(FindHeld));

        replica.Send(signal);

        (await replica.WaitForExitAsync()).ShouldBe(1, $"{replica.Errors}");
        replica.Errors.Lines.ShouldHaveSingleItem().ShouldEndWith($"before the startup step '{step}' had succeeded.");
        replica.Output.ToString().ShouldNotContain(Listening);

        // The test keeps its lock, and the lease outlasts the deadline, so neither ends by itself.
        await Eventually.IsTrueAsync("the statement has ended", async _ => await test.ExecuteScalarAsync<string>(FindHeld) is null);
        await using ServiceProvider observer = new ServiceCollection().AddLeaderElection($"catalog.startup.{step}")
            .UsePostgres(options => (options.ConnectionString, options.AttemptTimeout) = (database, Eventually.Deadline / 2))
            .Services.BuildServiceProvider();
        ILeaderElection election = observer.GetRequiredService<ILeaderElection>();
        await Eventually.IsTrueAsync("the lease is released", async token => await election.GetLeaderAsync(token) is null);
    }

    private async Task StartTogetherAsync(int replicas, int gate, Signal? signal)
    {
        (PostgresServer server, string name, string database) = await CreateDatabaseAsync();
        await using NpgsqlConnection test = new(database);
        await test.OpenAsync();
        await test.ExecuteAsync($"{Gates}; SELECT pg_advisory_lock({gate})");
        ChildProcess[] all = [.. Enumerable.Range(0, replicas).Select(number => Start(database, number))];
        try
        {
            ChildProcess runner = all[int.Parse(await Eventually.HasAsync("a step runs", _ => test.ExecuteScalarAsync<string>(FindHeld)))];
            all.ShouldAllBe(replica => !replica.Output.ToString().Contains(Listening));
            if (signal is not null) runner.Send(signal.Value);
            await test.ExecuteAsync("SELECT pg_advisory_unlock_all()");

            List<string> responses =
                [.. await Task.WhenAll(all.Where(each => signal is null || each != runner).Select(FirstResponseAsync))];
            runner.Send(Signal.Continue);
            if (signal == Signal.Stop) responses.Add(await FirstResponseAsync(runner));

            responses.ShouldAllBe(response => response == "[\"tea\"]");
            (await test.ExecuteScalarAsync<int>("SELECT count(*) FROM \"Products\"")).ShouldBe(1);
        }
        finally
        {
            foreach (ChildProcess replica in all) await replica.DisposeAsync();
            await server.AskAsync($"DROP DATABASE {name} WITH (FORCE)");
        }
    }
}
