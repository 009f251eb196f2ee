using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Hosting;

public sealed class TypeNameTests
{
    [Theory]
    [InlineData(typeof(Uri), "Uri")]
    [InlineData(typeof(List<>), "List<T>")]
    [InlineData(typeof(Dictionary<Uri, List<Guid>[]>), "Dictionary<Uri, List<Guid>[]>")]
    [InlineData(typeof(List<Uri>.Enumerator), "Enumerator")]
    [InlineData(typeof(Dictionary<Uri, Guid>.AlternateLookup<Version>), "AlternateLookup<Version>")]
    public void A_type_is_named_as_in_the_source(Type type, string name) => type.DisplayName().ShouldBe(name);

    [Fact]
    public async Task A_message_names_the_arguments_of_generic_types()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("e").UseInMemory().RunWhileLeader<Relay<Uri>>();
        using IHost host = builder.Build();

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldContain("Relay<Uri> needs a Queue<Uri> ");
    }

    public sealed class Relay<T>(Queue<T> queue) : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost) => Task.FromResult(queue);
    }
}
