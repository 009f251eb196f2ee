using System.Collections.Concurrent;
using PuppeteerSharp;

namespace Tenure.Dashboard.Tests.Deployment;

/// <summary>One operator's window, with cookies of its own. Unlike <see cref="OpenPage"/>, it also works in Firefox.</summary>
internal sealed class OperatorPage : IAsyncDisposable
{
    private const string FindVisible = """
        (selector, text) => [...document.querySelectorAll(selector)]
          .find(element => element.checkVisibility() && element.textContent.includes(text))
        """;

    private readonly IBrowserContext _context;
    private readonly IPage _page;

    private OperatorPage(IBrowserContext context, IPage page, string[] allowedUrls)
    {
        (_context, _page) = (context, page);
        page.DefaultTimeout = (int)Eventually.Deadline.TotalMilliseconds;
        page.PageError += (_, error) => Complaints.Enqueue($"error: {error.Message}");
        page.Console += (_, console) =>
        {
            // Chromium itself reports each request that is refused.
            bool isExpected = console.Message.Text.StartsWith("Failed to load resource", StringComparison.Ordinal);
            if (console.Message.Type is ConsoleType.Error or ConsoleType.Warning && !isExpected) Complaints.Enqueue(console.Message.Text);
        };
        page.Request += (_, sent) =>
        {
            if (!allowedUrls.Any(start => sent.Request.Url.StartsWith(start, StringComparison.Ordinal)))
                Complaints.Enqueue($"a request to {sent.Request.Url}");
        };
    }

    /// <summary>The errors of scripts, the warnings on the console, and requests outside the proxy's prefix and the login.</summary>
    public ConcurrentQueue<string> Complaints { get; } = [];

    /// <summary>Opens the dashboard's address, which leads to the login form.</summary>
    public static async Task<OperatorPage> OpenAsync(IBrowser browser, Nginx proxy, LoginServer login)
    {
        IBrowserContext context = await browser.CreateBrowserContextAsync();
        OperatorPage open = new(context, await context.NewPageAsync(), [$"{proxy.Url}/", $"{login.Url}/", "data:"]);
        await open._page.GoToAsync($"{proxy.Url}/tenure");
        return open;
    }

    /// <summary>Waits until a visible part of the page contains the text. The page polls at its own pace.</summary>
    public Task ShowsAsync(string selector, string text) => FindAsync(selector, text);

    public async Task ClickAsync(string selector, string text = "") => await (await FindAsync(selector, text)).ClickAsync();

    /// <summary>Clicks a form's button, and waits for the page that follows.</summary>
    public Task SubmitAsync(string selector) => Task.WhenAll(_page.WaitForNavigationAsync(), ClickAsync(selector));

    public async Task TypeAsync(string selector, string text) => await (await FindAsync(selector, "")).TypeAsync(text);

    public Task<string> ValueOfAsync(string selector) =>
        _page.EvaluateFunctionAsync<string>("selector => document.querySelector(selector).value", selector);

    public Task ReloadAsync() => _page.ReloadAsync();

    public async Task ClearCookiesAsync() => await _page.DeleteCookieAsync(await _page.GetCookiesAsync());

    public async ValueTask DisposeAsync() => await _context.CloseAsync();

    private async Task<IElementHandle> FindAsync(string selector, string text)
    {
        // The dashboard does not poll in a hidden tab.
        await _page.BringToFrontAsync();
        try
        {
            return await Eventually.HasAsync(
                $"'{selector}' shows '{text}'",
                async _ => await _page.EvaluateFunctionHandleAsync(FindVisible, selector, text) as IElementHandle);
        }
        catch (TimeoutException exception)
        {
            string body = await _page.EvaluateExpressionAsync<string>("document.body.innerText");
            throw new TimeoutException($"{exception.Message} The page says:\n{body}", exception);
        }
    }
}
