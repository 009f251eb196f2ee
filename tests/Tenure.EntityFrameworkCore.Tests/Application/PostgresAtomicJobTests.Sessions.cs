using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore.Tests;

// Each connection would have a session of its own, but an atomic job has only one.
public sealed partial class PostgresAtomicJobTests
{
    [SkippableFact]
    public async Task A_connection_keeps_its_own_command_timeout()
    {
        await using AtomicHost host = new(Database);

        await host.RunAsync(async job =>
        {
            job.Connection.ConnectionString += ";Command Timeout=600";
            await job.Connection.OpenAsync();
            await using DbCommand command = job.Connection.CreateCommand();
            command.CommandText = "INSERT INTO orders (text) VALUES ('report')";
            await command.ExecuteNonQueryAsync();
            await job.Shop.AddOrderAsync($"{command.CommandTimeout} s, saw {await job.Shop.Orders.CountAsync()}");
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "report", "600 s, saw 2"]);
    }

    [SkippableFact]
    public async Task A_rollback_restores_a_setting_and_the_job_goes_on()
    {
        await using AtomicHost host = new(Database);

        await host.RunAsync(async job =>
        {
            await job.Shop.Database.OpenConnectionAsync();
            await job.Shop.Database.ExecuteSqlRawAsync("SET lock_timeout = '7s'");
            await using (await job.Shop.Database.BeginTransactionAsync())
                await job.Shop.Database.ExecuteSqlRawAsync("SET LOCAL lock_timeout = '1s'; SET LOCAL work_mem = '8MB'");
            await job.Shop.Database.ExecuteSqlRawAsync("INSERT INTO orders (text) VALUES (current_setting('lock_timeout'))");
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "7s"]);
    }

    [SkippableFact]
    public async Task A_rollback_that_would_undo_the_setting_of_another_context_is_refused()
    {
        await using AtomicHost host = new(Database);

        InvalidOperationException refusal = await Should.ThrowAsync<InvalidOperationException>(() => host.RunAsync(async job =>
        {
            await job.Shop.Database.BeginTransactionAsync();
            await job.PublishAsync(handler => handler.Shop.Database.ExecuteSqlRawAsync("SET lock_timeout = '7s'"));
            await job.Shop.Database.RollbackTransactionAsync();
        }));

        refusal.Message.ShouldContain("roll back a transaction");
    }

    [SkippableFact]
    public async Task What_an_interceptor_prepares_only_for_a_handler_does_not_reach_the_job()
    {
        TenantSetup setup = new();
        await using AtomicHost host = new(Database)
        {
            AddLater = services => services.ConfigureDbContext<Shop>(options => options.AddInterceptors(setup)),
        };

        InvalidOperationException refusal = await Should.ThrowAsync<InvalidOperationException>(() => host.RunAsync(async job =>
        {
            setup.HasTenant = true;
            await job.PublishAsync(handler => handler.Shop.AddOrderAsync("of the tenant"));
            setup.HasTenant = false;
            await job.Shop.Orders.CountAsync();
        }));

        refusal.Message.ShouldContain("after \"SELECT setseed(0)\"");
    }

    [SkippableFact]
    public async Task A_connection_with_other_session_settings_is_refused()
    {
        await using AtomicHost host = new(Database);

        await AssertRefusedAsync(host, "differ in 'Timezone'", job =>
        {
            job.Connection.ConnectionString += ";Application Name=other;Timezone=Europe/Berlin";
            return job.PublishAsync(_ => job.Connection.ExecuteScalarAsync("SELECT current_date"));
        });
    }

    [SkippableFact]
    public async Task A_context_with_another_search_path_is_refused()
    {
        await using AtomicHost host = new(Database);

        await AssertRefusedAsync(host, "another database or search path", job => job.PublishAsync(handler =>
        {
            handler.Shop.Database.SetConnectionString($"{Database.Connect().ConnectionString};Search Path=acme,public");
            return handler.Shop.AddOrderAsync("other");
        }));
    }

