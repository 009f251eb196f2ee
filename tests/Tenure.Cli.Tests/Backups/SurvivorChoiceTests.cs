using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Store;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Backups;

public sealed class SurvivorChoiceTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_term_decides_then_the_index_and_then_an_intact_directory()
    {
        CommandOutput output = await ChooseAsync(
            Save("deposed", term: 2, index: 30, writes: 20),
            Save("behind", term: 3, index: 11, writes: 5),
            Save("damaged", term: 3, index: 12, writes: 5, isPartial: true),
            Save("zürich", term: 3, index: 12, writes: 5),
            Save("equal", term: 3, index: 12, writes: 5));

        output.ExitCode.ShouldBe(0);
        output.Text.ShouldContain("choose member zürich of");
        output.ErrorLines.ShouldHaveSingleItem().ShouldContain("comes from a damaged directory");
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task One_log_gets_a_warning_and_its_name_stays_text()
    {
        File.Move(Save("a\e[2J", term: 3, index: 12, writes: 5), _folder["backup"]);
        File.Copy(_folder["backup"], _folder["copy"]);

        CommandOutput output = await ChooseAsync(_folder["backup"], _folder["copy"]);

        output.Text.ShouldContain("choose member a\uFFFD[2J of");
        output.ErrorLines.ShouldHaveSingleItem().ShouldContain("only one member");
    }

    [Theory]
    [InlineData(2, 5, "the cluster that clients used last")]
    [InlineData(1, 6, "have different data")]
    public async Task Different_histories_are_refused(ulong cluster, int writes, string reason)
    {
        CommandOutput output = await ChooseAsync(Save("a", term: 3, index: 12, writes: 5), Save("b", term: 3, index: 12, writes, cluster));

        output.ExitCode.ShouldBe(2);
        output.ErrorLines.ShouldHaveSingleItem().ShouldContain(reason);
    }

    private static Task<CommandOutput> ChooseAsync(params string[] files) => TenureCommand.RunAsync(["backup", "choose", .. files]);

    private string Save(string name, ulong term, ulong index, int writes, ulong cluster = 1, bool isPartial = false)
    {
        StoreMachine store = new();
        for (int i = 0; i < writes; i++) store.Apply(new PutCommand(Bytes.Utf8("key"), Bytes.Empty));
        BackupSource source = new(name, new LogPosition(new Term(term), new LogIndex(index)), isPartial);
        BackupHeader header = new(cluster, store.Root.Revision, IsFinal: false);
        File.WriteAllBytes(_folder[name], [.. BackupFile.Parts(header, store.Root, source).SelectMany(part => part)]);
        return _folder[name];
    }
}
