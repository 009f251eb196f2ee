using Microsoft.CodeAnalysis;

namespace Tenure.Analyzers.Tests;

/// <summary>TEN0001: a write of the leader without the fencing token.</summary>
public sealed class UnfencedWriteTests
{
    [Fact]
    public Task Files_that_the_leader_changes_are_found() => Analysis.FindsAsync(Analysis.Worker("""
        [|File.WriteAllText("a.txt", "text")|];
        await [|File.AppendAllLinesAsync("a.txt", ["line"], lost)|];
        [|File.Move("a.txt", "b.txt")|];
        [|new FileInfo("a.txt").Delete()|];
        [|Directory.Delete("old", recursive: true)|];
        using StreamWriter writer = [|new StreamWriter("a.csv")|];
        using FileStream created = [|new FileStream("a.csv", FileMode.Create)|];
        using FileStream opened = [|File.Open("a.csv", FileMode.Open, FileAccess.Write)|];
        [|System.IO.Compression.ZipFile.CreateFromDirectory("data", "backup.zip")|];
        string dump = "dump.sql";
        [|File.Delete(dump)|];
        [|File.Create(dump)|].Dispose();
        File.Delete(dump);
        """));

    [Fact]
    public Task The_work_of_a_partition_is_checked_like_that_of_a_leader() => Analysis.FindsAsync("""
        class Export(GroupFence<FencedDirectory> fences) : IPartitionWork
        {
            public async Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost)
            {
                [|File.WriteAllText(partition.Name, "text")|];
                await fences.For(leadership.Token).WriteAsync("a.txt", new byte[1], leadership.Token, lost);
            }
        }
        """);

    [Fact]
    public Task Statements_that_change_a_database_are_found() => Analysis.FindsAsync(Analysis.Worker("""
        using DbCommand command = connection.CreateCommand();
        command.CommandText = "UPDATE orders SET paid = true";
        await [|command.ExecuteNonQueryAsync(lost)|];
        await [|connection.ExecuteAsync("DELETE FROM orders WHERE id = @id", new { id = 1 })|];
        await [|connection.QueryAsync<int>("update orders set paid = true returning id")|];
        await connection.QueryAsync<int>("select id from orders for update");
        await [|connection.QueryAsync<int>("WITH due AS (SELECT 1) UPDATE orders SET paid = true RETURNING id")|];
        await [|connection.QueryAsync<int>(new CommandDefinition("DELETE FROM orders RETURNING id", cancellationToken: lost))|];
        await connection.ExecuteAsync(new CommandDefinition("LISTEN orders"));
        await [|connection.ExecuteAsync("BEGIN; DELETE FROM orders; COMMIT")|];
        await [|connection.ExecuteAsync("BEGIN TRANSACTION\nUPDATE orders SET paid = 1\nCOMMIT")|];
        await [|connection.ExecuteAsync("BEGIN; REPLACE INTO orders VALUES (1); COMMIT")|];
        await [|connection.ExecuteAsync("SET NOCOUNT ON; EXEC close_day")|];
        await [|connection.ExecuteAsync("CREATE TABLE fresh (id int); DROP TABLE orders")|];
        await connection.QueryAsync<int>("EXEC open_orders");
        string sql = "SELECT 1";
        sql = "DELETE FROM orders";
        await [|connection.ExecuteAsync(sql)|];
        shop.Orders.Add(new Order());
        await [|shop.SaveChangesAsync(lost)|];
        await [|shop.Orders.Where(order => order.Id == 1).ExecuteDeleteAsync(lost)|];
        """));

    [Fact]
    public Task Requests_that_change_something_are_found() => Analysis.FindsAsync(Analysis.Worker("""
        await [|client.PostAsJsonAsync("/orders", new Order(), lost)|];
        CancellationToken stoppingToken = lost;
        Order first = await shop.Orders.FirstAsync(stoppingToken);
        await [|client.DeleteAsync($"/orders/{first.Id}", lost)|];
        using HttpRequestMessage request = new(HttpMethod.Put, "/orders/1");
        await [|client.SendAsync(request, lost)|];
        string accessToken = "secret";
        using HttpRequestMessage signed = new(HttpMethod.Post, "/orders") { Headers = { Authorization = new("Bearer", accessToken) } };
        await [|client.SendAsync(signed, lost)|];
        await client.SendAsync(new HttpRequestMessage { Method = HttpMethod.Post, RequestUri = new Uri("http://127.0.0.1/login") }, lost);
        Invoices invoices = new(Grpc.Net.Client.GrpcChannel.ForAddress("http://127.0.0.1"));
        await [|invoices.AddAsync("invoice")|];
        """));

