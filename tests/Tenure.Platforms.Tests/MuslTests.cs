namespace Tenure.Platforms.Tests;

public sealed class MuslTests(Musl musl, SharedPostgres postgres) : IClassFixture<Musl>, IClassFixture<SharedPostgres>
{
    [SkippableFact]
    public async Task A_standby_takes_over_from_a_killed_leader() => await Scenarios.TakeOverAsync(await postgres.Server, musl, musl);

    [SkippableFact]
    public Task The_server_keeps_a_key_through_a_crash() => Scenarios.ServeAsync(musl);

    [SkippableFact]
    public Task Run_starts_a_command_with_its_token() => Scenarios.RunAsync(musl);
}
