using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Application;

namespace Tenure.EntityFrameworkCore;

/// <summary>The database of an application that has named a context.</summary>
internal sealed class ContextDatabase<TContext>(string application) : ApplicationDatabase(application)
    where TContext : DbContext
{
    private readonly string _application = application;

    public override DbDataSource SourceIn(IServiceProvider host) =>
        ApplicationClients.Find(host, _application, clients => clients.DatabaseOf(typeof(TContext)));

    public override IFence CreateFence(IServiceProvider host, SqlFence fence, SqlFenceOptions options) =>
        EntityFrameworkLeaderElectionBuilderExtensions.CreateFence<TContext>(host, fence, options);
}
