using System.Data.Common;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Diagnostics.Internal;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

// The loggers are internal to EF Core. If another library replaces them, requests become slower, and atomic runs refuse more.
#pragma warning disable EF1001

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Hides Tenure's interceptors from the commands and connections of requests, so that EF Core builds no events for them. A logger
/// remembers for a second that nobody listens, so each <c>ShouldLog</c> asks again: a run may use the same context.
/// </summary>
internal sealed class RequestEvents(ICurrentDbContext current, IDbContextOptions options, IEnumerable<IInterceptor> injected)
{
    /// <summary>It is set during an event that the interceptors need in requests too.</summary>
    private bool _isAlwaysNeeded;

    private bool AreNeeded => _isAlwaysNeeded || Leadership.Current is not null || ContextState.Find(current.Context) is not null;

    public static void AddTo(IServiceCollection services)
    {
        services.AddScoped<RequestEvents>();
        EntityFrameworkInternals.Replace<RelationalCommandDiagnosticsLogger, CommandLogger>(services);
        EntityFrameworkInternals.Replace<RelationalConnectionDiagnosticsLogger, ConnectionLogger>(services);
    }

    /// <summary>Whether somebody else than Tenure has an interceptor of this kind.</summary>
    public static bool HasForeign<T>(IEnumerable<IInterceptor>? interceptors) =>
        interceptors?.Any(each => each is T && each.GetType().Assembly != typeof(RequestEvents).Assembly) == true;

    private bool AreShared<T>(IInterceptors all) => all.GetType() != typeof(Interceptors)
        || HasForeign<T>(injected) || HasForeign<T>(options.FindExtension<CoreOptionsExtension>()?.Interceptors);

    private T Always<T>(Func<T> raise)
    {
        _isAlwaysNeeded = true;
        T result = raise();
        _isAlwaysNeeded = false;
        return result;
    }

    private sealed class CommandLogger(
        ILoggerFactory factory, ILoggingOptions logging, DiagnosticSource source, LoggingDefinitions definitions, IDbContextLogger logger,
        IDbContextOptions options, IInterceptors all, RequestEvents events)
        : RelationalCommandDiagnosticsLogger(factory, logging, source, definitions, logger, options, all)
    {
        private readonly bool _areShared = events.AreShared<IDbCommandInterceptor>(all);

        public override IInterceptors? Interceptors => _areShared || events.AreNeeded ? base.Interceptors : null;

        public override bool ShouldLogCommandCreate(DateTimeOffset now) => base.ShouldLogCommandCreate(now) || events.AreNeeded;

        /// <summary>The command may be a scalar one, which <see cref="EmptyDatabaseInterceptor"/> needs outside runs too.</summary>
        public override bool ShouldLogCommandExecute(DateTimeOffset now) => true;

        public override bool ShouldLogDataReaderClose(DateTimeOffset now) => base.ShouldLogDataReaderClose(now) || events.AreNeeded;

        public override bool ShouldLogDataReaderDispose(DateTimeOffset now) => base.ShouldLogDataReaderDispose(now) || events.AreNeeded;

        public override InterceptionResult<object> CommandScalarExecuting(
            IRelationalConnection connection, DbCommand command, string logCommandText, DbContext? context, Guid commandId,
            Guid connectionId, DateTimeOffset startTime, CommandSource commandSource) => events.Always(() =>
            base.CommandScalarExecuting(connection, command, logCommandText, context, commandId, connectionId, startTime, commandSource));

        public override ValueTask<InterceptionResult<object>> CommandScalarExecutingAsync(
            IRelationalConnection connection, DbCommand command, string logCommandText, DbContext? context, Guid commandId,
            Guid connectionId, DateTimeOffset startTime, CommandSource commandSource, CancellationToken cancellationToken = default) =>
            events.Always(() => base.CommandScalarExecutingAsync(
                connection, command, logCommandText, context, commandId, connectionId, startTime, commandSource, cancellationToken));
    }

    private sealed class ConnectionLogger(
        ILoggerFactory factory, ILoggingOptions logging, DiagnosticSource source, LoggingDefinitions definitions, IDbContextLogger logger,
        IDbContextOptions options, IInterceptors all, RequestEvents events)
        : RelationalConnectionDiagnosticsLogger(factory, logging, source, definitions, logger, options, all)
    {
        private readonly bool _areShared = events.AreShared<IDbConnectionInterceptor>(all);

        public override IInterceptors? Interceptors => _areShared || events.AreNeeded ? base.Interceptors : null;

        /// <summary>A connection that a request creates may serve a run later.</summary>
        public override bool ShouldLogConnectionCreate(DateTimeOffset now) => true;

        public override bool ShouldLogConnectionOpen(DateTimeOffset now) => base.ShouldLogConnectionOpen(now) || events.AreNeeded;

        public override bool ShouldLogConnectionClose(DateTimeOffset now) => base.ShouldLogConnectionClose(now) || events.AreNeeded;

        public override bool ShouldLogConnectionDispose(DateTimeOffset now) => base.ShouldLogConnectionDispose(now) || events.AreNeeded;

        public override DbConnection ConnectionCreated(IRelationalConnection connection, DateTimeOffset startTime, TimeSpan duration) =>
            events.Always(() => base.ConnectionCreated(connection, startTime, duration));

        /// <summary>No interceptor can keep this event from the others: see <see cref="Participant.SkipsSetup"/>.</summary>
        public override void ConnectionOpened(IRelationalConnection connection, DateTimeOffset startTime, TimeSpan duration)
        {
            if (Participant.Of(connection.Context)?.SkipsSetup != true) base.ConnectionOpened(connection, startTime, duration);
        }

        public override Task ConnectionOpenedAsync(
            IRelationalConnection connection, DateTimeOffset startTime, TimeSpan duration, CancellationToken cancellationToken = default) =>
            Participant.Of(connection.Context)?.SkipsSetup == true
                ? Task.CompletedTask
                : base.ConnectionOpenedAsync(connection, startTime, duration, cancellationToken);
    }
}
