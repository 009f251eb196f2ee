using System.Data.Common;

namespace Tenure.Peers.Jobs;

internal static class DbCommandExtensions
{
    /// <summary>Sets the text and the positional parameters.</summary>
    public static DbCommand With(this DbCommand command, string text, params object[] values)
    {
        command.CommandText = text;
        foreach (object value in values)
        {
            DbParameter parameter = command.CreateParameter();
            parameter.Value = value;
            command.Parameters.Add(parameter);
        }

        return command;
    }
}
