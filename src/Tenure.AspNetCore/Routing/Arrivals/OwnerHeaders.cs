using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Tenure.AspNetCore;

/// <summary>
/// Lets the headers of a forwarded response prevail over those of this replica's middleware, which has also run on the
/// owner. Otherwise a header would appear twice, and a cookie that this replica renews would undo a sign-out.
/// </summary>
internal sealed class OwnerHeaders
{
    private HttpResponse? _response;
    private KeyValuePair<string, StringValues>[] _hidden = [];

    /// <summary>Call it before all middleware. The first callback of a response runs last.</summary>
    public void Watch(HttpResponse response)
    {
        _response = response;
        response.OnStarting(static self => ((OwnerHeaders)self).ShowAsync(), this);
    }

    /// <summary>Call it after the owner's headers were appended to the response.</summary>
    public void Prefer(HttpResponseMessage owner)
    {
        if (_response is null) return;
        HashSet<string> names = new(StringComparer.OrdinalIgnoreCase);
        foreach ((string name, var values) in owner.Headers.NonValidated.Concat(owner.Content.Headers.NonValidated))
        {
            StringValues all = _response.Headers[name];
            if (all.Count > values.Count) _response.Headers[name] = all.TakeLast(values.Count).ToArray();
            names.Add(name);
        }

        // The endpoint may have removed a header. Only the server knows its alternative services.
        foreach (string name in _response.Headers.Keys.Where(name => !names.Contains(name) && name != HeaderNames.AltSvc).ToArray())
            _response.Headers.Remove(name);
        names.ExceptWith(ForwardedBody.Headers);
        _response.OnStarting(() => HideAsync(names));
    }

    /// <summary>
    /// Removes these headers from the response, and keeps their values. A callback of the middleware that uses <c>Headers.Add</c> throws
    /// if its header exists.
    /// </summary>
    private Task HideAsync(HashSet<string> names)
    {
        IHeaderDictionary headers = _response!.Headers;
        _hidden = [.. names.Where(headers.ContainsKey).Select(name => KeyValuePair.Create(name, headers[name]))];
        foreach (string name in names) headers.Remove(name);
        return Task.CompletedTask;
    }

    private Task ShowAsync()
    {
        foreach ((string name, StringValues values) in _hidden) _response!.Headers[name] = values;
        return Task.CompletedTask;
    }
}