    [Fact]
    public Task A_write_that_gets_the_token_is_fine() => Analysis.FindsAsync(Analysis.Worker("""
        await reports.WriteAsync("a.txt", new byte[1], leadership.Token, lost);
        File.WriteAllText($"{leadership.Token.Number}.txt", "text");

        long fence = leadership.Token.Number;
        await connection.ExecuteAsync("UPDATE orders SET paid = true WHERE fence <= @fence", new { fence });
        DbCommand command = connection.CreateCommand();
        command.CommandText = "UPDATE orders SET paid = true WHERE fence <= @fence";
        DbParameter parameter = command.CreateParameter();
        parameter.Value = fence;
        command.Parameters.Add(parameter);
        await command.ExecuteNonQueryAsync(lost);

        foreach (Order order in await shop?.Set<Order>()?.ToListAsync(lost)) order.Fence = fence;
        await shop.SaveChangesAsync(lost);

        client.DefaultRequestHeaders.Add("Fencing-Token", $"{leadership.Token}");
        await client.PostAsJsonAsync("/orders", new Order(), lost);
        Invoices invoices = new(Grpc.Net.Client.GrpcChannel.ForAddress("http://127.0.0.1"));
        await invoices.AddAsync("invoice", new Grpc.Core.Metadata { { "fencing-token", leadership.Token.ToString() } });
        """));

    [Fact]
    public Task Statements_in_fields_are_distinguished_by_their_first_word() => Analysis.FindsAsync("""
        using System.Data.Common;
        using Dapper;

        class Worker(DbConnection connection) : ILeaderWork
        {
            static readonly string[] Names = ["orders", "invoices"];
            static readonly string Listen = string.Join(' ', Names.Select(name => $"LISTEN {name};"));
            static readonly string Clear = string.Join(' ', Names.Select(name => $"DELETE FROM {name};"));

            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                await connection.ExecuteAsync(Listen);
                await [|connection.ExecuteAsync(Clear)|];
            }
        }
        """);

    [Fact]
    public Task A_raised_fence_protects_no_statement_and_a_condition_only_its_own() => Analysis.FindsAsync("""
        using System.Data.Common;
        using Dapper;

        class Worker(DbConnection connection, SqlFence fence) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                await fence.RaiseAsync(connection, leadership.Token);
                await connection.ExecuteAsync($"UPDATE orders SET paid = true WHERE {fence.Condition(connection, leadership.Token)}");
                await [|connection.ExecuteAsync("UPDATE orders SET paid = true")|];
            }
        }
        """);

    [Fact]
    public Task A_fenced_transaction_protects_its_statements() => Analysis.FindsAsync("""
        using System.Data.Common;
        using Dapper;

        static class SqlFence
        {
            public static ValueTask<DbTransaction> BeginTransactionAsync(DbConnection connection, FencingToken token) => connection.BeginTransactionAsync();
        }

        class Worker(DbConnection connection, DbConnection other) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                await using DbTransaction transaction = await SqlFence.BeginTransactionAsync(connection, leadership.Token);
                await connection.ExecuteAsync("UPDATE orders SET paid = true", transaction: transaction);
                await SaveAsync(transaction);
                await transaction.CommitAsync(lost);
                await [|other.ExecuteAsync("UPDATE orders SET paid = true")|];
            }

            private async Task SaveAsync(DbTransaction transaction)
            {
                using DbCommand command = transaction.Connection.CreateCommand();
                command.CommandText = "UPDATE orders SET paid = true";
                await command.ExecuteNonQueryAsync();
            }
        }
        """);

