using System.Data;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Derives an application with a job from a seed.</summary>
internal sealed class JobGenerator : SeededChoices
{
    private static readonly Engine[] Engines = [Engine.Postgres, Engine.MariaDb, Engine.Sqlite];

    private readonly List<Statement> _statements = [];
    private readonly Theme _theme;
    private readonly JobApplication _job;

    private JobGenerator(int seed)
        : base(seed)
    {
        _theme = Pick([Theme.Retry, Theme.Retry, .. Enum.GetValues<Theme>()]);
        _job = NextSetup(seed);
    }

    /// <summary>A bug needs several choices to coincide, which independent choices seldom do.</summary>
    private enum Theme { Retry, Loss, Cancellation, Takeover, SideWrite, Mistake }

    public static Engine EngineOf(int seed) => Engines[seed % Engines.Length];

    public static JobApplication Generate(int seed) => new JobGenerator(seed).NextApplication();

    private JobApplication NextSetup(int seed)
    {
        Form form = Pick([Form.Atomic, Form.Atomic, Form.ClaimOnce, .. Enum.GetValues<Form>()]);
        if (_theme == Theme.Retry && OneIn(2)) form = Form.ExecuteFenced;
        Habits habits = Enum.GetValues<Habits>().Where(_ => OneIn(3)).Aggregate(Habits.None, (all, one) => all | one);
        if (_theme == Theme.Retry) habits |= OneIn(6) ? Habits.CallsAgain : Habits.Retries;
        if (_theme == Theme.Cancellation && !OneIn(3)) habits |= Habits.OmitsToken | Habits.ReturnsOnLost;
        if (_theme is Theme.Loss or Theme.SideWrite or Theme.Mistake && OneIn(3)) habits |= Habits.IgnoresErrors;
        JobApplication job = new(seed, EngineOf(seed), form, habits)
        {
            Isolation = form != Form.Atomic && OneIn(3)
                ? Pick(IsolationLevel.ReadCommitted, IsolationLevel.RepeatableRead, IsolationLevel.Serializable)
                : IsolationLevel.Unspecified,
            Attempts = Pick(1, 2, 3),
            Sequel = OneIn(2) ? Sequel.None : Pick(Enum.GetValues<Sequel>()),
        };

        // EF Core refuses to join a transaction outside its retrying strategy.
        return job.CommitsOnDriver ? job with { Habits = habits & ~Habits.Retries } : job;
    }

    private JobApplication NextApplication()
    {
        AddSoundProgram();
        if (_theme != Theme.SideWrite || OneIn(2)) AddFault(_theme);
        if (OneIn(3)) AddFault(OneIn(2) ? _theme : Pick(Enum.GetValues<Theme>()));
        bool mayWriteLate = _theme is Theme.Takeover or Theme.Cancellation;
        if (_job.HasTick && (_theme == Theme.SideWrite || mayWriteLate || OneIn(12))) Repeat(1, 2, AddSideWrite);
        if (_job.Engine == Engine.Postgres && OneIn(10)) Insert(Statements.LeaveSchema, Phase.Inside, isLast: true);
        Deployment? deployment = OneIn(6) ? NextDeployment() : null;
        if (_job.HasTick && OneIn(10))
            Insert(SideWrite.By(Writer.Handler, SideWrite.Fenced, isUnfenced: false), Phase.Before);
        return _job with { Statements = _statements, Deployment = deployment };
    }

    private void AddSoundProgram()
    {
        Repeat(1, OneIn(3) ? 3 : 1, () =>
        {
            Subject subject = Pick([Subject.Counters, .. Subject.All]);
            if (!OneIn(4)) Insert(subject.Read, Phase.Before);
            Repeat(1, 2, () => Insert(Pick(subject.Changes), Phase.Inside));
        });
        Repeat(0, 3, () => Insert(Pick(Statements.Writes), Phase.Inside));
        if (OneIn(2)) Insert(Statements.Save, Phase.Inside);
        if (OneIn(2)) Insert(Pick(Statements.Reads), NextPhase());
        if (OneIn(6)) Insert(Pick(Statements.Joins), Phase.Inside);
        if (OneIn(10)) Insert(Statements.WriteWithoutToken, Phase.After);
        if (OneIn(10)) Insert(Statements.FailUnfenced, Phase.Before);
        if (!_job.IsAtomic && OneIn(6)) Insert(Statements.AppendLog, Phase.Inside);
    }

    private void AddSideWrite()
    {
        Writer writer = Pick([Writer.OtherModule, .. Enum.GetValues<Writer>()]);
        bool isUnfenced = OneIn(6);
        bool isExempt = isUnfenced || writer == Writer.Request;
        Statement? fault = _statements.Find(statement => statement.Has(Traits.Fault));
        bool followsFault = fault is not null && _theme != Theme.SideWrite;
        Phase phase = followsFault ? fault!.Phase : NextPhase();
        bool wouldBlock = JobLimits.BlocksOtherWriters(_job, phase) && (writer == Writer.Request || !_job.IsAtomic);
        if (wouldBlock || (writer == Writer.Job && phase == Phase.Inside)) phase = Pick(Phase.Before, Phase.After);
        bool mayBeFenced = !isExempt && phase != Phase.Before;
        SideWrite.Way way =
            mayBeFenced && OneIn(_job.IsAtomic ? 3 : 5) ? SideWrite.Fenced : Pick([.. SideWrite.Ways, SideWrite.InTransaction]);
        if (_job.Engine != Engine.Sqlite && OneIn(5)) way = Pick(SideWrite.Functions);

        // The job's own SaveChanges would also save that change, which the oracle never makes.
        bool hasUnsavedChange = _statements.Exists(statement => statement.Text == JobFaults.UnsavedChange.Text);
        if (writer == Writer.Job && phase == Phase.Before && hasUnsavedChange) writer = Writer.Handler;
        Insert(SideWrite.By(writer, way, isUnfenced), phase, isLast: followsFault);
    }

