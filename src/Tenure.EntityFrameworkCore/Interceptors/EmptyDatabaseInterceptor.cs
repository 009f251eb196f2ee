using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Tenure.Startup;

namespace Tenure.EntityFrameworkCore;

/// <summary>Does what <see cref="EmptyDatabaseQuery"/> does in a step, wherever <c>EnsureCreated</c> is called.</summary>
internal sealed class EmptyDatabaseInterceptor : DbCommandInterceptor
{
    public static readonly EmptyDatabaseInterceptor Instance = new();

    public override InterceptionResult<object> ScalarExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<object> result)
    {
        EmptyDatabaseQuery.Rewrite(command);
        return result;
    }

    public override ValueTask<InterceptionResult<object>> ScalarExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<object> result, CancellationToken cancellationToken = default) =>
        new(ScalarExecuting(command, eventData, result));
}
