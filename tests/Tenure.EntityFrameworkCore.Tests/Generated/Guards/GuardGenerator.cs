namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Derives a guarded table from a seed, and writes by its writers and by others with similar names.</summary>
internal sealed class GuardGenerator : SeededChoices
{
    private const int WritesPerTable = 16;

    /// <summary>They mean something in a token, in SQL or in a pattern, or a collation takes them for others.</summary>
    private static readonly string[] Pieces =
        ["a", "B", "7", "-", ".", "_", "~", " ", "%", "%41", "#", "@", "'", "\\", "é", "$$", "*", ","];

    private readonly string[] _elections;
    private readonly string _group;
    private readonly string[] _tenants;

    private GuardGenerator(int seed)
        : base(seed)
    {
        _elections = [NextName($"e{seed}a"), NextName($"e{seed}b")];
        _group = NextName($"g{seed}");
        string tenant = NextName("t");
        _tenants = [tenant, Similar(tenant), NextName("u/")];
    }

    public static Guard Generate(int seed) => new GuardGenerator(seed).NextTable();

    private Guard NextTable()
    {
        bool hasGroup = !OneIn(3);
        return new(
            Elections: _elections[..Random.Next(hasGroup ? 0 : 1, 3)],
            Group: hasGroup ? _group : null,
            HasPartitionColumn: hasGroup && !OneIn(4),
            AllowsInserts: OneIn(3),
            [.. Enumerable.Range(1, WritesPerTable).Select(NextWrite)]);
    }

    private GuardedWrite NextWrite(int row)
    {
        Change change = Pick(Enum.GetValues<Change>());
        string tenant = Pick(_tenants), other = Pick([.. _tenants.Except([tenant])]);
        string partition = OneIn(2) ? tenant : other;
        Holder? holder = Random.Next(8) switch
        {
            0 => null,
            1 => new(Similar(Pick(_elections))),
            2 => new(Similar(_group), partition),
            3 => new(Pick(_elections)),
            _ => new(_group, partition),
        };
        Proof proof = Pick([.. Enum.GetValues<Proof>().Where(each => each != Proof.Condition || change != Change.Insert)]);
        return new(row, change, tenant, other, holder, IsFormer: holder is not null && OneIn(8), proof);
    }

    private string NextName(string start) =>
        start + string.Concat(Enumerable.Range(0, Random.Next(1, 4)).Select(_ => Pick(Pieces))) + "z";

    private string Similar(string name) => Pick(name + Pick(Pieces), name[..^1], $"{name[..^1]}Z", $"x{name}");
}
