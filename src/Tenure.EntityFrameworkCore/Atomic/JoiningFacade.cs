using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Storage.Internal;
using Microsoft.Extensions.DependencyInjection;

// If EF Core stops using this class, such a write fails the run at the driver.
#pragma warning disable EF1001

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Lets a context join an atomic run in <c>GetDbConnection</c>. EF Core has no event there if the connection exists already, as that
/// of a pooled context does. Nor has it one for <c>EnsureDeleted</c>.
/// </summary>
internal sealed record JoiningFacade : RelationalDatabaseFacadeDependencies, IRelationalDatabaseFacadeDependencies
{
    private readonly DbContext _context;

    public JoiningFacade(RelationalDatabaseFacadeDependencies usual, ICurrentDbContext current)
        : base(usual) => _context = current.Context;

    IRelationalConnection IRelationalDatabaseFacadeDependencies.RelationalConnection
    {
        get
        {
            bool mayJoin = IsInAtomicRun && EntityFrameworkInternals.FindConnection(RelationalConnection) is not null;
            if (mayJoin && Participant.Of(_context) is null) Participant.Join(ContextFences.Of(_context), _context);
            return RelationalConnection;
        }
    }

    IDatabaseCreator IDatabaseFacadeDependencies.DatabaseCreator =>
        IsInAtomicRun ? new AtomicDatabaseCreator(DatabaseCreator, _context) : DatabaseCreator;

    private bool IsInAtomicRun =>
        AtomicTransaction.Of((ContextState.Find(_context)?.Origin ?? default).FindUnsuppressed()?.Effect) is { IsOpen: true };

    public static void AddTo(IServiceCollection services)
    {
        EntityFrameworkInternals.Replace<RelationalDatabaseFacadeDependencies, JoiningFacade>(services);
        services.AddScoped<RelationalDatabaseFacadeDependencies>();
    }
}
