using System.Diagnostics;
using System.Globalization;
using Microsoft.AspNetCore.Http;

namespace Tenure.AspNetCore;

/// <summary>
/// How long a request may wait for a leader or an owner, in all processes together. The last one must give up first,
/// because only it knows that the endpoint has not run.
/// </summary>
internal readonly record struct WaitBudget(long Began, TimeSpan Total)
{
    /// <summary>Has the milliseconds that are left. It can only shorten a wait, so a client gains nothing.</summary>
    public const string Header = "Tenure-Wait";

    /// <summary>How much longer a sender waits than its receiver, so that the receiver's 503 arrives.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    public TimeSpan Left => (Total - Stopwatch.GetElapsedTime(Began)).AtLeast(TimeSpan.Zero);

    public string HeaderValue => ((int)Left.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);

    /// <summary>Removes the header, so that the endpoint sees the client's own request.</summary>
    public static WaitBudget Take(HttpContext context, RouteMark mark, TimeSpan timeout)
    {
        IHeaderDictionary headers = context.Request.Headers;
        bool hasBudget = int.TryParse(headers[Header], NumberStyles.None, CultureInfo.InvariantCulture, out int left);
        headers.Remove(Header);
        if (!hasBudget || !headers.ContainsKey(mark.Header)) return new WaitBudget(Stopwatch.GetTimestamp(), timeout);
        return new WaitBudget(Arrival.Of(context).Timestamp, TimeSpan.FromMilliseconds(left).AtMost(timeout));
    }
}
