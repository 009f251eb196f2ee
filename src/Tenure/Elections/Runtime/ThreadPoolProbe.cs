namespace Tenure;

/// <summary>An empty work item that shows whether the thread pool runs work.</summary>
internal sealed class ThreadPoolProbe : IThreadPoolWorkItem
{
    private volatile bool _hasRun;

    private ThreadPoolProbe()
    {
    }

    public bool HasRun => _hasRun;

    public static ThreadPoolProbe Start()
    {
        ThreadPoolProbe probe = new();
        ThreadPool.UnsafeQueueUserWorkItem(probe, preferLocal: false);
        return probe;
    }

    void IThreadPoolWorkItem.Execute() => _hasRun = true;
}
