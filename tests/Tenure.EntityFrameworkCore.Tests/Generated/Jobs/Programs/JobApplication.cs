using System.Data;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>A position relative to the tick's transaction. Only a filter of an atomic job runs before and after it.</summary>
internal enum Phase { Before, Inside, After }

/// <summary>How the job begins its transaction.</summary>
internal enum Form { Atomic, ClaimOnce, FenceClaimOnce, ExecuteFenced }

/// <summary>What an operator requests after the first tick.</summary>
internal enum Sequel { None, Rerun, NextTick, NextTickAndRerun }

[Flags]
internal enum Habits
{
    None = 0,
    Retries = 1,
    NamesBothContexts = 2,
    Pool = 4,
    Interceptors = 8,
    TenureFirst = 16,
    OmitsToken = 32,
    ReturnsOnLost = 64,
    IgnoresErrors = 128,
    CallsAgain = 256,
    IgnoresFailedCall = 512,
}

[Flags]
internal enum Traits
{
    None = 0,

    /// <summary>Happens once, only on the first replica, and never in the oracle.</summary>
    Fault = 1,

    /// <summary>With this statement, Tenure need not repeat the delegate in place.</summary>
    MayPreventRetry = 2,
    NeedsHooks = 4,

    /// <summary>Changes nothing of the tick's effect, so the oracle omits it.</summary>
    Aside = 8,
}

internal sealed record Statement(string Text, Func<JobFrame, Task> RunAsync, Traits Traits = Traits.None)
{
    public Phase Phase { get; init; } = Phase.Inside;

    public bool Has(Traits any) => (Traits & any) != 0;

    public override string ToString() => $"{Phase}: {(Has(Traits.Fault) ? "! " : "")}{Text}";
}

/// <summary>A generated application with one job.</summary>
internal sealed record JobApplication(int Seed, Engine Engine, Form Form, Habits Habits)
{
    public required IsolationLevel Isolation { get; init; }

    public required int Attempts { get; init; }

    public required Sequel Sequel { get; init; }

    public Deployment? Deployment { get; init; }

    public IReadOnlyList<Statement> Statements { get; init; } = [];

    public bool HasTick => Form != Form.ExecuteFenced;

    public bool IsAtomic => Form == Form.Atomic;

    public bool CommitsOnDriver => Form == Form.FenceClaimOnce;

    public bool Has(Habits habit) => Habits.HasFlag(habit);

    public bool Has(Traits any) => Statements.Any(statement => statement.Has(any));

    public override string ToString() =>
        $"Seed {Seed}: {Engine}, {Form}({Isolation}), {Attempts} attempts, then {Sequel}; habits: {Habits}\n"
        + (Deployment is null ? "" : $"    {Deployment}\n")
        + string.Concat(Statements.Select(statement => $"    {statement}\n"));
}
