using Microsoft.Extensions.Http;

namespace Tenure;

/// <summary>
/// Creates the handlers of <see cref="IHttpClientFactory"/> outside any leadership, like singletons. Requests and later
/// leaderships share them, so their contexts must not belong to the work that happens to call first.
/// </summary>
internal sealed class SharedHandlerFilter : IHttpMessageHandlerBuilderFilter
{
    public Action<HttpMessageHandlerBuilder> Configure(Action<HttpMessageHandlerBuilder> next) => builder =>
    {
        using (RunFlow.Leave()) next(builder);
    };
}
