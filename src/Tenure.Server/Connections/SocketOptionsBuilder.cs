using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Tenure.Server.Connections;

/// <summary>Kestrel's sockets accept a memory pool only from the services of a host builder. This one only collects services.</summary>
internal sealed class SocketOptionsBuilder : IWebHostBuilder
{
    private readonly ServiceCollection _services = new();

    public static SocketTransportOptions Create(IMemoryPoolFactory<byte> pools, long maxReadBufferSize)
    {
        SocketOptionsBuilder builder = new();
        builder.UseSockets(options => options.MaxReadBufferSize = maxReadBufferSize);
        using ServiceProvider services = builder._services.AddSingleton(pools).BuildServiceProvider();
        return services.GetRequiredService<IOptions<SocketTransportOptions>>().Value;
    }

    IWebHostBuilder IWebHostBuilder.ConfigureServices(Action<IServiceCollection> configureServices)
    {
        configureServices(_services);
        return this;
    }

    IWebHostBuilder IWebHostBuilder.ConfigureServices(Action<WebHostBuilderContext, IServiceCollection> configureServices) => this;

    IWebHostBuilder IWebHostBuilder.ConfigureAppConfiguration(Action<WebHostBuilderContext, IConfigurationBuilder> configure) => this;

    IWebHostBuilder IWebHostBuilder.UseSetting(string key, string? value) => this;

    string? IWebHostBuilder.GetSetting(string key) => null;

    [Obsolete("Its result is.")]
    IWebHost IWebHostBuilder.Build() => throw new NotSupportedException();
}
