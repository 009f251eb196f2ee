using System.Data.Common;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// The fence in a context's default database, which the host checks and raises. Each call uses a context of its own. A context
/// that needs a tenant has no such database, and its fences are raised only by <see cref="ConnectionFence"/>.
/// </summary>
internal class DbContextFence<TContext>(IServiceProvider services, SqlFence sqlFence) : DatabaseFence(sqlFence)
    where TContext : DbContext
{
    private bool _hasLoggedDeferral;

    public override DbDataSource Source => new ContextDataSource(services, typeof(TContext));

    /// <exception cref="InvalidOperationException">The context's writes would not be fenced.</exception>
    public static IFence Create(IServiceProvider services, SqlFence fence, SqlFenceOptions? options)
    {
        AsyncServiceScope scope = services.CreateAsyncScope();
        try
        {
            TContext? context = TryResolve(scope, out Exception? failure);
            if (context is not null && Providers.IsInMemory(context.Database)) return fence.WithoutDatabase();
            if (FindError(context, isRegistered: context is not null || failure is not null, options?.Dialect) is { } error)
                throw new InvalidOperationException($"The election '{fence.Scope}' cannot fence {typeof(TContext).DisplayName()}: {error}");
            if (context is not null) DatabaseGuards.CheckModel(context, fence, services);
            GuardMonitor monitor = GuardMonitor.Attach(services, fence);
            if (options?.PerTenant != true && context is not null)
                foreach (Type type in GuardedContexts(scope.ServiceProvider, fence)) monitor.WatchDefault(type);
        }
        finally
        {
            // The context may depend on a service that has only DisposeAsync.
            Synchronously.Run(() => scope.DisposeAsync().AsTask());
        }

        if (options?.PerTenant == true) return fence.WithoutDatabase();
        return fence.IsGroup ? new DbContextGroupFence<TContext>(services, fence) : new DbContextFence<TContext>(services, fence);
    }

    public override Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) => UseConnectionAsync(
        connection => Fence.GetStatusAsync(connection, cancellationToken),
        new FenceStatus(Fence.Scope, null),
        cancellationToken,
        checksGuards: true);

    public override Task<T?> UseAsync<T>(Func<SqlFence, DbConnection, Task<T>> action, CancellationToken cancellationToken)
        where T : default =>
        UseConnectionAsync<T?>(async connection => await action(Fence, connection), withoutDatabase: default, cancellationToken);

    private async Task<T> UseConnectionAsync<T>(
        Func<DbConnection, Task<T>> action, T withoutDatabase, CancellationToken cancellationToken, bool checksGuards = false)
    {
        CallerContext.Leave();
        using IDisposable outside = RunFlow.Leave();
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        TContext? context = TryResolve(scope, out Exception? failure);
        // With ServerVersion.AutoDetect, an outage shows here. It must not pass for a missing tenant, which needs no raise.
        if (failure is DbException { IsTransient: true }) ExceptionDispatchInfo.Throw(failure);
        if (context is null) return Defer(failure!.Message, withoutDatabase);
        bool isOpen = false;
        Spare.CountOpening(1);
        try
        {
            return await context.Database.UseConnectionAsync(
                async connection =>
                {
                    isOpen = true;
                    Spare.CountOpening(-1);
                    // SQLite opens a temporary database then.
                    if (connection.ConnectionString is null or "") return Defer("it has no connection string", withoutDatabase);
                    await Spare.OnOpenedAsync(connection, cancellationToken);
                    if (checksGuards) await CheckGuardsAsync(scope.ServiceProvider, cancellationToken);
                    return await action(connection);
                },
                cancellationToken);
        }
        catch (Exception exception) when (!isOpen && MayLackTenant(context, exception))
        {
            return Defer(exception.Message, withoutDatabase);
        }
        catch (FenceException exception) when (
            exception is { Problem: FenceProblem.NotProvisioned } and not UnfitFenceException && !Fence.AddsRows)
        {
            throw MissingFence.Of(context, Fence, exception);
        }
        finally
        {
            if (!isOpen) Spare.CountOpening(-1);
        }
    }

    /// <summary>Returns the fence's contexts that have guards.</summary>
    private static IEnumerable<Type> GuardedContexts(IServiceProvider scope, SqlFence fence)
    {
        FencedContexts all = scope.GetRequiredService<FencedContexts>();
        return all.Of(fence.Scope).Where(type => all.FenceOf(fence.Scope, type) == fence && HasGuards(type));

        bool HasGuards(Type type)
        {
            try
            {
                return DatabaseGuards.Find((DbContext)scope.GetRequiredService(type)) is not null;
            }
            catch (Exception exception) when (!IsInvalidDeclaration(exception))
            {
                // It needs a tenant.
                return false;
            }
        }
    }

    private async Task CheckGuardsAsync(IServiceProvider scope, CancellationToken cancellationToken)
    {
        foreach (Type type in GuardedContexts(scope, Fence))
        {
            DbContext context = (DbContext)scope.GetRequiredService(type);
            using OpenCancellation opening = new(cancellationToken);
            await context.Database.OpenConnectionAsync(opening.Token);
            try
            {
                await DatabaseGuards.CheckAsync(context, context.Database.GetDbConnection(), Fence, cancellationToken);
            }
            finally
            {
                await context.Database.CloseConnectionAsync();
            }
        }
    }

    /// <summary>
    /// Returns the configured context, or null with the failure. Without a tenant, the application's code may throw anything, as late as
    /// in <c>OnConfiguring</c>.
    /// </summary>
    private static TContext? TryResolve(AsyncServiceScope scope, out Exception? failure)
    {
        failure = null;
        try
        {
            TContext? context = scope.ServiceProvider.GetService<TContext>();
            context?.GetService<IDatabaseProvider>();
            return context;
        }
        catch (Exception exception) when (!IsInvalidDeclaration(exception))
        {
            failure = exception;
            return null;
        }
    }

    /// <summary>
    /// Whether the exception is about a wrong declaration of a guard. Creating a context may build its model, and no tenant would make
    /// such a model valid.
    /// </summary>
    private static bool IsInvalidDeclaration(Exception exception) =>
        exception is NotSupportedException && exception.Source == typeof(DatabaseGuards).Assembly.GetName().Name;

    /// <summary>Whether the connection did not open for another reason than a server that fails, or a malformed string.</summary>
    private static bool MayLackTenant(TContext context, Exception exception) => exception switch
    {
        DbException => string.IsNullOrEmpty(context.Database.GetDbConnection().ConnectionString),
        ArgumentNullException => true,
        _ => exception is not (ArgumentException or OperationCanceledException or TimeoutException or IOException or SocketException),
    };

    private static string? FindError(TContext? context, bool isRegistered, SqlDialect? dialect)
    {
        string name = typeof(TContext).DisplayName();
        if (!isRegistered) return $"it is not registered. Call services.AddDbContext<{name}>(...).";
        bool usesOptions = context is null ? TakesOptions() : ContextFences.Of(context) is not null;
        if (!usesOptions)
        {
            return "it does not use the options of AddDbContext. " + (TakesOptions()
                ? $"Register it with services.AddDbContext<{name}>() in place of AddScoped or any other registration, and pass its "
                    + "options on to its base class."
                : $"Give it a constructor that passes DbContextOptions<{name}> to its base class.");
        }

        if (HookSelfTest.FindError(context) is { } broken) return broken;
        if (context is null) return null;
        string? provider = context.Database.ProviderName;
        bool hasDialect = dialect is not null || Providers.DefaultDialect(provider) is not null;
        return context.Database.IsRelational() && hasDialect ? null : Providers.Unsupported(provider);
    }

    private static bool TakesOptions() => typeof(TContext).GetConstructors().SelectMany(constructor => constructor.GetParameters())
        .Any(parameter => parameter.ParameterType.IsAssignableTo(typeof(DbContextOptions)));

    private T Defer<T>(string reason, T result)
    {
        if (Interlocked.Exchange(ref _hasLoggedDeferral, true)) return result;
        services.GetRequiredService<ILoggerFactory>().CreateLogger(WorkServiceLogMessages.Category)
            .FenceCheckDeferred(Fence.Scope, typeof(TContext).DisplayName(), reason);
        return result;
    }
}
