using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// In an atomic run, gives each query that EF Core would buffer a <see cref="StreamingReader"/>. No interceptor learns how a query
/// reads its columns.
/// </summary>
internal sealed class StreamingCommand(RelationalCommandBuilderDependencies dependencies) : RelationalCommand(dependencies, "", "", [])
{
    /// <summary>A provider that has commands of its own keeps them, and buffers.</summary>
    public static void AddTo(IServiceCollection services) =>
        EntityFrameworkInternals.Replace<RelationalCommandBuilderFactory, Factory>(services);

    public override RelationalDataReader ExecuteReader(RelationalCommandParameterObject call) => FindRun(call) is { } atomic
        ? Stream(base.ExecuteReader(Unbuffered(call)), call, atomic)
        : base.ExecuteReader(call);

    public override Task<RelationalDataReader> ExecuteReaderAsync(
        RelationalCommandParameterObject call, CancellationToken cancellationToken = default)
    {
        return FindRun(call) is { } atomic ? StreamAsync() : base.ExecuteReaderAsync(call, cancellationToken);

        async Task<RelationalDataReader> StreamAsync()
        {
            CallerContext.Leave();
            return Stream(await base.ExecuteReaderAsync(Unbuffered(call), cancellationToken), call, atomic);
        }
    }

    /// <summary>The query may be the first use of its context.</summary>
    private static AtomicTransaction? FindRun(RelationalCommandParameterObject call) =>
        call is { ReaderColumns: not null, Context: { } context } && ExecutionStrategy.Current is AtomicRun
            ? Participant.Join(ContextFences.Of(context), context)?.Connection.Atomic
            : null;

    private static RelationalCommandParameterObject Unbuffered(RelationalCommandParameterObject call) => new(
        call.Connection, call.ParameterValues, readerColumns: null, call.Context, call.Logger, call.DetailedErrorsEnabled,
        call.CommandSource);

    private static RelationalDataReader Stream(RelationalDataReader result, RelationalCommandParameterObject call, AtomicTransaction atomic)
    {
        StreamingReader rows = new(result.DbDataReader, call.ReaderColumns!);
        atomic.BeforeNextCommand.Enqueue(rows.BufferRestAsync);
        result.Initialize(call.Connection, result.DbCommand, rows, result.CommandId, call.Logger);
        return result;
    }

    private sealed class Factory(RelationalCommandBuilderDependencies dependencies) : RelationalCommandBuilderFactory(dependencies)
    {
        public override IRelationalCommandBuilder Create() => new Builder(Dependencies);
    }

    /// <summary>A query runs in an empty command, into which EF Core copies its text.</summary>
    private sealed class Builder(RelationalCommandBuilderDependencies dependencies) : RelationalCommandBuilder(dependencies)
    {
        public override IRelationalCommand Build() => CommandTextLength == 0 ? new StreamingCommand(Dependencies) : base.Build();
    }
}
