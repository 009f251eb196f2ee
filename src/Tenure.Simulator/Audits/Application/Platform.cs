using Tenure.Simulator.World;

namespace Tenure.Simulator.Audits;

/// <summary>Starts, replaces and restarts the replicas of the application.</summary>
internal sealed class Platform(Shop shop, RandomStream random, Release first)
{
    private readonly List<Replica> _replicas = [];
    private Release _previous = first;
    private TimeSpan _downUntil;

    /// <summary>The release that each new replica gets, except a canary.</summary>
    public Release Release { get; private set; } = first;

    public Replica[] Serving => [.. _replicas.Where(replica => replica.IsServing)];

    private Scheduler Scheduler => shop.World.Scheduler;

    /// <summary>Starts the replicas that are missing.</summary>
    public void Fill()
    {
        while (shop.Now >= _downUntil && Serving.Length < shop.World.Scenario.Candidates) Start(Release);
    }

    /// <summary>Replaces one replica after the other. Each runs beside its successor for a while.</summary>
    public void Deploy(Release release)
    {
        _previous = Release;
        Release = release;
        TimeSpan at = TimeSpan.Zero;
        foreach (Replica replica in Serving)
        {
            Scheduler.After(shop.World.UntilCalm(at), () => Replace(replica));
            at += Draw(maxSeconds: 60);
        }
    }

    public void RollBack() => Deploy(_previous);

    public void RunCanary(Release release)
    {
        Replica canary = Start(release);
        Scheduler.After(Draw(maxSeconds: 200), () => End(canary, isGraceful: random.Chance(700)));
    }

    /// <summary>Ends all replicas, and returns when the next ones start.</summary>
    public TimeSpan ShutDown()
    {
        _downUntil = shop.Now + Draw(maxSeconds: 420);
        foreach (Replica replica in Serving) End(replica, isGraceful: random.Chance(500));
        Scheduler.At(_downUntil, Fill);
        return _downUntil;
    }

    /// <summary>Ends the replica. Another one starts soon if it is needed.</summary>
    public void End(Replica replica, bool isGraceful)
    {
        if (replica.IsServing)
        {
            shop.World.CountFault(isGraceful ? "stop" : "kill", replica.Name);
            if (isGraceful) replica.Stop();
            else replica.Exit();
        }

        Scheduler.After(Draw(maxSeconds: 10), Fill);
    }

    private void Replace(Replica replica)
    {
        if (!replica.IsServing) return;
        if (random.Chance(700)) Start(Release);
        Scheduler.After(Draw(maxSeconds: 30), () => End(replica, isGraceful: true));
    }

    private Replica Start(Release release)
    {
        string name = $"r{_replicas.Count + 1}";
        _replicas.Add(shop.Scenario.IsSet ? new SetReplica(shop, release, name) : new SingleReplica(shop, release, name));
        return _replicas[^1];
    }

    private TimeSpan Draw(int maxSeconds) =>
        shop.World.UntilCalm(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(maxSeconds))).AtLeast(TimeSpan.Zero);
}
