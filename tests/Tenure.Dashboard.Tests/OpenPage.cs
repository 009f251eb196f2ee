using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests;

/// <summary>The dashboard of one member in a browser, and everything that the browser complained about.</summary>
internal sealed class OpenPage : IAsyncDisposable
{
    private readonly IBrowserContext _context;
    private readonly ConcurrentQueue<string> _complaints = [];
    private readonly string _url;

    private OpenPage(IBrowserContext context, IPage page, string url)
    {
        (_context, Page, _url) = (context, page, url);
        page.PageError += (_, error) => _complaints.Enqueue($"error: {error}");
        page.Console += (_, message) =>
        {
            // The browser itself reports each request that fails, and a member that a test has killed answers none.
            bool isExpected = RequestsMayFail && message.Text.StartsWith("Failed to load resource", StringComparison.Ordinal);
            if (message.Type is "error" or "warning" && !isExpected) _complaints.Enqueue($"{message.Type}: {message.Text}");
        };
        page.Request += (_, request) =>
        {
            if (!request.Url.StartsWith(url, StringComparison.Ordinal) && !request.Url.StartsWith("data:", StringComparison.Ordinal))
                _complaints.Enqueue($"a request to {request.Url}");
        };
    }

    public IPage Page { get; }

    /// <summary>Whether the test ends the member that serves the page, or provokes a refusal.</summary>
    public bool RequestsMayFail { get; set; }

    public static async Task<OpenPage> OpenAsync(IBrowser browser, string url, BrowserNewContextOptions? options = null)
    {
        IBrowserContext context = await browser.NewContextAsync(options);
        context.SetDefaultTimeout((float)Eventually.Deadline.TotalMilliseconds);
        OpenPage open = new(context, await context.NewPageAsync(), url);
        await open.Page.GotoAsync(open._url);
        return open;
    }

    /// <summary>Waits until the part of the page contains the text.</summary>
    public async Task ShowsAsync(string selector, string text)
    {
        try
        {
            await Page.Locator(selector).Filter(new() { HasText = text }).First.WaitForAsync();
        }
        catch (TimeoutException exception)
        {
            throw new TimeoutException(
                $"'{selector}' did not show '{text}'. The page says:\n{await Page.InnerTextAsync("body")}", exception);
        }
    }

    /// <summary>As <see cref="ShowsAsync"/>, but makes the page poll without its usual pause.</summary>
    public async Task PollAsync(string selector, string text)
    {
        try
        {
            await Eventually.IsTrueAsync($"'{selector}' shows '{text}'", async _ =>
            {
                await Page.EvaluateAsync("() => refresh()");
                return await Page.Locator(selector).Filter(new() { HasText = text }).First.IsVisibleAsync();
            });
        }
        catch (TimeoutException exception)
        {
            throw new TimeoutException($"{exception.Message} The page says:\n{await Page.InnerTextAsync("body")}", exception);
        }
    }

    /// <summary>Opens the dialog of an action.</summary>
    public Task BeginAsync(string action) =>
        Page.Locator(".actions").GetByRole(AriaRole.Button, new() { Name = action, Exact = true }).First.ClickAsync();

    public Task ConfirmAsync() => Page.ClickAsync("#confirm-submit");

    public async ValueTask DisposeAsync()
    {
        await _context.DisposeAsync();
        _complaints.ShouldBeEmpty();
    }
}
