using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>An application's interceptor that throws its own exception for a failed write. EF Core then skips later interceptors.</summary>
internal sealed class TranslatedErrors : DbCommandInterceptor, ISaveChangesInterceptor
{
    /// <summary>Registers the context before its fence, as most applications do.</summary>
    public static Task<Leader> StartLeaderAsync(Database database) => Leader.StartAsync(database, election =>
    {
        election.Services.AddDbContext<Shop>(options => database.Configure(options.AddInterceptors(new TranslatedErrors())));
        election.FenceDbContext<Shop>();
    });

    public override Task CommandFailedAsync(
        DbCommand command, CommandErrorEventData eventData, CancellationToken cancellationToken = default) =>
        throw new DataException("The command has failed.", eventData.Exception);

    public Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default) =>
        throw new DataException("The changes were not saved.", eventData.Exception);
}
