using System.Data.Common;
using Npgsql;

namespace Tenure.Peers.Jobs;

internal static class DbCommandExtensions
{
    /// <summary>Sets the text and the parameters <c>$1</c>, <c>$2</c> and so on.</summary>
    public static DbCommand With(this DbCommand command, string text, params object[] values)
    {
        bool needsNames = command.CreateParameter() is not NpgsqlParameter;
        command.CommandText = needsNames ? text.Replace('$', '@') : text;
        foreach (object value in values)
        {
            DbParameter parameter = command.CreateParameter();
            if (needsNames) parameter.ParameterName = $"@{command.Parameters.Count + 1}";
            parameter.Value = value;
            command.Parameters.Add(parameter);
        }

        return command;
    }
}
