namespace Tenure.EntityFrameworkCore.Tests.Generated;

// Hops between threads, catching and retrying.
internal static partial class Grammar
{
    public static IEnumerable<Rule> ControlFlow() => new Rule[]
    {
        new("in Task.Run", 1, _ => true, (frame, step) => Task.Run(() => step.RunBodyAsync(frame))),
        // EF Core itself needs the execution context inside a transaction of a retrying strategy.
        new("in a callback without the execution context", 4, at => !(at.IsInTransaction && at.Setup.HasRetryStrategy),
            (frame, step) => Callback.RunAsync(() => step.RunBodyAsync(frame))),
        new("ignore the error of each", 4, Limits.MayCatch, (frame, step) => CatchEachAsync(frame, step, _ => Task.CompletedTask)),
        new("retry each", 2, Limits.MayCatch, (frame, step) => CatchEachAsync(frame, step, one => one.RunBodyAsync(frame))),
        new("reopen and retry each", 2, at => at.HasConnection && Limits.MayCatch(at), (frame, step) =>
            CatchEachAsync(frame, step, async one =>
            {
                await frame.OpenAsync();
                await one.RunBodyAsync(frame);
            })),
    }.Select(rule => rule with { Inside = at => at });

    private static async Task CatchEachAsync(Frame frame, Step block, Func<Step, Task> recover)
    {
        foreach (Step one in block.Body.Select(step => block with { Body = [step] }))
        {
            try
            {
                await one.RunBodyAsync(frame);
            }
            catch (Exception exception) when (frame.Run.IsDisturbed)
            {
                frame.Run.Note("catches", exception);
                await recover(one);
            }
        }
    }
}
