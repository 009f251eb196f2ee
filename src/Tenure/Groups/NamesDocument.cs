using Tenure.Protocols.Groups;
using Tenure.Records;

namespace Tenure.Groups;

/// <summary>The second record of a group of names. The members can rebuild it, so a damaged one counts as empty.</summary>
/// <param name="election">A candidate with the group's name.</param>
/// <param name="damaged">Called after each read of a damaged record.</param>
internal sealed class NamesDocument(ILeaderElection election, Action? damaged = null)
    : Document<NamesState>(election.OpenRecord(NamesFormat.Key))
{
    protected override NamesState Missing => NamesState.Empty;

    protected override NamesState Parse(ReadOnlySpan<byte> content)
    {
        if (!NamesFormat.IsThisFormat(content))
            throw new GroupRefusedException(election.Name, $"{Name} has a format that this version does not know, and was not changed");
        NamesState? state = NamesFormat.Read(content);
        if (state is null) damaged?.Invoke();
        return state ?? NamesState.Empty;
    }

    protected override byte[] Serialize(NamesState state) => NamesFormat.Write(state);
}
