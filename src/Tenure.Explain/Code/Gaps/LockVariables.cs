using Tenure.Explain.Code.Tables;
using Tenure.Explain.Code.Text;

namespace Tenure.Explain.Code.Gaps;

/// <summary>Knows which names of a file are locks, and which calls take them.</summary>
internal sealed class LockVariables
{
    /// <summary>Words of a name that say that a lock is known to several processes.</summary>
    private static readonly HashSet<string> Shared =
        Names.Set("distributed redis redlock zk zookeeper etcd consul cluster global lease leases leader leadership election dlock");

    private static readonly HashSet<string> Locks = Names.Set("lock locks locker mutex lease leadership");
    private static readonly HashSet<string> Takings = Names.Set("lock trylock acquire tryacquire obtain campaign");
    private static readonly HashSet<string> Leaders = Names.Set("isleader ismaster hasleadership amleader iamleader isprimary iselected");

    /// <summary>A file with one of these speaks of an election, and not of another kind of leader.</summary>
    private static readonly string[] Elections = ["lection", "zookeeper", "etcd", "onsul", "aft", "lease", "Lease"];

    private readonly SourceFile _file;
    private readonly Variables _variables;
    private readonly LockLibrary[] _libraries;
    private readonly Dictionary<(string Word, Delegate List), LockLibrary?> _found = [];

    public LockVariables(SourceFile file, Variables variables)
    {
        (_file, _variables) = (file, variables);
        _libraries = [.. LockTable.Of(file.Language).Where(library => library.Marks.Any(file.Contains))];
        Numbers = Names.Set(string.Join(' ', _libraries.Select(library => library.Numbers)));
    }

    /// <param name="Library">The library, or null if only names speak for a lock.</param>
    /// <param name="RunsArguments">Whether the lock is held while the arguments run, and no longer.</param>
    internal readonly record struct Taken(LockLibrary? Library, Certainty Certainty, bool RunsArguments = false);

    /// <summary>The members that return a fencing token in the libraries of this file.</summary>
    public HashSet<string> Numbers { get; }

    public LockLibrary? Callback(string word) => Find(word, library => library.Callbacks);

    /// <summary>Whether a variable is the lock of a library whose tokens, if it has any, are random.</summary>
    public bool HasNoToken(string name) => _variables.TypesOf(name, 0)
        .Any(type => (Maker(type) ?? Find(type, library => library.Handles)) is { Token: null });

    /// <summary>The lock that a variable is, by its type; null if it is none.</summary>
    public Taken? Of(string name) =>
        _variables.TypesOf(name, 1).Select(Maker).FirstOrDefault(found => found is not null) is { } owner
            ? new Taken(owner, Certainty.Sure)
            : LockTypes(name).Any(Shared.Contains) ? new Taken(null, Certainty.Likely) : null;

    /// <summary>Whether a name is that of a check of who leads.</summary>
    public Taken? Checks(string word) => Find(word, library => library.Checks) is { } owner ? new Taken(owner, Certainty.Sure)
        : Leaders.Contains(Names.Key(word)) ? new Taken(null, Elections.Any(_file.Contains) ? Certainty.Likely : Certainty.Possible) : null;

    /// <summary>What a call takes; null if it takes no lock of several processes.</summary>
    public Taken? Takes(Call call)
    {
        string method = _file.Word(call.Name);
        if (_variables.IsLocal(call.Receivers.FirstOrDefault(""))) return null;
        LockLibrary? owner = call.Receivers.Select(name => Of(name)?.Library ?? Maker(name)).FirstOrDefault(found => found is not null);
        if (owner is not null && Has(owner.Takers, method)) return new Taken(owner, Certainty.Sure);
        if (Find(method, library => library.Runners) is { } runner && (owner == runner || method != "run"))
            return new Taken(runner, Certainty.Sure, RunsArguments: true);
        if (Find(method, library => library.Handles) is { } giver) return new Taken(giver, Certainty.Sure);
        // `with redis.lock("name"):` takes the lock that it makes. Elsewhere, another call takes it.
        bool isScope = _file.Word(_file.Begin[call.Name]) is "with" or "async" or "using";
        if (_file.Language == Language.Python && Maker(method) is { } maker)
            return isScope && call.Receivers is not ["threading" or "asyncio"] ? new Taken(maker, Certainty.Sure) : null;
        return SetsLock(call, Names.Key(method)) ? new Taken(null, Certainty.Likely) : ByName(call, method, isScope);
    }

    private static bool Has(string list, string word) =>
        list.Split(' ').Any(name => name.Length > 0 && (word == name || word == $"{name}Async"));

    private LockLibrary? Maker(string word) => Find(word, library => library.Locks);

    private LockLibrary? Find(string word, Func<LockLibrary, string> list) =>
        _found.TryGetValue((word, list), out LockLibrary? found) ? found : _found[(word, list)] = Search(word, list);

    private LockLibrary? Search(string word, Func<LockLibrary, string> list) => _libraries.FirstOrDefault(one => Has(list(one), word));

    /// <summary>The words of a variable's type, if that is a lock such as the user's own <c>DistributedLock</c>.</summary>
    private IEnumerable<string> LockTypes(string name) =>
        _variables.TypesOf(name, 0).Select(Names.Split).Where(words => words.Any(Locks.Contains)).SelectMany(words => words);

    private Taken? ByName(Call call, string method, bool isScope)
    {
        string[] parts = [.. Names.Split(method)];
        // `with DistributedLock(name):` takes a lock that it makes.
        isScope &= parts is [.., "lock" or "lease"];
        bool isLong = parts is ["acquire" or "try" or "obtain" or "take", ..] && parts.Any(Locks.Contains) && !parts.Contains("release");
        if (!isScope && !isLong && !Takings.Contains(Names.Key(method))) return null;
        string result = _variables.Assigned(call.Start);
        string[] words = [.. call.Receivers.SelectMany(Names.Split), .. parts, .. call.Receivers.Take(1).SelectMany(LockTypes)];
        if (words.Any(Shared.Contains) || result is "lease" or "leadership" || TokenNames.Of(result) == Safety.Token)
            return new Taken(null, Certainty.Likely);
        // Locks of one process have no names, and return no tokens.
        bool hasToken = TokenNames.Of(result) == Safety.PossibleToken, isLock = words.Any(Locks.Contains);
        bool isNamed = _file[call.Open + 1].Kind == LexemeKind.Text || (isScope && parts.Length > 1 && char.IsUpper(method[0]))
            || Names.Split(_file.Word(call.Open + 1)).LastOrDefault() is "key" or "name" or "id" or "resource";
        return (isLock && (isNamed || hasToken)) || (isNamed && hasToken) ? new Taken(null, Certainty.Possible) : null;
    }

    /// <summary>Whether a key that is set only if it is absent serves as a lock.</summary>
    private bool SetsLock(Call call, string method)
    {
        if (method is not ("setifabsent" or "setnx" or "set" or "add" or "stringset")) return false;
        int[] near = [.. Enumerable.Range(call.Start, Math.Min(call.Close, call.Open + 40) - call.Start)];
        bool isOnce = method is "setifabsent" or "setnx" || (method == "add" && call.Receivers.Any(name => name.EndsWith("cache")))
            || near.Any(at => _file.Word(at) is "nx" or "NotExists");
        return isOnce && near.Any(at => $"{_file.Word(at)}{_file.Text(at)}".Contains("lock", StringComparison.OrdinalIgnoreCase));
    }
}
