using System.Buffers;
using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Tenure;

/// <summary>
/// Finds the clients, connection strings and contexts that the application has registered. It never chooses among
/// several, because replicas that chose different servers would each have a leader.
/// </summary>
internal sealed class ApplicationClients
{
    private const int MaxNameLength = 64;
    private const int MaxListed = 10;

    private static readonly SearchValues<char> NameCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-");

    private readonly IServiceCollection _registered;
    private readonly IServiceProvider _services;
    private readonly ConcurrentDictionary<Type, DbDataSource> _contexts = [];

    private ApplicationClients(IServiceCollection registered, IServiceProvider services)
    {
        _registered = registered;
        _services = services;
    }

    private IConfigurationSection? ConnectionStrings => _services.GetService<IConfiguration>()?.GetSection("ConnectionStrings");

    public static void AddTo(IServiceCollection services) =>
        services.TryAddSingleton(provider => new ApplicationClients(services, provider));

    /// <summary>Runs a search for an election, and adds the election's name to the message of its failure.</summary>
    /// <exception cref="UnknownClientException">The search has failed.</exception>
    public static T Find<T>(IServiceProvider services, string election, Func<ApplicationClients, T> search)
    {
        try
        {
            return search(services.GetRequiredService<ApplicationClients>());
        }
        catch (UnknownClientException exception)
        {
            throw new UnknownClientException(OneLine.Of($"Election '{election}': {exception.Message}."));
        }
    }

    /// <summary>Whether a message may repeat the text. A connection string or a URL may contain a password.</summary>
    public static bool IsName(string? text) =>
        text is { Length: > 0 and <= MaxNameLength } && !text.AsSpan().ContainsAnyExcept(NameCharacters);

    /// <summary>Returns the client with this key, or the one without a key; null if there is none.</summary>
    public TClient? Keyed<TClient>(string? key)
        where TClient : class => _services.GetKeyedService<TClient>(key);

    /// <summary>Returns the configuration's present value; null if it has none.</summary>
    /// <remarks>Some platforms allow no hyphen in a variable's name, so Aspire replaces it when it deploys there.</remarks>
    public string? ConnectionString(string name) => ConnectionStrings?[name] ?? ConnectionStrings?[name.Replace('-', '_')];

    /// <summary>Returns the client without a key, or else the only one with a key; null if there is none.</summary>
    /// <param name="choose">Returns the code that chooses the client with a key.</param>
    /// <exception cref="UnknownClientException">There are several.</exception>
    public TClient? Only<TClient>(Func<string, string> choose)
        where TClient : class =>
        _services.GetService<TClient>() ?? KeysOf<TClient>() switch
        {
            [] => null,
            [string key] => Keyed<TClient>(key),
            object[] keys => throw Several($"clients of the type {typeof(TClient).DisplayName()}", Choices(keys, choose)),
        };

    /// <summary>
    /// Returns the data source without a key, or else the only one among those with a key and the contexts; null if there is none.
    /// </summary>
    /// <param name="method">The method whose overloads choose a key or a context.</param>
    /// <exception cref="UnknownClientException">There are several, or the context has no database.</exception>
    public DbDataSource? OnlyDatabase<TSource>(string method)
        where TSource : DbDataSource =>
        _services.GetService<TSource>() ?? (KeysOf<TSource>(), ContextDataSource.TypesIn(_registered)) switch
        {
            ([], []) => null,
            ([string key], []) => Keyed<TSource>(key),
            ([], [Type context]) => DatabaseOf(context),
            (object[] keys, Type[] contexts) => throw Several(
                keys is [] ? "contexts, which may have different databases" : "databases",
                [.. Choices(keys, key => $"{method}(\"{key}\")"), .. contexts.Select(type => $"{method}<{type.DisplayName()}>()")]),
        };

    /// <summary>All elections get the same instance, so that they share their connections.</summary>
    /// <exception cref="UnknownClientException">The type is no context of this host, or has no database.</exception>
    public DbDataSource DatabaseOf(Type context) => _contexts.GetOrAdd(context, type =>
    {
        ContextWait.UntilCreatable(_services, type);
        return new ContextDataSource(_services, type);
    });

    /// <summary>Says that a name is unknown, and which names are known.</summary>
    /// <param name="name">The name that was not found.</param>
    /// <param name="orConnectionString">Whether a connection string with that name would do.</param>
    public UnknownClientException Missing<TClient>(string name, bool orConnectionString)
    {
        if (!IsName(name)) return new($"the host has no connection with the given name; pass the key of a {typeof(TClient).DisplayName()}");
        IEnumerable<string> configured = orConnectionString ? ConnectionStrings?.GetChildren().Select(each => each.Key) ?? [] : [];
        string[] known = [.. KeysOf<TClient>().OfType<string>().Union(configured).Select(each => $"'{each}'")];
        string missing = orConnectionString
            ? $"the host has no connection named '{name}'; set ConnectionStrings:{name} in the configuration, "
                + $"or register a keyed {typeof(TClient).DisplayName()}"
            : $"the host has no {typeof(TClient).DisplayName()} with the key '{name}'; register one as a keyed service";
        return new(known is [] ? missing : $"{missing}, or use {Either(known)}");
    }

    private static UnknownClientException Several(string things, IEnumerable<string> choices) =>
        new($"the host has several {things}; choose one with {Either([.. choices])}");

    private static IEnumerable<string> Choices(object[] keys, Func<string, string> choose) =>
        keys.Select(key => key is string name ? choose(name) : "a function that returns it").Distinct();

    private static string Either(string[] choices) =>
        string.Join(" or ", choices.Take(MaxListed)) + (choices.Length > MaxListed ? " or another" : "");

    private object[] KeysOf<TClient>() =>
        [.. _registered.Where(each => each.ServiceType == typeof(TClient)).Select(each => each.ServiceKey).OfType<object>().Distinct()];
}
