namespace Tenure.Platforms.Tests;

/// <summary>An emulated process is expensive, so only the long run starts many.</summary>
public sealed class ArmTests(Qemu arm, Linux linux, SharedPostgres postgres)
    : IClassFixture<Qemu>, IClassFixture<Linux>, IClassFixture<SharedPostgres>
{
    [SkippableFact]
    public async Task A_standby_takes_over_from_a_killed_leader_on_x64() =>
        await Scenarios.TakeOverAsync(await postgres.Server, linux, arm);

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_standby_takes_over_from_a_killed_leader() => await Scenarios.TakeOverAsync(await postgres.Server, arm, arm);

    [SkippableFact]
    public Task The_server_keeps_a_key_through_a_crash() => Scenarios.ServeAsync(arm);

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Run_starts_a_command_with_its_token()
    {
        await arm.EmulateChildrenAsync();

        await Scenarios.RunAsync(arm);
    }
}
