using System.Data;
using System.Data.Common;

namespace Tenure;

/// <summary>Gives a work a <see cref="WorkConnection"/> for each connection that it requests by a general type.</summary>
/// <param name="contexts">The binding of an ORM, if the election has one.</param>
internal sealed class ConnectionBinding(IServiceBinding? contexts) : IServiceBinding
{
    public string Name => contexts?.Name ?? nameof(DbConnection);

    public bool Covers(Type type) => IsConnection(type) || contexts?.Covers(type) == true;

    public bool Fences(Type type) => IsConnection(type) || contexts?.Fences(type) == true;

    public bool CanBind(Type type) => IsConnection(type) || contexts?.CanBind(type) == true;

    public object Bind(ServiceNode node, object service, WorkScope scope) => (IsConnection(node.Type) && node.Key is null, service) switch
    {
        (true, WorkConnection or WorkDataSource) => service,
        (true, DbConnection connection) => Wrap(connection, scope, node.IsSingleton),
        (true, DbDataSource source) => new WorkDataSource(source, scope),
        _ => contexts?.Bind(node, service, scope) ?? service,
    };

    private static bool IsConnection(Type type) =>
        type == typeof(DbConnection) || type == typeof(IDbConnection) || type == typeof(DbDataSource);

    /// <summary>The scope's end closes what is left open in the wrapper, before the container disposes of the connection.</summary>
    private static WorkConnection Wrap(DbConnection connection, WorkScope scope, bool isShared)
    {
        WorkConnection wrapper = new(connection, scope);
        if (!isShared) scope.Track(wrapper);
        return wrapper;
    }

    private sealed class WorkDataSource(DbDataSource driver, WorkScope scope) : DbDataSource
    {
        public override string ConnectionString => driver.ConnectionString;

        protected override DbConnection CreateDbConnection() => new WorkConnection(driver.CreateConnection(), scope);

        protected override DbCommand CreateDbCommand(string? commandText = null) =>
            new WorkCommand((WorkConnection)CreateDbConnection(), ownsConnection: true) { CommandText = commandText };
    }
}
