using System.Collections.Concurrent;
using Google.Protobuf;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>Two fresh servers that are asked the same, and must answer the same: etcd, and Tenure.</summary>
public sealed class ServerPair : IAsyncDisposable
{
    private const int Remembered = 20;

    /// <summary>TENURE_ETCD=3.5 asks for the newer etcd where a test does not choose.</summary>
    private static readonly EtcdRelease Usual =
        Environment.GetEnvironmentVariable("TENURE_ETCD") == "3.5" ? EtcdRelease.Unpacked : EtcdRelease.Installed;

    private readonly EtcdCompatibleCluster _expected;
    private readonly EtcdCompatibleCluster _actual;
    private readonly string _what;

    /// <summary>The last requests, for the message of a failure.</summary>
    private readonly ConcurrentQueue<(string Method, IMessage Request)> _recent = new();

    private int _operations;

    private ServerPair(EtcdCompatibleCluster expected, EtcdCompatibleCluster actual, string what)
    {
        _expected = expected;
        _actual = actual;
        _what = what;
    }

    /// <summary>How often both were asked something.</summary>
    public int Operations => _operations;

    /// <summary>Starts two servers with one member each.</summary>
    /// <param name="release">Which etcd, if that matters.</param>
    /// <param name="what">What asks them, for the message of a failure.</param>
    public static async Task<ServerPair> StartAsync(EtcdRelease? release = null, string what = "")
    {
        // Many requests write, and their number counts here, not how fast a disk is.
        var options = new ClusterOptions(InMemory: true);
        // etcd writes a warning for each request that it refuses.
        EtcdCompatibleCluster expected = await RealEtcdCluster.StartAsync(release ?? Usual, options, "--log-level", "panic");
        try
        {
            return new ServerPair(expected, await TenureCluster.StartAsync(options), what);
        }
        catch
        {
            await expected.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Asks both, fails if they differ in code, text or any field of the message, and returns etcd's response without what
    /// may differ, or null if refused.
    /// </summary>
    internal async Task<TResponse?> AskAsync<TResponse>(string method, IMessage request)
        where TResponse : class, IMessage<TResponse>, new()
    {
        byte[] bytes = request.ToByteArray();
        GrpcResponse[] answers;
        try
        {
            answers = await BothAsync(server => server.CallAsync(method, bytes));
        }
        catch (HttpRequestException exception)
        {
            Fail(method, request, $"{exception}\n{_expected.Members[0].Process.Errors}\n{_actual.Members[0].Process.Errors}");
            throw;
        }

        if (answers.All(answer => answer.IsOk))
        {
            TResponse[] messages = [.. answers.Select(answer => Parse<TResponse>(answer.Message))];
            RequireSame(method, request, messages[0], messages[1]);
            return messages[0];
        }

        Remember(method, request);
        RequireSame(method, request, Show<TResponse>(answers[0]), Show<TResponse>(answers[1]));
        return null;
    }

    /// <summary>Sends a request only to etcd, which must accept it.</summary>
    internal async Task SendToEtcdAsync(string method, IMessage request)
    {
        GrpcResponse answer = await _expected.Members[0].Grpc.CallAsync(method, request.ToByteArray());
        if (!answer.IsOk) Fail(method, request, $"{answer.Code} {answer.Error}");
    }

    /// <summary>Sends bytes to both that are no request at all; only the codes must be the same.</summary>
    public async Task AskNonsenseAsync(string method, byte[] bytes)
    {
        GrpcResponse[] answers = await BothAsync(server => server.CallAsync(method, bytes));
        RequireSame(method, Convert.ToHexString(bytes), $"{answers[0].Code}", $"{answers[1].Code}");
    }

    /// <summary>Sends a body to both that is not one message in one frame; only the codes must be the same.</summary>
    public async Task AskUnframedAsync(string method, byte[] body)
    {
        GrpcResponse[] answers = await BothAsync(server => server.CallWithBodyAsync(method, body));
        RequireSame(method, Convert.ToHexString(body), $"{answers[0].Code}", $"{answers[1].Code}");
    }

    /// <summary>Opens a stream to each, etcd first.</summary>
    public IEnumerable<GrpcDuplexCall> Open(string method) =>
        [_expected.Members[0].Grpc.Open(method), _actual.Members[0].Grpc.Open(method)];

    /// <summary>Opens a stream to both, lets the conversation run, and compares what it made of the responses.</summary>
    internal async Task ConverseAsync(string method, string what, Func<GrpcDuplexCall, Task<string>> conversation)
    {
        string[] shown = await BothAsync(async server =>
        {
            using GrpcDuplexCall call = server.Open(method);
            return await conversation(call);
        });
        RequireSame(method, what, shown[0], shown[1]);
    }

    /// <summary>Asks both by any other means; what they say must be the same.</summary>
    public async Task CompareAsync(string what, Func<ClusterMember, Task<string>> ask)
    {
        string[] shown = await Task.WhenAll(ask(_expected.Members[0]), ask(_actual.Members[0]));
        RequireSame(what, "", shown[0], shown[1]);
    }

    public async ValueTask DisposeAsync()
    {
        await _expected.DisposeAsync();
        await _actual.DisposeAsync();
    }

    /// <summary>Fails if two responses differ in any field that must be the same, and takes the others out.</summary>
    internal void RequireSame<T>(string method, IMessage request, T expected, T actual)
        where T : class, IMessage
    {
        Remember(method, request);
        AllowedDifferences.Without(expected);
        AllowedDifferences.Without(actual);
        if (!expected.Equals(actual)) Fail(method, request, string.Join("\n", FieldComparison.Between(expected, actual)));
    }

    private static string Abridged(string text) => text.Length <= 2000 ? text : text[..2000] + "…";

    private Task<T[]> BothAsync<T>(Func<GrpcConnection, Task<T>> ask) =>
        Task.WhenAll(ask(_expected.Members[0].Grpc), ask(_actual.Members[0].Grpc));

    private void Remember(string method, IMessage request)
    {
        Interlocked.Increment(ref _operations);
        _recent.Enqueue((method, request));
        if (_recent.Count > Remembered) _recent.TryDequeue(out _);
    }

    private void RequireSame(string method, object request, string expected, string actual)
    {
        if (expected != actual)
            Fail(method, request, $"{_expected.ServerName} answers: {expected}\n{_actual.ServerName} answers: {actual}");
    }

    private void Fail(string method, object request, string difference) => Assert.Fail(
        $"{_what} with {_expected.ServerName}, operation {Operations}: {method} "
        + $"{Abridged($"{request}")}\n{difference}\nThe last requests were:\n"
        + string.Join('\n', _recent.Select(each => $"  {each.Method} {Abridged($"{each.Request}")}")));

    private static string Show<TResponse>(GrpcResponse answer)
        where TResponse : class, IMessage<TResponse>, new() =>
        answer.IsOk ? AllowedDifferences.Show(Parse<TResponse>(answer.Message)) : $"{answer.Code} {answer.Error}";

    private static TResponse Parse<TResponse>(byte[] bytes)
        where TResponse : class, IMessage<TResponse>, new()
    {
        var message = new TResponse();
        message.MergeFrom(bytes);
        return message;
    }
}
