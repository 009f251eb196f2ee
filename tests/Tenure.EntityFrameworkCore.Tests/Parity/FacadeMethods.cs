using System.Collections;
using System.Data.Common;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>A row for each overload of each public method of <see cref="DatabaseFacade"/>, also those of a later EF Core.</summary>
internal static class FacadeMethods
{
    public static IEnumerable<Operation> All =>
        from type in new[]
        {
            typeof(DatabaseFacade), typeof(RelationalDatabaseFacadeExtensions),
            typeof(System.Transactions.TransactionsDatabaseFacadeExtensions),
        }
        from method in type.GetMethods()
        where method.GetBaseDefinition().DeclaringType == type
        from isInTransaction in new[] { false, true }
        let changesSchema = method.Name.StartsWith("Migrate", StringComparison.Ordinal) || DeletesDatabase(method)
        where !(changesSchema && isInTransaction)
        select new Operation($"{method}{(isInTransaction ? " in a transaction" : "")}", shop => RunAsync(shop, method, isInTransaction))
        {
            Refusal = changesSchema ? "Migrate with RunAtStartup" : null,
            IsRefusedBy = shop => !(DeletesDatabase(method) && shop.Database.IsSqlite()),
        };

    private static bool DeletesDatabase(MethodInfo method) => method.Name.StartsWith("EnsureDeleted", StringComparison.Ordinal);

    /// <summary>The writes around the call show what it has done to the transaction and the connection.</summary>
    private static async Task<object?> RunAsync(Shop shop, MethodInfo method, bool isInTransaction)
    {
        if (DeletesDatabase(method) && shop.Database.IsSqlite())
        {
            string other = $"{shop.Database.GetDbConnection().DataSource}.other";
            await File.WriteAllTextAsync(other, "");
            shop.Database.SetConnectionString($"Data Source={other}");
            return (await CallAsync(shop, method), File.Exists(other));
        }

        if (isInTransaction)
        {
            await shop.Database.BeginTransactionAsync();
            await shop.Orders.ExecuteDeleteAsync();
        }

        object? result = await CallAsync(shop, method);
        await shop.AddOrderAsync("after");
        if (shop.Database.CurrentTransaction is { } open) await open.CommitAsync();
        return result;
    }

    private static async Task<object?> CallAsync(Shop shop, MethodInfo method)
    {
        if (method.IsGenericMethod) method = method.MakeGenericMethod(typeof(string));
        object?[] arguments = [.. method.GetParameters().Select(parameter => ArgumentOf(shop, parameter))];
        object? result = method.Invoke(shop.Database, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
        if (result is Task task)
        {
            await task;
            result = method.ReturnType.GetProperty("Result")?.GetValue(task);
        }

        return result is IEnumerable items and not string ? string.Join(',', items.Cast<object>()) : result;
    }

    private static object? ArgumentOf(Shop shop, ParameterInfo parameter)
    {
        bool isQuery = parameter.Member.Name.StartsWith("SqlQuery", StringComparison.Ordinal);
        string sql = isQuery ? "SELECT text FROM orders" : "INSERT INTO orders (text) VALUES ('raw')";
        Type type = parameter.ParameterType;
        return parameter.Name switch
        {
            "databaseFacade" => shop.Database,
            "sql" => type == typeof(string) ? sql : FormattableStringFactory.Create(sql),
            "parameters" => Array.Empty<object>(),
            "isolationLevel" => System.Data.IsolationLevel.Serializable,
            "connection" => shop.Database.GetDbConnection(),
            "connectionString" => shop.Database.GetConnectionString(),
            "transaction" when type == typeof(DbTransaction) => shop.Database.CurrentTransaction?.GetDbTransaction() ?? Begin(),
            _ => type.IsValueType ? Activator.CreateInstance(type) : null,
        };

        DbTransaction Begin()
        {
            shop.Database.OpenConnection();
            return shop.Database.GetDbConnection().BeginTransaction();
        }
    }
}
