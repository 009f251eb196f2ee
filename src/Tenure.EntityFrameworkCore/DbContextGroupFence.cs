using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>The fence of a group in a context's database.</summary>
internal sealed class DbContextGroupFence<TContext>(IServiceProvider services, SqlFence fence)
    : DbContextFence<TContext>(services, fence), IReportingGroupFence
    where TContext : DbContext;