    [Fact]
    public Task A_fenced_transaction_protects_nothing_before_its_beginning_or_after_its_end() => Analysis.FindsAsync("""
        using System.Data.Common;
        using Dapper;

        class Worker(DbConnection connection, SqlFence fence) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                Task CountAsync() => connection.ExecuteAsync("UPDATE totals SET orders = orders + 1");
                await [|connection.ExecuteAsync("UPDATE orders SET paid = false")|];
                await using (DbTransaction first = await fence.BeginTransactionAsync(connection, leadership.Token))
                {
                    await connection.ExecuteAsync("UPDATE orders SET paid = true");
                    await CountAsync();
                }

                await [|connection.ExecuteAsync("UPDATE orders SET paid = true")|];
                await using DbTransaction second = await fence.BeginTransactionAsync(connection, leadership.Token);
                await SaveAsync();
                await second.CommitAsync(lost);
                await [|connection.ExecuteAsync("UPDATE orders SET paid = true")|];
            }

            private Task SaveAsync() => connection.ExecuteAsync("UPDATE orders SET paid = true");
        }
        """);

    [Fact]
    public Task A_token_for_one_write_does_not_protect_the_next() => Analysis.FindsAsync(Analysis.Worker("""
        byte[] report = new byte[1];
        await reports.WriteAsync("a.txt", report, leadership.Token, lost);
        await Task.WhenAll(reports.WriteAsync("b.txt", report, leadership.Token, lost), [|File.WriteAllBytesAsync("a.txt", report, lost)|]);
        await connection.ExecuteAsync("UPDATE orders SET fence = @fence", new { fence = leadership.Token.Number });
        await [|connection.ExecuteAsync("UPDATE orders SET paid = true")|];
        logger.LogInformation("{Token}", leadership.Token);
        await [|client.DeleteAsync("/orders/1", lost)|];
        """));

    [Fact]
    public Task What_changes_nothing_for_others_is_fine() => Analysis.FindsAsync(Analysis.Worker("""
        logger.LogInformation("leading");
        Console.WriteLine(File.ReadAllText("a.txt"));
        using FileStream opened = new("a.csv", FileMode.Open);
        using FileStream tried = File.Open("a.csv", FileMode.Open, FileAccess.ReadWrite, FileShare.None);

        string folder = Path.Combine(Path.GetTempPath(), "work");
        foreach (string file in Directory.GetFiles(folder)) File.Delete(file);
        File.WriteAllText(Path.GetTempFileName(), "text");
        File.AppendAllText("/var/log/worker.log", "leading");
        File.AppendAllText("logfile_1.txt", "leading");
        await connection.ExecuteAsync("BACKUP DATABASE shop TO DISK = 'shop.bak'");

        string sql = $"LISTEN {folder}";
        sql = sql + ";";
        await connection.ExecuteAsync(sql);
        using DbCommand command = connection.CreateCommand();
        command.CommandText = "SET search_path TO shop";
        await command.ExecuteNonQueryAsync(lost);

        await client.GetStringAsync("/orders", lost);
        await client.SendAsync(new HttpRequestMessage(HttpMethod.Get, "/orders"), lost);
        await client.PostAsJsonAsync("/orders/search", new Order(), lost);
        Invoices invoices = new(Grpc.Net.Client.GrpcChannel.ForAddress("http://127.0.0.1"));
        await invoices.GetAsync("invoice");
        await invoices.CreateTokenAsync("user");
        """));

    [Fact]
    public Task Statements_outside_of_methods_lead_from_the_victory_to_the_resignation() => Analysis.FindsAsync(
        """
        File.WriteAllText("a.txt", "not leading yet");
        await using Leadership leadership = await LeaderElection.CreateLocal("a").CampaignAsync();
        [|File.WriteAllText("a.txt", "leading")|];
        await leadership.ResignAsync();
        File.WriteAllText("a.txt", "not leading any more");
        """,
        OutputKind.ConsoleApplication);

    [Fact]
    public Task Functions_and_methods_that_only_the_leader_calls_are_leaders_code() => Analysis.FindsAsync("""
        class Worker : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                await Task.Run(() => [|File.Delete("a.txt")|], lost);
                Parallel.ForEach(new[] { "b.txt" }, Clean);
                Save();
                Share();
                RunOnce();

                void Save() => [|File.WriteAllText("a.txt", "text")|];
            }

            public void Follow() => Share();

            public void RunOnce() => [|File.Delete("c.txt")|];

            private static void Clean(string file) => Delete(file);

            private static void Delete(string file) => [|File.Delete(file)|];

            private static void Share() => File.WriteAllText("a.txt", "from any process");

            private sealed class Reader
            {
                private void Read() => File.WriteAllText("a.txt", "not the leader's code");
            }
        }
        """);

