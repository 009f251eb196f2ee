using Tenure.Protocols.Groups;

namespace Tenure.Testing.Elections;

/// <summary>A stand-in for the crashes after which a group sets a name aside.</summary>
public static class StoredSuspect
{
    /// <summary>Sets a name aside for five minutes. Call it before the first member starts.</summary>
    public static Task SetAsideAsync(ILeaderElection group, string name)
    {
        long until = DateTimeOffset.UtcNow.AddMinutes(5).ToUnixTimeMilliseconds();
        Suspect suspect = new(NameId.Of(name), Crashes: 4, CrashedOn: 1, Blames: 2, Until: until);
        byte[] content = NamesFormat.Write(NamesState.Empty with { Version = 1, Suspects = [suspect] });
        return group.OpenRecord(NamesFormat.Key).TryWriteAsync(content, expected: null, CancellationToken.None);
    }
}
