namespace Tenure;

/// <summary>The server responds, but does not permit or support the statement that reads its time. A retry cannot help.</summary>
internal sealed class TimeRefusedException(string statement)
    : LeaderElectionException($"The server refuses the statement `{statement}`.", isTransient: false)
{
    public string Statement => statement;
}