    [Fact]
    public Task A_leadership_in_a_field_counts_where_the_code_uses_it() => Analysis.FindsAsync("""
        class Session(Leadership leadership)
        {
            public void Save() => [|File.WriteAllText("a.txt", "text")|];
        }

        class Service(ILeaderElection election, FencedDirectory reports)
        {
            private Leadership _leadership;

            public async Task RunAsync()
            {
                File.WriteAllText("a.txt", "not leading yet");
                _leadership = await election.CampaignAsync();
                [|File.WriteAllText("a.txt", "leading")|];
            }

            public async Task SaveAsync()
            {
                await reports.RaiseAsync(_leadership.Token);
                [|File.WriteAllText("a.txt", "leading")|];
            }

            public void Log() => File.WriteAllText("a.txt", "from any process");
        }
        """);

    [Fact]
    public Task The_fix_passes_the_token_where_the_call_has_room_for_it() => Analysis.FixesAsync<SendTokenFix>(
        """
        interface IStore
        {
            Task SaveAsync(string text, CancellationToken cancellationToken = default);
            Task SaveAsync(string text, FencingToken token, CancellationToken cancellationToken = default);
            Task DeleteAsync(string name, bool force = false, FencingToken? token = null);
        }

        class Worker(IStore store) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                await [|store.SaveAsync("text", lost)|];
                await [|store.DeleteAsync("a")|];
            }
        }
        """,
        """
        interface IStore
        {
            Task SaveAsync(string text, CancellationToken cancellationToken = default);
            Task SaveAsync(string text, FencingToken token, CancellationToken cancellationToken = default);
            Task DeleteAsync(string name, bool force = false, FencingToken? token = null);
        }

        class Worker(IStore store) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                await store.SaveAsync("text", leadership.Token, lost);
                await store.DeleteAsync("a", token: leadership.Token);
            }
        }
        """);

    [Fact]
    public Task The_fix_writes_through_the_fence_of_the_directory_in_all_files() => Analysis.FixesAsync<SendTokenFix>(
        [
            """
            class Daily(FencedDirectory reports) : ILeaderWork
            {
                public async Task RunAsync(Leadership leadership, CancellationToken lost)
                {
                    await [|File.WriteAllTextAsync(Path.Combine(reports.Path, $"{DateTime.Now:dd}.txt"), "text", lost)|];
                    [|File.AppendAllText(Path.Combine(reports.Path, "all.txt"), "text")|]; // keeps history
                }
            }
            """,
            """
            class Hourly(FencedDirectory reports) : ILeaderWork
            {
                public Task RunAsync(Leadership leadership, CancellationToken lost) =>
                    [|File.WriteAllBytesAsync(Path.Combine(reports.Path, "hour"), new byte[1])|];
            }
            """,
        ],
        [
            """
            class Daily(FencedDirectory reports) : ILeaderWork
            {
                public async Task RunAsync(Leadership leadership, CancellationToken lost)
                {
                    await reports.WriteAsync($"{DateTime.Now:dd}.txt", System.Text.Encoding.UTF8.GetBytes("text"), leadership.Token, lost);
                    await reports.AppendAsync("all.txt", System.Text.Encoding.UTF8.GetBytes("text"), leadership.Token); // keeps history
                }
            }
            """,
            """
            class Hourly(FencedDirectory reports) : ILeaderWork
            {
                public Task RunAsync(Leadership leadership, CancellationToken lost) =>
                    reports.WriteAsync("hour", new byte[1], leadership.Token);
            }
            """,
        ]);

    [Fact]
    public Task There_is_no_fix_that_would_write_to_another_place_or_not_compile()
    {
        const string code = """
            class Worker(FencedDirectory reports) : ILeaderWork
            {
                public Task RunAsync(Leadership leadership, CancellationToken lost)
                {
                    [|File.WriteAllText("a.txt", "text")|];
                    [|File.WriteAllText(Path.Combine(reports.Path, "folder/a.txt"), "text")|];
                    [|File.WriteAllText(Path.Combine(reports.Path, "a.txt"), "text")|];
                    return Task.CompletedTask;
                }
            }
            """;
        return Analysis.FixesAsync<SendTokenFix>(code, code);
    }
}
