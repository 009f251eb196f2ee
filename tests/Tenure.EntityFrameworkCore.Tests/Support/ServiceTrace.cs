using System.Collections.Concurrent;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>What has happened to the services of a <see cref="TracedHost"/>, in order.</summary>
internal sealed class ServiceTrace
{
    private readonly ConcurrentQueue<string> _events = [];
    private readonly ConcurrentDictionary<string, int> _objects = [];

    /// <summary>Numbers the objects of a name, so that a trace shows which are the same.</summary>
    public string Identify(string name) => $"{name}{_objects.AddOrUpdate(name, 1, (_, count) => count + 1)}";

    public void Add(string text) => _events.Enqueue(text);

    public Task AddAsync(string text)
    {
        Add(text);
        return Task.CompletedTask;
    }

    public int CountOf(string text) => _events.Count(each => each.Contains(text, StringComparison.Ordinal));

    public Task WaitForAsync(string text, int count = 1) =>
        Eventually.IsTrueAsync($"'{text}' has happened {count} times", () => CountOf(text) >= count);

    public override string ToString() => string.Join(", ", _events);
}
