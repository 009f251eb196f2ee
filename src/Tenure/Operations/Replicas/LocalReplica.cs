using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Replicas;

/// <summary>Describes this host from what it already knows. It sends no request.</summary>
internal sealed class LocalReplica
{
    /// <summary>Keeps the requests independent of the number of registrations.</summary>
    private const int MaxLists = 8;

    private const int MaxMessageLength = 1000;

    private readonly IServiceProvider _services;
    private readonly TimeProvider _clock;
    private readonly DateTimeOffset _started;

    public LocalReplica(IServiceProvider services)
    {
        _services = services;
        _clock = ClockOf(services);
        _started = Now;
    }

    public Guid Id { get; } = Guid.NewGuid();

    public DateTimeOffset Now => _clock.GetUtcNow();

    /// <inheritdoc cref="ReplicaReport.WantsMessages"/>
    public bool WantsMessages { get; set; }

    public IReadOnlyList<HostedElection> Hosted => field ??= [.. Registration.AllIn(_services)
        .Select(registration => HostedElection.Find(_services, registration.Name))
        .OfType<HostedElection>()
        .OrderBy(hosted => hosted.Name, StringComparer.Ordinal)];

    /// <summary>The elections that may have a <see cref="ReplicaDocument"/>. A worker may share only some of them with the page.</summary>
    public IEnumerable<HostedElection> ListOwners => Hosted
        .OrderBy(hosted => !hosted.Registration.IsApplication)
        .ThenBy(hosted => !hosted.Registration.HasManyElections)
        .ThenBy(hosted => hosted.Registration.Workload is null)
        .Take(MaxLists);

    /// <summary>The elections in whose lists a <see cref="ReplicaQuery"/> must find this host, however many there are.</summary>
    public IEnumerable<HostedElection> QueriedOwners => Hosted.Where(hosted => hosted.Registration switch
    {
        { Application: not null } registration => registration.IsApplication,
        { ObservesOnly: true } => false,
        { Workload: { } workload } => workload.Leads,
        _ => hosted.Election.Health.ExpectsLeader || IsCandidate(hosted),
    });

    /// <summary>Null in a host that has only a dashboard.</summary>
    public TenureReplica? Control => _services.GetService<TenureReplica>();

    /// <summary>Leaves out the problems of single jobs, which follow from their records.</summary>
    public IEnumerable<ReportedProblem> Problems =>
        from hosted in Hosted
        from problem in hosted.Election.Health.GetStatus().ProblemsAndWarnings
        where !JobFinding.Kinds.Contains(problem.Kind)
        select new ReportedProblem(hosted.Name, problem.Kind, OneLine.Of(problem.Message));

    private IEnumerable<ReportedLeadership> Leaderships =>
        from hosted in Hosted
        let leadership = hosted.Election.Health.Leadership
        where leadership is not null
        select new ReportedLeadership(hosted.Name, leadership.Token.Number, hosted.Election.Health.LeadsSince);

    public static TimeProvider ClockOf(IServiceProvider services) => services.GetService<TimeProvider>() ?? TimeProvider.System;

    /// <summary>Returns null if this host has no jobs under that name.</summary>
    public static HostedJobSet? JobsOf(HostedElection hosted) =>
        hosted.Registration.Workload is JobSetWorkload ? hosted.GetService<HostedJobSet>() : null;

    /// <summary>Returns null for a registration that the page does not list by itself, such as a job set.</summary>
    public static string? KindOf(Registration registration) => registration switch
    {
        { HasPartitions: true } => ReportedWork.Group,
        { HasManyElections: false, IsIdle: false } => ReportedWork.Election,
        _ => null,
    };

    /// <summary>Returns what this host has of an application, however much that is.</summary>
    public ReportedApplication DescribeApplication(HostedElection application)
    {
        HostedJobSet? set = JobsOf(application);
        IEnumerable<ReportedWork> works =
            from hosted in Hosted
            let kind = KindOf(hosted.Registration)
            where kind is not null && (hosted.Registration.Application?.Name ?? application.Name) == application.Name
            select new ReportedWork(hosted.Name, kind, IsEnabled: true);
        IEnumerable<ReportedWork> jobs =
            from job in set?.Declared.Values.AsEnumerable() ?? []
            orderby job.HasTenants descending
            select new ReportedWork(job.Name, job.HasTenants ? ReportedWork.TenantJob : ReportedWork.Job, job.Options.Enabled);
        IEnumerable<ReportedFinding> findings =
            from job in set?.Dispatcher.GetJobs() ?? []
            from finding in set!.Monitor.OwnFindingsOf(job)
            where finding.Problem != JobProblem.Unreadable
            select new ReportedFinding(job.Election ?? job.Name, finding.Problem == JobProblem.Invalid, finding.Message);
        return new([.. works, .. jobs], IsComplete: true, [.. findings]);
    }

    /// <param name="quotesExceptions">Whether all problems have their messages.</param>
    public ReplicaReport Describe(bool quotesExceptions)
    {
        ReportedProblem[] problems = [.. Problems.DistinctBy(problem => (problem.Name, problem.Kind))];
        IEnumerable<string> names = Hosted.Select(hosted => CandidateAddress.NameOf(hosted.Election.Options.CandidateId));
        ReplicaReport report = new(
            Id,
            [.. names.Distinct().DefaultIfEmpty(Environment.MachineName)],
            _services.GetService<IHostEnvironment>()?.ApplicationName ?? "",
            VersionOf(Assembly.GetEntryAssembly()),
            VersionOf(typeof(LeaderElection).Assembly),
            _started,
            problems.Length,
            [.. problems.Select(problem => problem with { Message = MessageOf(problem) })],
            [.. Leaderships],
            [.. Hosted.SelectMany(hosted => hosted.Election.Journal.RefusedWrites?.All() ?? []).OrderByDescending(row => row.Last)],
            WantsMessages)
        {
            Candidacies = [.. Hosted.Where(IsCandidate).Select(own => new ReportedCandidacy(own.Name, own.Election.Options.CandidateId))],
            IsTakenOut = Control?.IsTakenOut,
            HasWork = Hosted.Any(each => each.Registration is { IsIdle: false, ObservesOnly: false, Workload: not { Leads: false } }),
        };
        return report.WithAtMost(ReplicaReport.MaxItems);

        string? MessageOf(ReportedProblem problem)
        {
            string message = string.Concat(problem.Message!.EnumerateRunes().Take(MaxMessageLength));
            return quotesExceptions ? message : WithoutQuotes(problem.Kind, message);
        }
    }

    private static bool IsCandidate(HostedElection hosted) => KindOf(hosted.Registration) == ReportedWork.Election
        && hosted.Election.Health is { IsCampaigning: true } or { WaitsForOtherKind: true } or { Leadership: not null };

    /// <summary>These kinds are known to quote an exception only after a colon. In a set, they begin with 'JOB':.</summary>
    private static string? WithoutQuotes(string kind, string message)
    {
        if (kind is not (ElectionProblem.WorkFailing or ElectionProblem.NoLeader or JobSetMonitor.SourceFailing)) return null;
        int kept = message.StartsWith('\'') ? 2 : 1;
        return string.Join(": ", message.Split(": ").Take(kept));
    }

    private static string VersionOf(Assembly? assembly) =>
        assembly?.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "";
}
