using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Postgres.Tests;

/// <summary>A member of a group of names. Its signature has no type of Tenure, because each version has its own.</summary>
internal static class NamesMember
{
    public static IHost Build(
        string member, string database, IEnumerable<string> names, Func<string, long, CancellationToken, Task> work)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Eventually.ProcessDeadline);
        LeaderElectionBuilder election = builder.Services.AddLeaderElection("billing", options =>
        {
            options.CandidateId = member;
            options.LeaseDuration = TimeSpan.FromSeconds(30);
            options.DrainTimeout = Eventually.ProcessDeadline;
        });
        election.UsePostgres(database).RunForEachName(
            (_, _) => Task.FromResult(names),
            (_, partition, leadership, lost) => work(partition.Name, leadership.Token.Number, lost),
            group =>
            {
                group.SettleTime = TimeSpan.Zero;
                group.NamesInterval = TimeSpan.FromMilliseconds(200);
            });
        return builder.Build();
    }
}
