using System.Net;

namespace Tenure.Server.Access;

/// <summary>
/// Lets only a few callers work at once. Their machines take turns, so a machine that calls without a pause delays each of
/// the others by one turn only. If too many wait, the machine with the longest queue loses its newest place.
/// </summary>
internal sealed class FairTurns(int atOnce, int maxWaiting)
{
    private readonly Lock _gate = new();

    /// <summary>The first machine has the next turn. No queue is empty.</summary>
    private readonly OrderedDictionary<IPAddress, List<TaskCompletionSource<bool>>> _queues = [];

    private int _free = atOnce;
    private int _waiting;

    /// <summary>Waits for a turn, which the caller must <see cref="End"/>. Returns false if too many are waiting.</summary>
    public async Task<bool> BeginAsync(IPAddress machine, CancellationToken cancellationToken)
    {
        TaskCompletionSource<bool> place = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_free > 0)
            {
                _free--;
                return true;
            }

            _queues.TryAdd(machine, []);
            _queues[machine].Add(place);
            if (++_waiting > maxWaiting) RefuseOne();
        }

        using CancellationTokenRegistration leaving = cancellationToken.Register(() =>
        {
            lock (_gate)
            {
                if (!place.Task.IsCompleted) Take(machine, place).SetCanceled(cancellationToken);
            }
        });
        return await place.Task;
    }

    public void End()
    {
        lock (_gate)
        {
            if (_waiting == 0)
            {
                _free++;
                return;
            }

            (IPAddress machine, List<TaskCompletionSource<bool>> queue) = _queues.GetAt(0);
            _queues.RemoveAt(0);
            _queues.Add(machine, queue);
            Take(machine, queue[0]).SetResult(true);
        }
    }

    private void RefuseOne()
    {
        // Of queues with the same length, the one that came last loses.
        (IPAddress machine, List<TaskCompletionSource<bool>> queue) = _queues.Reverse().MaxBy(each => each.Value.Count);
        Take(machine, queue[^1]).SetResult(false);
    }

    private TaskCompletionSource<bool> Take(IPAddress machine, TaskCompletionSource<bool> place)
    {
        _waiting--;
        _queues[machine].Remove(place);
        if (_queues[machine].Count == 0) _queues.Remove(machine);
        return place;
    }
}
