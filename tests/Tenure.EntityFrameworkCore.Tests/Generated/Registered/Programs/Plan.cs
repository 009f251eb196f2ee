namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

internal enum Kind { Job, AtomicJob, TenantJob, AtomicTenantJob, Seed }

/// <summary>How the application registers its contexts. Only <see cref="Tenants"/> gives the tenant a database of its own.</summary>
internal enum Wiring { Scoped, Pooled, DataSource, Tenants, NoContexts }

/// <summary>All that a host depends on. Trials with the same setup can share one.</summary>
internal sealed record HostSetup(Engine Engine, Wiring Wiring, bool Retries)
{
    public bool HasAutofac { get; init; }

    public Place Place => Wiring == Wiring.Tenants ? Place.TenantDatabase : Place.Main;

    public Place OtherPlace => Wiring == Wiring.Tenants ? Place.Main : Place.TenantDatabase;
}

/// <summary>A statement of a program. It gets its body as an argument, so that shrinking can change that.</summary>
internal sealed record Step(string Text, Func<Client, Step[], Task> Run, Step[] Body)
{
    public Step(string text, Func<Client, Task> run)
        : this(text, (client, _) => run(client), [])
    {
    }

    /// <summary>Stays the same when the body changes.</summary>
    public object Id { get; } = new();

    public bool IsFault { get; init; }

    public IEnumerable<Step> All => Body.SelectMany(step => step.All).Prepend(this);

    public IEnumerable<string> Lines => Body.SelectMany(step => step.Lines).Select(line => $"    {line}").Prepend(Text);

    public Step Without(Step removed) =>
        this with { Body = [.. Body.Where(step => step.Id != removed.Id).Select(step => step.Without(removed))] };
}

/// <summary>A generated program, with its registration and its faults.</summary>
internal sealed record Plan(int Seed, HostSetup Setup, Kind Kind)
{
    /// <summary>Such a program skips the rows that it has written, and reads only those of earlier statements.</summary>
    public bool IsRepeatable { get; init; }

    public bool OmitsToken { get; init; }

    /// <summary>Otherwise it only raises the fence before the former leader continues.</summary>
    public bool SuccessorRunsFirst { get; init; }

    /// <summary>Strikes before Tenure begins an atomic job's transaction.</summary>
    public Step? EarlyFault { get; init; }

    public Step Root { get; init; } = new("job", (client, body) => client.RunAsync(body), []);

    public bool IsAtomic => Kind is not (Kind.Job or Kind.TenantJob);

    public bool Has(string text) => Root.All.Append(EarlyFault).Any(step => step?.Text.Contains(text, StringComparison.Ordinal) == true);

    public override string ToString() => string.Join('\n', [
        $"seed {Seed}: {Kind}, {Setup}, repeatable: {IsRepeatable}, omits the token: {OmitsToken}, "
            + $"successor first: {SuccessorRunsFirst}, early fault: {EarlyFault?.Text}",
        .. Root.Lines]);
}
