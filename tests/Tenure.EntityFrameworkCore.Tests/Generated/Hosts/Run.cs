using System.Data.Common;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>One call of the work by a host.</summary>
internal sealed record Run(Author Author, Replica Replica, object Dependency, Leadership Leadership, Tick? Tick, SqlFence? Fence)
{
    private readonly HashSet<Step> _disturbances = [];
    private readonly List<Task> _requests = [];
    private bool _hasRaced;

    public bool IsDisturbed => _disturbances.Count > 0;

    private Trial Trial => Replica.Trial;

    private Application Application => Trial.Application;

    /// <summary>Returns whether to run the step. A fault or a mistake happens once, so a retry can succeed.</summary>
    public async Task<bool> EnterAsync(Step step, Frame frame)
    {
        if (step.Disturbs && (Author != Author.First || !_disturbances.Add(step))) return false;
        if (Author == Author.First && Trial.IsTakenOver && !Limits.BlocksOtherWriters(frame))
        {
            // A takeover that did not pause this run races with one step. Otherwise the run would usually be over before it.
            if (_hasRaced) await Trial.TakeOverAsync(waits: true);
            _hasRaced = true;
        }

        Note(step.Text);
        return true;
    }

    public async Task ExecuteAsync()
    {
        try
        {
            await Application.Work.RunBodyAsync(new(this));
        }
        catch (Exception exception) when (IsDisturbed)
        {
            Note("fails with", exception);
        }

        Trial.Lane.Relay?.CancelPlans();
        await Task.WhenAll(_requests);
    }

    public async Task ReadFirstAsync()
    {
        foreach (Place place in Application.Places)
        {
            await new Frame(this).WithContextAsync(Application.Route, place, async frame =>
            {
                List<string> labels = await Application.FirstRead.RunAsync(frame);
                Note($"reads [{string.Join(' ', labels)}] in {place}");
                Trial.Judge.NextRunHasRead(place, labels);
            });
        }
    }

    public async Task WriteAgainAsync()
    {
        try
        {
            await new Frame(this).WithContextAsync(
                Application.Route, Application.Places[0], frame => frame.WriteAsync(write => frame.Context!.SaveAsync(write)));
        }
        catch (Exception exception) when (Limits.HasHandedOver(Application.Setup, Leadership) || Limits.NeedsNewContext(this, exception))
        {
            Note("leaves the write to the next run, and fails with", exception);
        }
    }

    public Task RequestAsync(bool waits)
    {
        _requests.Add(Callback.RunAsync(ServeRequestAsync));
        return waits ? _requests[^1] : Task.CompletedTask;
    }

    public void Note(string text, Exception? exception = null) =>
        Trial.Note(exception is null ? $"{Author}: {text}" : $"{Author}: {text} {exception.GetType().Name}: {exception.Message}");

    /// <summary>A request is repeated only for a connection that a fault has cut, or that the next leader has ended.</summary>
    private async Task ServeRequestAsync()
    {
        for (int attempt = 1; await Record.ExceptionAsync(Replica.RequestAsync) is { } exception; attempt++)
        {
            if (attempt <= Trial.Lane.Relay?.Losses && IsOfDriver(exception)) continue;
            Trial.Judge.Report("request", exception.ToString());
            return;
        }
    }

    private static bool IsOfDriver(Exception? exception) =>
        exception is DbException || (exception is not (null or FenceException) && IsOfDriver(exception.InnerException));
}