    private void AddFault(Theme theme)
    {
        bool hasRelay = _job.Engine != Engine.Sqlite;
        Phase phase = NextPhase();
        switch (theme)
        {
            case Theme.Retry:
                bool isLoss = _job.Engine == Engine.Postgres ? !OneIn(3) : hasRelay && OneIn(3);
                Insert(isLoss ? NextLoss(3) : NextTransient(), Phase.Inside, isLast: !OneIn(4));
                break;
            case Theme.Loss or Theme.SideWrite:
                if (phase == Phase.After) Insert(JobFaults.Permanent, phase);
                else Insert(hasRelay ? NextLoss(phase == Phase.Before ? 12 : 3) : JobFaults.Close, phase);
                break;
            case Theme.Cancellation:
                Statement cancellation = Pick(JobFaults.Cancellations);
                if (OneIn(5)) Insert(JobFaults.At(Hook.Saved, cancellation), Phase.Inside, isLast: true);
                else Insert(cancellation, OneIn(2) ? Phase.Inside : phase);
                break;
            case Theme.Takeover:
                if (JobLimits.BlocksOtherWriters(_job, phase)) phase = Phase.Before;
                Insert(hasRelay && OneIn(3) ? JobFaults.TakeoverAt(NextRoundTrip(8)) : JobFaults.Takeover, phase);
                break;
            default:
                (Statement mistake, phase) = Pick([.. Mistakes()]);
                Insert(mistake, phase, isLast: phase == Phase.Before);
                break;
        }
    }

    private IEnumerable<(Statement, Phase)> Mistakes()
    {
        yield return (JobFaults.Permanent, Phase.Inside);
        yield return (_job.Engine == Engine.Postgres ? InScope() : JobFaults.AmbientTransaction, Phase.After);
        if (_statements.Contains(Subject.Counters.Read)) yield return (JobFaults.Conflict, Phase.Before);
        if (_job.HasTick) yield return (JobFaults.SecondTransaction, Phase.After);
        if (_job.Form == Form.ClaimOnce && !_job.Has(Habits.Retries)) yield return (JobFaults.UnsavedChange, Phase.Before);
        if (!_job.CommitsOnDriver) yield return (JobFaults.FailedStatement, Phase.Inside);
        if (_job.Form != Form.ExecuteFenced) yield break;
        yield return (JobFaults.Commit, Phase.Inside);
        yield return (JobFaults.Rollback, Phase.Inside);
    }

    /// <summary>Where a scope is fenced, it is one more write beside the tick.</summary>
    private Statement InScope() => SideWrite.By(Writer.Handler, SideWrite.InScope, isUnfenced: !_job.HasTick);

    private Statement NextTransient()
    {
        Hook hook = JobLimits.MayLoseResponse(_job) ? Pick(Enum.GetValues<Hook>()) : Hook.Committing;
        return OneIn(2) ? JobFaults.Transient : JobFaults.At(hook, JobFaults.Transient);
    }

    private Statement NextLoss(int maxRoundTrip) => JobFaults.Loss(
        NextRoundTrip(maxRoundTrip),
        JobLimits.MayLoseResponse(_job) && OneIn(2) ? Delivery.LoseResponse : Delivery.LoseRequest);

    private int? NextRoundTrip(int max) => OneIn(3) ? null : Random.Next(1, max + 1);

    private Phase NextPhase() => Pick(Phase.Before, Phase.Inside, Phase.Inside, Phase.After);

    private Deployment NextDeployment()
    {
        Shape from = new(Pick(Enum.GetValues<GuardWriters>()), AllowsInserts: OneIn(4));
        Shape to = new(Pick(Enum.GetValues<GuardWriters>()), AllowsInserts: OneIn(4))
        {
            IsWidened = OneIn(2),
            IsRenamed = OneIn(4),
            HasIndex = OneIn(2),
        };
        Mishap mishap = Pick(Enum.GetValues<Mishap>());
        return new(from, to, mishap, Position: Random.Next(12), SwapsTable: JobLimits.MaySwapTable(mishap) && OneIn(2));
    }

    private void Repeat(int min, int max, Action add)
    {
        for (int left = Random.Next(min, max + 1); left > 0; left--) add();
    }

    private void Insert(Statement statement, Phase phase, bool isLast = false)
    {
        int first = _statements.Count(other => other.Phase < phase);
        int last = _statements.Count(other => other.Phase <= phase);
        _statements.Insert(isLast ? last : Random.Next(first, last + 1), statement with { Phase = phase });
    }
}
