using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests;

/// <summary>A real Chromium, as the machine has it. All tests share one.</summary>
[CollectionDefinition(nameof(Browser))]
public sealed class Browser : IAsyncLifetime, ICollectionFixture<Browser>
{
    private IPlaywright? _playwright;
    private IBrowser? _chromium;

    /// <summary>Starts the browser; a test is skipped if the machine has none.</summary>
    public async Task<IBrowser> StartAsync()
    {
        string program = Installed.Program("chromium", "chromium");
        _playwright ??= await Playwright.CreateAsync();
        return _chromium ??= await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = program });
    }

    /// <inheritdoc/>
    public Task InitializeAsync() => Task.CompletedTask;

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        if (_chromium is not null) await _chromium.DisposeAsync();
        _playwright?.Dispose();
    }
}
