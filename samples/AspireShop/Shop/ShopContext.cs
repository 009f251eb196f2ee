using Microsoft.EntityFrameworkCore;

sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Entry> Entries => Set<Entry>();
}

sealed class Entry
{
    public long Id { get; set; }

    public required string Text { get; set; }
}
