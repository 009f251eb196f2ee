using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.Manual.Tests.Work;

/// <summary>A file of SQLite with the tables of <see cref="ShopContext"/>, and replicas that use it.</summary>
internal sealed class ShopDatabase : IDisposable
{
    private readonly TempFolder _folder = new();

    public ShopDatabase()
    {
        Context = new(new DbContextOptionsBuilder<ShopContext>().UseSqlite(ConnectionString).Options);
        Context.Database.EnsureCreated();
    }

    /// <summary>The test's own context.</summary>
    public ShopContext Context { get; }

    private string ConnectionString => $"Data Source={_folder["shop.db"]}";

    public WebApplicationBuilder NewReplica(int port = 0)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(["--urls", $"http://127.0.0.1:{port}"]);
        builder.Logging.ClearProviders();
        builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite(ConnectionString));
        builder.Services.ConfigureAll<GroupOptions>(group => group.SettleTime = TimeSpan.Zero);
        return builder;
    }

    public async Task AddAsync(params object[] rows)
    {
        await Context.AddRangeAsync(rows);
        await Context.SaveChangesAsync();
    }

    public void Dispose()
    {
        Context.Dispose();
        _folder.Dispose();
    }
}
