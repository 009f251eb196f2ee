using System.Collections.Concurrent;

namespace Tenure.Examples.Tests;

/// <summary>A stand-in for all other systems that the examples call.</summary>
internal sealed class Outside : IMailer, IBroker
{
    public ConcurrentQueue<string> Calls { get; } = [];

    public Task CallAsync(string text)
    {
        Calls.Enqueue(text);
        return Task.CompletedTask;
    }

    public Task GetsAsync(string text) => Eventually.IsTrueAsync($"'{text}' has arrived", () => Calls.Contains(text));

    public Task SendAsync(string address, string text, CancellationToken token) => CallAsync(text);

    public Task PublishAsync(long id, string body, CancellationToken token) => CallAsync(body);
}

internal interface IMailer
{
    Task SendAsync(string address, string text, CancellationToken token);
}

internal interface IBroker
{
    Task PublishAsync(long id, string body, CancellationToken token);
}
