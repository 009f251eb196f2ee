namespace Tenure.Analyzers.Tests;

/// <summary>TEN0006: a retry of I/O errors that also retries a refusal.</summary>
public sealed class RetriedRefusalTests
{
    private const string Write = """await reports.WriteAsync("a", new byte[1], leadership.Token, lost);""";

    [Fact]
    public Task A_clause_that_goes_on_after_a_refusal_is_found() => Analysis.FindsAsync(Analysis.Worker($$"""
        using HttpClient service = new(new FencingTokenHandler(leadership.Token));
        for (int attempt = 0; ; attempt++)
        {
            try { {{Write}} } {|TEN0006:catch|} (IOException) when (attempt < 3) { }
            try { {{Write}} } {|TEN0006:catch|} (FenceException) { if (attempt == 3) throw; }
            try { await service.DeleteAsync("/orders", lost); } {|TEN0006:catch|} (IOException) { continue; }
            break;
        }

        try { {{Write}} } {|TEN0006:catch|} (IOException) { {{Write}} }
        """));

    [Fact]
    public Task A_clause_that_distinguishes_a_refusal_or_does_not_retry_is_fine() => Analysis.FindsAsync(Analysis.Worker($$"""
        try { {{Write}} } catch (IOException) { }
        while (!lost.IsCancellationRequested)
        {
            try { {{Write}} } catch (IOException exception) when (exception is not FenceRefusedException) { }
            try { {{Write}} } catch (IOException exception) { if (exception is FenceException) throw; }
            try { {{Write}} } catch (FenceException exception) when (exception.Problem == FenceProblem.Busy) { }
            try { {{Write}} } catch (FenceRefusedException) { throw; } catch (IOException) { }
            try { {{Write}} } catch (FileNotFoundException) { }
            try { {{Write}} } catch (IOException) { logger.LogError("failed"); throw; }
            try { File.ReadAllText($"{leadership.Token.Number}.txt"); } catch (IOException) { }
        }
        """));

    /// <summary>The classes of Polly are stand-ins.</summary>
    [Fact]
    public Task A_policy_that_handles_all_io_errors_is_found() => Analysis.FindsAsync("""
        using Polly;

        class Worker(FencedDirectory reports) : ILeaderWork
        {
            private readonly Policy _all = {|TEN0006:Policy.Handle<IOException>()|};
            private readonly Policy _others = Policy.Handle<IOException>(exception => exception is not FenceRefusedException);

            public Task RunAsync(Leadership leadership, CancellationToken lost) => _all.ExecuteAsync(() => reports.RaiseAsync(leadership.Token));
        }

        namespace Polly
        {
            class Policy
            {
                public static Policy Handle<T>(Func<T, bool> predicate = null) => new();
                public Task ExecuteAsync(Func<Task> action) => action();
            }
        }
        """);
}
