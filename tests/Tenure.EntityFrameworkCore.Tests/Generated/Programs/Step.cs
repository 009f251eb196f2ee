namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>A statement of a program, with the statements that it encloses.</summary>
internal sealed record Step(string Text, Func<Frame, Step, Task> Action)
{
    public List<Step> Body { get; init; } = [];

    /// <summary>Whether it is a fault or a mistake. Only the first run has these, and may fail after one.</summary>
    public bool Disturbs { get; init; }

    public IEnumerable<Step> Blocks => Body.Count == 0 ? [] : [this, .. Body.SelectMany(step => step.Blocks)];

    public IEnumerable<string> Lines =>
        [Disturbs ? $"! {Text}" : Text, .. Body.SelectMany(step => step.Lines).Select(line => $"    {line}")];

    public async Task RunBodyAsync(Frame frame)
    {
        foreach (Step step in Body)
        {
            if (await frame.Run.EnterAsync(step, frame)) await step.Action(frame, step);
        }
    }
}
