namespace Tenure.Analyzers.Tests;

/// <summary>TEN0002: a check of the leadership in place of the fencing token.</summary>
public sealed class CheckedWriteTests
{
    [Fact]
    public Task A_write_after_a_check_is_found() => Analysis.FindsAsync(Analysis.Worker("""
        if (leadership.Remaining > TimeSpan.FromSeconds(1)) {|TEN0002:File.Delete("a.txt")|};
        if (!leadership.Lost.IsCancellationRequested && shop is not null) await {|TEN0002:shop.SaveChangesAsync(lost)|};
        while (leadership.Remaining.TotalSeconds > 1) {|TEN0002:File.Delete("b.txt")|};
        if (leadership.LossReason is not null) return;
        {|TEN0002:File.Delete("c.txt")|};
        """));

    [Fact]
    public Task A_name_that_queries_the_leader_is_a_check() => Analysis.FindsAsync("""
        class Service
        {
            private Leadership _leadership;

            private bool IsLeader => _leadership is { LossReason: null };

            public void Save()
            {
                if (IsLeader) {|TEN0002:File.Delete("a.txt")|};
                else File.Delete("b.txt");
                if (_leadership == null) return;
                {|TEN0002:File.Delete("c.txt")|};
            }
        }

        class Other
        {
            public bool IsLeader { get; set; }

            public void Save()
            {
                if (IsLeader) File.Delete("the leader of another library.txt");
            }
        }
        """);

    [Fact]
    public Task A_check_beside_a_token_is_fine_and_so_is_a_write_after_the_loss() => Analysis.FindsAsync(Analysis.Worker("""
        if (leadership.Remaining > TimeSpan.Zero) await reports.WriteAsync("a.txt", new byte[1], leadership.Token, lost);
        if (lost.IsCancellationRequested) File.WriteAllText("stopped.txt", "text");
        while (!lost.IsCancellationRequested) [|File.Delete("an ordinary loop.txt")|];
        """));

    [Fact]
    public Task The_fix_sends_the_token_and_keeps_the_check() => Analysis.FixesAsync<SendTokenFix>(
        """
        class Worker(FencedDirectory reports) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                if (leadership.Remaining > TimeSpan.Zero)
                    {|TEN0002:File.WriteAllBytes(Path.Combine(reports.Path, "a"), new byte[1])|};
            }
        }
        """,
        """
        class Worker(FencedDirectory reports) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                if (leadership.Remaining > TimeSpan.Zero)
                    await reports.WriteAsync("a", new byte[1], leadership.Token);
            }
        }
        """);
}
