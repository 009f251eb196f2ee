using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Keeps an atomic run from deleting its own database. On SQLite, that is no command, and the run would commit to the deleted file.
/// </summary>
internal sealed class AtomicDatabaseCreator(IDatabaseCreator own, DbContext context) : IDatabaseCreator
{
    public bool EnsureDeleted() => Deletable().EnsureDeleted();

    public Task<bool> EnsureDeletedAsync(CancellationToken cancellationToken = default) =>
        Deletable().EnsureDeletedAsync(cancellationToken);

    public bool EnsureCreated() => own.EnsureCreated();

    public Task<bool> EnsureCreatedAsync(CancellationToken cancellationToken = default) => own.EnsureCreatedAsync(cancellationToken);

    public bool CanConnect() => own.CanConnect();

    public Task<bool> CanConnectAsync(CancellationToken cancellationToken = default) => own.CanConnectAsync(cancellationToken);

    private IDatabaseCreator Deletable() => Participant.Join(ContextFences.Of(context), context)?.Connection.Atomic is { } atomic
        ? throw atomic.Refuse(
            "call EnsureDeleted, which would delete its own transaction and Tenure's tables",
            fix: "delete the rows with ExecuteDelete, or the database before the host starts.")
        : own;
}
