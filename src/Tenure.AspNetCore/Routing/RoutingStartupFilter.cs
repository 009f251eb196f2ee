using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.AspNetCore;

/// <summary>Serves links, and notes how other requests have arrived, before the application's middleware.</summary>
internal sealed class RoutingStartupFilter(IncomingLinks links) : IStartupFilter
{
    public static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(IncomingLinks))) return;
        services.AddSingleton<IncomingLinks>();
        // The first filter is the outermost. The first hosted service stops last, so a member receives requests until
        // it has given away its last partition.
        services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter, RoutingStartupFilter>());
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(all => all.GetRequiredService<IncomingLinks>()));
        // The application's own settings come later, and win.
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<KestrelServerOptions>, ConnectionWindow>());
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(InvokeAsync);
        next(application);
    };

    private Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (IncomingLinks.IsLink(context.Request)) return links.ServeAsync(context);
        context.Features.Set(Arrival.Of(context));
        return next(context);
    }
}

/// <summary>The path of a request before middleware has changed it, and the timestamp of its arrival.</summary>
internal sealed record Arrival(PathString Path, long Timestamp)
{
    public static Arrival Of(HttpContext context) =>
        context.Features.Get<Arrival>() ?? new Arrival(context.Request.Path, Stopwatch.GetTimestamp());
}
