using Tenure.Node;
using Tenure.Node.Disk;
using Tenure.Node.Recovery;
using Tenure.Raft.Rosters;

namespace Tenure.Embedded;

/// <summary>A member's directory while no node runs. It stays locked until it is disposed of.</summary>
internal sealed class MemberDirectory : IDisposable
{
    /// <summary>The folder with the last log that was put aside. Nothing reads it.</summary>
    public const string Former = "former";

    /// <summary>While this folder exists, the files are on their way into it.</summary>
    private const string Moving = "former.new";

    /// <summary>An empty file. It says that all members have had credentials, so nobody without them is a member.</summary>
    private const string Authenticated = "authenticated";

    /// <summary>The lost members may have had later terms, which are fencing tokens.</summary>
    private const uint SkippedTerms = 10_000;

    private readonly string _path;
    private readonly DirectoryDisk _disk;

    /// <exception cref="NodeStartException">The directory cannot be used, or another process uses it.</exception>
    public MemberDirectory(string path) => (_path, _disk) = (path, DirectoryDisk.Open(path));

    public bool IsAuthenticated => File.Exists(Path.Combine(_path, Authenticated));

    public static bool HasLog(string path) => Directory.Exists(path) && Directory.EnumerateFiles(path, "*.wal").Any();

    public static void SetAuthenticated(string path, bool isAuthenticated)
    {
        if (isAuthenticated) PrivateFiles.Replace(Path.Combine(path, Authenticated)).Dispose();
        else File.Delete(Path.Combine(path, Authenticated));
        Durable.Flush(path);
    }

    /// <summary>Finishes what a crash has interrupted. Returns null if the directory has no log.</summary>
    /// <exception cref="NodeStartException">The directory is damaged.</exception>
    public StoppedMember? Read()
    {
        if (Directory.Exists(Path.Combine(_path, Moving))) PutAside();
        NewCluster.Finish(_disk);
        StoppedMember? stored = StoppedMember.Read(_disk);
        if (stored is not { Id: null }) return stored;
        if (stored is not { IsEmpty: true, Damage: null }) throw DamagedDirectory.Error(stored.Damage ?? "the log is missing");
        PutAside();
        return null;
    }

    /// <summary>Returns the id of the new cluster.</summary>
    public ulong Found(Introduction own, Found cluster) => NewCluster.Found(
        _disk, own.ClusterName, own.Id, [.. cluster.Members.Select(member => new Member(member.Id, member.Name, [member.Address], []))]);

    /// <summary>Makes this member the only one of a cluster that replaces its present one, and returns that cluster's id.</summary>
    public ulong Recover(Introduction own, StoppedMember stored) => NewCluster.Force(
        _disk, stored, new Member(own.Id, own.Name, [own.Address], []), own.ClusterName, MemberSetup.NewId(), SkippedTerms);

    /// <summary>Empties the directory. The files are moved and not deleted, in case an operator has recovered the wrong member.</summary>
    public void PutAside()
    {
        string moving = Path.Combine(_path, Moving), former = Path.Combine(_path, Former);
        PrivateFiles.CreateDirectory(moving);
        _disk.SyncDirectory();
        foreach (string name in _disk.Files().Where(NewCluster.IsData)) _disk.Rename(name, Path.Combine(Moving, name));
        _disk.SyncDirectory();
        if (Directory.Exists(former)) Directory.Delete(former, recursive: true);
        Directory.Move(moving, former);
        _disk.SyncDirectory();
    }

    public void Dispose() => _disk.Dispose();
}
