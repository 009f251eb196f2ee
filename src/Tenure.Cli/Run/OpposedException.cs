namespace Tenure.Cli.Run;

/// <summary>Another candidate leads or a group runs, so <c>tenure run --no-wait</c> skips the command.</summary>
internal sealed class OpposedException(string reason) : Exception($"the command is skipped: {reason}");
