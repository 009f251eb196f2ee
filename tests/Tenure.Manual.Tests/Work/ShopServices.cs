using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Manual.Tests.Work;

// The application of docs/library/testing.md.
public static class ShopServices
{
    public static IServiceCollection AddShop(this IServiceCollection services)
    {
        services.AddTenure<ShopContext>("shop").AddAtomicJob<Billing>("billing", "@daily", (job, token) => job.RunAsync(token));
        return services;
    }
}

public sealed class Billing(ShopContext db)
{
    public async Task RunAsync(CancellationToken token)
    {
        db.Invoices.Add(new Invoice());
        await db.SaveChangesAsync(token);
    }
}
