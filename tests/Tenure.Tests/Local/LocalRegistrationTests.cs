using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Local;

/// <summary>How an election in a directory is added to a host, and which directories are none.</summary>
public sealed class LocalRegistrationTests : IDisposable
{
    private const string StateHome = "XDG_STATE_HOME";

    private readonly TempFolder _folder = new();
    private readonly string? _stateHome = Environment.GetEnvironmentVariable(StateHome);

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(StateHome, _stateHome);
        _folder.Dispose();
    }

    [Fact]
    public async Task An_election_without_a_directory_is_held_in_the_users_own_directory()
    {
        Environment.SetEnvironmentVariable(StateHome, _folder["state"]);
        ServiceCollection services = new();
        services.AddLeaderElection("work").UseLocal();
        await using ServiceProvider provider = services.BuildServiceProvider();

        await using Leadership leadership = await provider.GetRequiredService<ILeaderElection>().CampaignAsync();

        leadership.Token.Number.ShouldBe(1);
        Directory.Exists(Path.Combine(_folder["state"], "tenure", "work.election")).ShouldBeTrue();
        if (OperatingSystem.IsWindows()) return;
        File.GetUnixFileMode(Path.Combine(_folder["state"], "tenure"))
            .ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    [Fact]
    public async Task The_builder_names_another_directory()
    {
        ServiceCollection services = new();
        services.AddLeaderElection("work").UseLocal(_folder["elections"]);
        await using ServiceProvider provider = services.BuildServiceProvider();

        await using Leadership leadership = await provider.GetRequiredService<ILeaderElection>().CampaignAsync();

        Directory.Exists(Path.Combine(_folder["elections"], "work.election")).ShouldBeTrue();
    }

    [Theory]
    [InlineData(" ", "set a directory")]
    [InlineData("/tmp/a\nb", "control characters")]
    [InlineData("/01234567890123456789012345678901234567890123456789012345678901234567890123456789", "at most 79 bytes")]
    public async Task A_directory_that_cannot_be_one_stops_the_host_with_the_key_and_the_rule(string directory, string rule)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("work").UseLocal(directory);
        using IHost host = builder.Build();

        OptionsValidationException refused = await Should.ThrowAsync<OptionsValidationException>(host.StartAsync());

        refused.Message.ShouldContain("Election 'work', local: Directory:");
        refused.Message.ShouldContain(rule);
    }
}
