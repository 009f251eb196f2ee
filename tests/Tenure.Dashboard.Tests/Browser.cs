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

    /// <summary>
    /// Starts a Firefox for the caller alone; a test is skipped if the machine has none. Puppeteer drives it, because
    /// Playwright 1.66 needs the command <c>emulation.setMediaFeaturesOverride</c>, which Firefox ESR 153 does not have.
    /// </summary>
    public static Task<PuppeteerSharp.IBrowser> StartFirefoxAsync() => PuppeteerSharp.Puppeteer.LaunchAsync(new()
    {
        Browser = PuppeteerSharp.SupportedBrowser.Firefox,
        ExecutablePath = Installed.Program("firefox-esr", "firefox-esr"),
        Timeout = (int)Eventually.ProcessDeadline.TotalMilliseconds,
        // Without names and a proxy, its background services reach nobody. Tests address their servers as 127.0.0.1.
        ExtraPrefsFirefox = new() { ["network.dns.disabled"] = true, ["network.proxy.type"] = 0 },
    });

    /// <summary>Starts a Chromium in the same way, for a test that runs in both. Its sandbox does not work for root.</summary>
    public static Task<PuppeteerSharp.IBrowser> StartChromiumAsync() => PuppeteerSharp.Puppeteer.LaunchAsync(new()
    {
        ExecutablePath = Installed.Program("chromium", "chromium"),
        Timeout = (int)Eventually.ProcessDeadline.TotalMilliseconds,
        Args = ["--no-sandbox", "--no-proxy-server", "--host-resolver-rules=\"MAP * ~NOTFOUND, EXCLUDE 127.0.0.1\""],
    });

    /// <inheritdoc/>
    public Task InitializeAsync() => Task.CompletedTask;

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        if (_chromium is not null) await _chromium.DisposeAsync();
        _playwright?.Dispose();
    }
}
