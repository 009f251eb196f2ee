namespace Tenure.Simulator.Hosts;

/// <summary>Holds back the completions of a disk's operations while it stalls.</summary>
internal sealed class DiskGate
{
    private readonly Queue<Action> _held = new();
    private int _stalls;

    public void Stall() => _stalls++;

    public void Resume()
    {
        _stalls--;
        while (_stalls == 0 && _held.TryDequeue(out Action? complete)) complete();
    }

    public void Pass(Action complete)
    {
        if (_stalls > 0) _held.Enqueue(complete);
        else complete();
    }
}
