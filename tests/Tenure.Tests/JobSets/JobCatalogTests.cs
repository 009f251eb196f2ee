using Tenure.Jobs;

namespace Tenure.Tests.JobSets;

public sealed class JobCatalogTests
{
    [Fact]
    public async Task Names_that_replicas_add_together_fill_several_pages()
    {
        using LeaderElection election = LeaderElection.CreateInMemory("shop", new InMemoryElections());
        JobCatalog catalog = new(election);
        string[] names = [.. Enumerable.Range(0, 1000).Select(number => $"{number}".PadRight(200, 'ü'))];

        await Task.WhenAll(Task.Run(() => catalog.AddAsync(names[..700], default)), catalog.AddAsync(names[300..], default));
        await catalog.RemoveAsync(names[200..800], default);

        (await catalog.ReadNamesAsync(default)).ShouldBe([.. names[..200], .. names[800..]], ignoreOrder: true);
    }
}
