namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Runs the same program in a plain transaction, without Tenure and without faults.</summary>
internal sealed class Oracle(JobApplication job, Lane lane, int trial)
{
    private readonly Tables _tables = new(lane, Tables.OfOracle, trial);
    private readonly List<Snapshot> _states = [];

    /// <summary>Set if the program is wrong by itself, as when it changes a row that it has deleted.</summary>
    public Exception? Error { get; private set; }

    /// <summary>Returns the database after one or more runs; null if one of them fails.</summary>
    public async Task<Snapshot?> AfterAsync(int runs)
    {
        if (_states.Count == 0) await _tables.ResetAsync();
        while (_states.Count < runs)
        {
            Error = await Record.ExceptionAsync(RunAsync);
            if (Error is not null) return null;
            _states.Add(await _tables.ReadAsync());
        }

        return _states[runs - 1];
    }

    private async Task RunAsync()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddDbContext<Accounting>(Configure)
            .AddDbContext<Sales>(options =>
                Configure(job.Has(Habits.Interceptors) ? options.AddInterceptors(new Auditor()) : options))
            .BuildServiceProvider();
        await new JobFrame(job, trial, services, attempt: null).RunAsync();
    }

    private void Configure(DbContextOptionsBuilder options) =>
        lane.Server.Configure(options, lane.Direct[Tables.OfOracle].ConnectionString, retries: false);
}
