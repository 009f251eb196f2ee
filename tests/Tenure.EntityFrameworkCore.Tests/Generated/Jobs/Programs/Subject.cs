namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>
/// A kind of entity, with the ways to change it. A change uses the objects that the job has read before its
/// transaction, and otherwise queries them.
/// </summary>
internal sealed record Subject(Statement Read, Statement[] Changes)
{
    public static Subject Counters { get; } = Of<Counter>(
        "counters",
        frame => frame.Sales.Set<Counter>(),
        new("raise one and its concurrency token", async (_, rows) =>
        {
            rows[0].Amount++;
            rows[0].Version++;
        }),
        new("raise a shadow property", async (frame, rows) =>
            frame.Sales.Entry(rows[0]).Property<int>("Shadow").CurrentValue++),
        new("raise one, and call Update", async (frame, rows) => frame.Sales.Update(rows[0]).Entity.Amount++),
        new("remove one", async (frame, rows) => frame.Sales.RemoveRange(rows.Where(row => row.Id == -2))));

    public static Subject Accounts { get; } = Of<Account>(
        "accounts of a second context",
        frame => frame.JoinedAccounting().Set<Account>(),
        new("raise one", async (frame, rows) => frame.JoinedAccounting().Entry(rows[0]).Entity.Amount++),
        new("add one", async (frame, _) => frame.JoinedAccounting().Add(new Account { Amount = 1000 })),
        new("raise one, and save", (frame, rows) =>
        {
            rows[0].Amount++;
            return frame.JoinedAccounting().SaveChangesAsync(frame.Token);
        }));

    public static Subject[] All { get; } =
    [
        Counters,
        Accounts,
        Of<Customer>(
            "customers",
            frame => frame.Sales.Set<Customer>(),
            new("add a bill to the collection", async (_, rows) => rows[0].Bills.Add(new() { Items = { new() } })),
            new("add a bill that refers to one, and count its bills", async (frame, rows) =>
                rows[0].Amount += frame.Sales.Add(new Bill { Customer = rows[0] }).Entity.Customer!.Bills.Count),
            new("remove one, with a cascade", async (frame, rows) =>
                frame.Sales.RemoveRange(rows.Where(row => row.Id == -2)))),
        Of<Bill>(
            "bills with items and customers",
            frame => frame.Sales.Set<Bill>().Include(bill => bill.Items).Include(bill => bill.Customer),
            new("add an item to each", async (_, rows) => rows.ForEach(row => row.Items.Add(new() { Amount = 2 }))),
            new("remove the items, and count them", async (_, rows) =>
                rows.ForEach(row => row.Amount += row.Items.RemoveAll(_ => true))),
            new("move all to one customer", async (_, rows) => rows.ForEach(row => row.Customer = rows[0].Customer))),
        Of<Purchase>(
            "purchases",
            frame => frame.Sales.Set<Purchase>(),
            new("raise each", async (_, rows) => rows.ForEach(row => row.Amount++)),
            new("find the customer of one, and raise both", async (frame, rows) =>
                (await frame.Sales.FindAsync<Customer>(rows[0].CustomerId))!.Amount += ++rows[0].Amount)),
        Of<Payment>(
            "untracked payments",
            frame => frame.Payments.AsNoTracking(),
            new Change<Payment>("attach one, and raise it", async (frame, rows) =>
                (frame.Payments.Local.FindEntry(-1) ?? frame.Payments.Attach(rows[0])).Entity.Amount++)),
        Holding<byte[]>("a byte array", bytes => bytes[0]++, bytes => [.. bytes, 1]),
        Holding<List<int>>("a list", list => list[0]++, list => [.. list, 3]),
        Holding<OwnedValue>("an owned value"),
        Holding<JsonValue>("a JSON value"),
        Holding<ComplexValue>("a complex value"),
        Holding<ConvertedValue>("a converted value"),
    ];

    private static Subject Holding<T>(string name)
        where T : MutableValue, new() =>
        Holding<T>(name, value => value.Number++, value => new() { Number = value.Number + 5 });

    private static Subject Holding<T>(string name, Action<T> mutate, Func<T, T> replace) => Of<Holder<T>>(
        name,
        frame => frame.Sales.Set<Holder<T>>(),
        new("change it in place", async (_, rows) => mutate(rows[0].Content)),
        new("change it and its owner", async (_, rows) =>
        {
            mutate(rows[0].Content);
            rows[0].Amount++;
        }),
        new("replace it", async (_, rows) => rows[0].Content = replace(rows[0].Content)));

    private static Subject Of<T>(
        string name,
        Func<JobFrame, IQueryable<T>> query,
        params Change<T>[] changes)
        where T : Row
    {
        Statement read = new(
            $"read and keep {name}",
            async frame => frame.Variables[name] = await LoadAsync(frame),
            typeof(T) == typeof(Counter) ? Traits.None : Traits.MayPreventRetry);
        return new(read with { Phase = Phase.Before }, [.. changes.Select(change => new Statement(
            $"{name}: {change.Text}",
            async frame => await change.ApplyAsync(frame, await LoadAsync(frame)),
            typeof(T) == typeof(Account) || typeof(T) == typeof(Payment) ? Traits.MayPreventRetry : Traits.None))]);

        // Generated keys differ from the oracle's, so only the initial rows have a defined order.
        async Task<List<T>> LoadAsync(JobFrame frame) => (List<T>?)frame.Variables.GetValueOrDefault(name)
            ?? await query(frame).Where(row => row.Id < 0).OrderByDescending(row => row.Id).ToListAsync(frame.Token);
    }

    private sealed record Change<T>(string Text, Func<JobFrame, List<T>, Task> ApplyAsync);
}