    [SkippableFact]
    public async Task A_context_with_another_application_name_joins()
    {
        await using AtomicHost host = new(Database);

        await host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("job");
            await WriteWithAsync(job, "Application Name=billing");
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "job", "saw 2"]);
    }

    [SkippableFact]
    public async Task Each_context_has_the_session_that_its_interceptor_prepares()
    {
        await using AtomicHost host = new(Database)
        {
            Register = services => services.AddScoped<SessionTenant>().AddDbContext<Shop>(
                (scope, options) => Database.Configure(options.AddInterceptors(scope.GetRequiredService<SessionTenant>()))),
        };

        await host.RunAsync(async job =>
        {
            await job.PublishAsync(handler =>
            {
                handler.Services.GetRequiredService<SessionTenant>().Name = "other";
                return WriteTenantAsync(handler.Shop);
            });
            await WriteTenantAsync(job.Shop);
            job.Services.GetRequiredService<SessionTenant>().Name = "next";
            await WriteTenantAsync(job.Shop);
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "other", "default", "next"]);

        static Task WriteTenantAsync(Shop shop) =>
            shop.Database.ExecuteSqlRawAsync("INSERT INTO orders (text) VALUES (current_setting('app.tenant'))");
    }

    [SkippableTheory]
    [InlineData("SET app.tenant = 'acme'", "SELECT 1")]
    [InlineData("CREATE TEMPORARY TABLE staged (id int)", "CREATE TEMPORARY TABLE IF NOT EXISTS staged (id int)")]
    [InlineData("SELECT pg_advisory_lock(7)", "SELECT pg_try_advisory_lock(7)")]
    public async Task What_one_connection_leaves_in_the_session_does_not_reach_its_next_opening(string first, string second)
    {
        await using AtomicHost host = new(Database);

        await AssertRefusedAsync(host, $"cannot run \"{second}\" after \"{first[..12]}", async job =>
        {
            await job.Connection.ExecuteAsync(first);
            await job.Connection.ExecuteAsync(second);
        });
    }

    [SkippableFact]
    public async Task A_temporary_table_serves_its_open_connection_beside_the_jobs_context()
    {
        await using AtomicHost host = new(Database);

        await host.RunAsync(async job =>
        {
            await job.Connection.OpenAsync();
            await job.Connection.ExecuteAsync("CREATE TEMPORARY TABLE staged AS SELECT 'staged' AS text");
            await job.Shop.AddOrderAsync("context");
            await job.Connection.ExecuteAsync("INSERT INTO orders (text) SELECT text FROM staged");
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "context", "staged"]);
    }

    [SkippableFact]
    public async Task A_connection_that_its_registration_only_opens_joins_in_each_scope()
    {
        await using AtomicHost host = new(Database)
        {
            Configure = tenure => tenure.AddFilter(async (run, next) =>
            {
                await run.Services.GetRequiredService<Shop>().Orders.CountAsync();
                await next(run);
            }),
            AddLater = services => services.AddScoped(_ =>
            {
                DbConnection connection = Database.Connect();
                connection.Open();
                return connection;
            }),
        };

        await host.RunAsync(async job =>
        {
            await job.Connection.ExecuteAsync(Insert, new { text = "job" });
            await job.PublishAsync(handler => handler.Connection.ExecuteAsync("INSERT INTO orders (text) SELECT count(*) FROM orders"));
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "job", "2"]);
    }

    [SkippableFact]
    public async Task A_pooled_context_that_a_request_has_left_open_shares_its_session_as_a_new_one_does()
    {
        await using AtomicHost host = new(Database)
        {
            Register = services => services.AddDbContextPool<Shop>(
                options => Database.Configure(options.AddInterceptors(new SessionTenant())), poolSize: 1),
        };
        await host.StartAsync(async job =>
        {
            await job.PublishAsync(handler => handler.Shop.AddOrderAsync("handler"));
            await job.Shop.AddOrderAsync("job");
        });
        await using (AsyncServiceScope request = host.Services.CreateAsyncScope())
            await request.ServiceProvider.GetRequiredService<Shop>().Database.OpenConnectionAsync();

        await host.Tester.RunJobAsync(host.Name);

        (await Database.ReadAsync()).ShouldBe(["seed", "handler", "job"]);
    }

    private async Task WriteWithAsync(AtomicHost.Code job, string setting)
    {
        await using Shop outside = Database.Open();
        await job.PublishAsync(async handler =>
        {
            handler.Shop.Database.SetConnectionString($"{outside.Database.GetConnectionString()};{setting}");
            await handler.Shop.AddOrderAsync($"saw {await handler.Shop.Orders.CountAsync()}");
        });
    }

    private sealed class SessionTenant : DbConnectionInterceptor
    {
        public string Name { get; set; } = "default";

        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
            connection.ExecuteAsync("SELECT set_config('app.tenant', @Name, false)", this);
    }

    /// <summary>Calls a function that changes its session, as one that sets a tenant does.</summary>
    private sealed class TenantSetup : DbConnectionInterceptor
    {
        public bool HasTenant { get; set; }

        public override async Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default)
        {
            if (!HasTenant) return;
            await using DbCommand command = connection.CreateCommand();
            command.CommandText = "SELECT setseed(0)";
            await command.ExecuteNonQueryAsync(cancellationToken);
        }
    }
}
