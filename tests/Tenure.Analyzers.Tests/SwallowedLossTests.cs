namespace Tenure.Analyzers.Tests;

/// <summary>TEN0005: a loop that catches the loss of the leadership and goes on.</summary>
public sealed class SwallowedLossTests
{
    [Fact]
    public Task A_loop_that_ends_in_another_way_is_fine() => Analysis.FindsAsync(Analysis.Worker("""
        while (!lost.IsCancellationRequested)
        {
            try { await Task.Delay(1000, lost); } catch (Exception) { }
            foreach (string name in new[] { "a", "b" })
            {
                try { await reports.ReadAsync(name, lost); } catch (Exception) { }
            }
        }

        while (true)
        {
            try { await reports.ReadAsync("a", lost); } catch (Exception exception) { logger.LogError(exception, "failed"); }
            await Task.Delay(1000, lost);
        }

        while (true)
        {
            try { await Task.Delay(1000, lost); } catch (OperationCanceledException) { break; }
        }

        while (true)
        {
            try { await Task.Delay(1000, lost); } catch (Exception exception) when (exception is not OperationCanceledException) { }
        }
        """));

    [Fact]
    public Task The_fix_lets_the_exception_end_the_loop() => Analysis.FixesAsync<NoticeLossFix>(
        """
        class Worker : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                while (true)
                {
                    try
                    {
                        await Task.Delay(1000, lost);
                    }
                    {|TEN0005:catch|} (OperationCanceledException)
                    {
                    }
                }
            }

            public static async Task LeadAsync(ILeaderElection election)
            {
                await using Leadership leadership = await election.CampaignAsync();
                for (;;)
                {
                    try
                    {
                        await Task.Delay(1000, leadership.Lost);
                    }
                    {|TEN0005:catch|}
                    {
                    }
                }
            }
        }
        """,
        """
        class Worker : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                while (true)
                {
                    try
                    {
                        await Task.Delay(1000, lost);
                    }
                    catch (OperationCanceledException) when (!lost.IsCancellationRequested)
                    {
                    }
                }
            }

            public static async Task LeadAsync(ILeaderElection election)
            {
                await using Leadership leadership = await election.CampaignAsync();
                for (;;)
                {
                    try
                    {
                        await Task.Delay(1000, leadership.Lost);
                    }
                    catch when (!leadership.Lost.IsCancellationRequested)
                    {
                    }
                }
            }
        }
        """);
}
