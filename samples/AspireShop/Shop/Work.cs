sealed class Relay(IServiceScopeFactory scopes) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using AsyncServiceScope scope = scopes.CreateAsyncScope();
        ShopContext db = scope.ServiceProvider.GetRequiredService<ShopContext>();
        db.Entries.Add(new Entry { Text = $"relay {Environment.ProcessId}" });
        await db.SaveChangesAsync(stoppingToken);
    }
}

sealed class Report(ShopContext db)
{
    public async Task WriteAsync(CancellationToken cancellationToken)
    {
        db.Entries.Add(new Entry { Text = $"report {Environment.ProcessId}" });
        await db.SaveChangesAsync(cancellationToken);
    }
}
