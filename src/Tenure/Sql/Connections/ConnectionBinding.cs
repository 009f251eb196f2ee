using System.Data.Common;

namespace Tenure;

/// <summary>Gives a work a <see cref="WorkConnection"/> for each connection that it requests by a general type.</summary>
/// <param name="contexts">The binding of an ORM, if the election has one.</param>
internal sealed class ConnectionBinding(IServiceBinding? contexts) : IServiceBinding
{
    public bool Covers(Type type) => WorkServices.IsConnection(type) || contexts?.Covers(type) == true;

    public object Bind(ServiceNode node, object service, WorkScope scope) =>
        (WorkServices.IsConnection(node.Type) && node.Key is null, service) switch
        {
            (true, WorkConnection or WorkDataSource) => service,
            (true, DbConnection connection) => Wrap(connection, scope, node.IsSingleton),
            (true, DbDataSource source) => new WorkDataSource(source, scope),
            _ => contexts?.Bind(node, service, scope) ?? service,
        };

    /// <summary>The scope's end closes what is left open in the wrapper, before the container disposes of the connection.</summary>
    private static WorkConnection Wrap(DbConnection connection, WorkScope scope, bool isShared)
    {
        // A scoped service that is first needed while the run is suppressed may serve it afterwards.
        WorkConnection wrapper = WorkConnection.Over(connection, RunFlow.IsSuppressed ? default : scope.Origin);
        if (!isShared) scope.Track(wrapper);
        return wrapper;
    }

    private sealed class WorkDataSource(DbDataSource driver, WorkScope scope) : DbDataSource
    {
        public override string ConnectionString => driver.ConnectionString;

        protected override DbConnection CreateDbConnection() =>
            RunFlow.IsSuppressed ? driver.CreateConnection() : WorkConnection.Over(driver.CreateConnection(), scope.Origin);

        protected override DbCommand CreateDbCommand(string? commandText = null) => RunFlow.IsSuppressed
            ? driver.CreateCommand(commandText)
            : new WorkCommand((WorkConnection)CreateDbConnection(), ownsConnection: true) { CommandText = commandText };
    }
}
