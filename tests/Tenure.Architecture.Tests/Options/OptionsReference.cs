using System.Text.Json;

namespace Tenure.Architecture.Tests;

/// <summary>Writes the manual's two lists of all options. Each keeps the introduction that its file has.</summary>
internal static class OptionsReference
{
    private const int Width = 120;

    /// <summary>The sections of appsettings.json.</summary>
    private static readonly (string Name, string Class, string Comment)[] Sections =
    [
        ("Election", "LeaderElectionOptions", "How a candidate takes part. It is the same for all services."),
        ("Schedule", "ScheduleOptions", "One job in the section of ConfigureJobs"),
        ("Etcd", "EtcdOptions", "UseEtcd, in the package Tenure.Etcd: etcd, or a cluster of `tenure serve`."),
        ("Consul", "ConsulOptions", "UseConsul, in the package Tenure.Consul"),
        ("ZooKeeper", "ZooKeeperOptions", "UseZooKeeper, in the package Tenure.ZooKeeper"),
        ("Postgres", "PostgresOptions", "UsePostgres, in the package Tenure.Postgres"),
        ("Redis", "RedisElectionOptions", "UseRedis, in the package Tenure.Redis. By default it uses the container's multiplexer."),
        ("SqlElection", "SqlElectionOptions", "UseSql, for MySQL, MariaDB and SQLite. It uses the container's DbDataSource."),
        ("Kubernetes", "KubernetesOptions", "UseKubernetes, in the package Tenure.Kubernetes. In a pod, you need none of these options."),
        ("Local", "LocalOptions", "UseLocal: the processes of one machine"),
        ("Embedded", "EmbeddedOptions", "UseEmbedded, in the package Tenure.Embedded: the programs themselves are the cluster."),
    ];

    /// <summary>The options that have no fixed default, each with an example or null.</summary>
    private static readonly Dictionary<string, string?> Examples = new()
    {
        ["LeaderElectionOptions.CandidateId"] = null,
        ["LeaderEndpointOptions.Timeout"] = null,
        ["ScheduleOptions.Expression"] = "\"0 3 * * *\"",
        ["EtcdOptions.Endpoints"] = """[ "http://10.0.0.1:2379", "http://10.0.0.2:2379", "http://10.0.0.3:2379" ]""",
        ["ConsulOptions.Addresses"] = """[ "http://127.0.0.1:8500" ]""",
        ["ZooKeeperOptions.ConnectString"] = "\"10.0.0.1:2181,10.0.0.2:2181,10.0.0.3:2181\"",
        ["PostgresOptions.ConnectionString"] = "\"Host=db;Database=app;Username=app\"",
        ["PostgresOptions.Schema"] = null,
        ["LocalOptions.Directory"] = "\"/var/lib/app/elections\"",
        ["EmbeddedOptions.Name"] = "\"a\"",
        ["EmbeddedOptions.DataDirectory"] = "\"/var/lib/app/member\"",
        ["EmbeddedOptions.Peers"] = """{ "a": "10.0.0.1:7001", "b": "10.0.0.2:7001", "c": "10.0.0.3:7001" }""",
    };

    /// <summary>Their defaults follow the backend and the lease, which a copied value would end.</summary>
    private static readonly string[] Following = ["LeaseDuration", "AttemptTimeout", "LockDelay"];

    public static string Page(string present) =>
        present.Split("\n## ")[0] + string.Concat(
            from options in OptionsClass.All
            orderby options.Name
            select $"\n## {options.Name}\n\n{Wrap("", options.Summary)}\n| option | default | meaning |\n| --- | --- | --- |\n"
                + string.Concat(options.Keys.Union(options.Properties).Select(option => TableRow(options, option))));

    public static string AppSettings(string present)
    {
        IEnumerable<string> sections =
            from section in Sections
            let options = OptionsClass.All.Single(each => each.Name == section.Class)
            let entries = string.Concat(options.Keys.Select(option => JsonEntry(options, option)))
            select $"  // {section.Comment}\n  \"{section.Name}\": {{\n{entries}  }}";
        return $"{present.Split("\n{")[0]}\n{{\n{string.Join(",\n\n", sections)}\n}}\n";
    }

    /// <summary>Null if the option has no fixed default.</summary>
    private static object? DefaultOf(OptionsClass options, string option) =>
        Examples.ContainsKey($"{options.Name}.{option}") || Following.Contains(option) ? null : options.DefaultOf(option);

    public static string ToJson(object? value) => value switch
    {
        TimeSpan { Milliseconds: > 0 } time => $"\"{time.ToString().TrimEnd('0')}\"",
        Enum or System.Net.IPEndPoint => $"\"{value}\"",
        _ => JsonSerializer.Serialize(value),
    };

    private static string TableRow(OptionsClass options, string option)
    {
        string shown = DefaultOf(options, option) switch
        {
            null or IReadOnlyCollection<object> { Count: 0 } => "",
            object nested when nested.GetType().Name.EndsWith("Options", StringComparison.Ordinal) => "",
            TimeProvider time when time == TimeProvider.System => "`TimeProvider.System` ",
            object value => $"`{ToJson(value).Trim('"')}` ",
        };
        string declarer = options.DeclarerOf(option);
        string meaning = declarer == options.Name
            ? options.SummaryOf(option) + Choices(options, option)
            : $"See [`{declarer}`](#{declarer.ToLowerInvariant()}).";
        // The editor needs the default in the summary, but here it has a column.
        if (shown.Length > 0) meaning = Regex.Replace(meaning, @"; by default [\w`]+( \w+)?(?=\.( |$))", "");
        return $"| `{option}` | {shown}| {meaning} |\n";
    }

    private static string JsonEntry(OptionsClass options, string option)
    {
        object? value = DefaultOf(options, option);
        string? example = Examples.GetValueOrDefault($"{options.Name}.{option}");
        string comma = option == options.Keys.Last() ? "" : ",";
        string rest = example is null ? $"{ToJson(value)}{comma}" : $"{example}{comma}   // example";
        return $"{Wrap("    // ", options.SummaryOf(option) + Choices(options, option))}    \"{option}\": {rest}\n";
    }

    private static string Choices(OptionsClass options, string option) =>
        options.ChoicesOf(option) is { Length: > 0 } names ? $" One of `{string.Join("`, `", names)}`." : "";

    private static string Wrap(string prefix, string text) =>
        Regex.Replace(text, $"(.{{1,{Width - prefix.Length}}})( |$)", $"{prefix}$1\n");
}
