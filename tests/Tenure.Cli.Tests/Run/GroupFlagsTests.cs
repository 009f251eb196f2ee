using Tenure.Cli.Partitions;

namespace Tenure.Cli.Tests.Run;

public sealed class GroupFlagsTests
{
    [Theory]
    [InlineData("run g --partitions 0 -- true", "--partitions '0': it must be a whole number from 1 to 256")]
    [InlineData("run g --partitions 257 -- true", "--partitions '257': it must be a whole number from 1 to 256")]
    [InlineData("run g --at-most some -- true", "--at-most 'some': it must be a whole number from 1 to 250")]
    [InlineData("run g --partitions 2 --at-most 1 -- true", "--partitions and --at-most exclude each other")]
    [InlineData("run g --schedule @daily --partitions 2 -- true", "--partitions and --schedule exclude each other")]
    [InlineData("run g --at-most 2 --no-wait -- true", "--at-most and --no-wait exclude each other")]
    [InlineData("run g --partitions 2 --preference standby -- true", "--partitions and --preference exclude each other")]
    [InlineData("run g --partitions 2 --fence-table f -- true", "--partitions and --fence-table exclude each other")]
    [InlineData("run g --partitions 2 --attempts 2 -- true", "--attempts works only with --schedule")]
    [InlineData("run g --settle-time 5 -- true", "--settle-time works only with --partitions")]
    [InlineData("run g --drain-timeout 5 -- true", "--drain-timeout works only with --schedule, --partitions or --at-most")]
    [InlineData("partitions g --drain a --grow 3", "set only one of --drain and --grow")]
    [InlineData("partitions g --reset --watch", "set only one of --reset and --watch")]
    [InlineData("partitions g --seat 3", "--seat works only with --drain, --resume or --choose")]
    [InlineData("partitions g --grow 32769", "--grow '32769': it must be a whole number from 1 to 32768")]
    [InlineData("partitions g --raise-above 0", "--raise-above '0': it must be the number of a token, from 1 to")]
    [InlineData("partitions g --choose web-1", "--choose 'web-1': it must be a partition's number and a member's name")]
    public void One_line_names_the_flag_and_the_rule(string typed, string expected)
    {
        CommandLine.Parse(typed.Split(' '), out string? problem);

        problem.ShouldStartWith(expected);
    }

    [Fact]
    public void The_shell_completes_the_command_and_its_flags()
    {
        CommandLine.Parse(["parti"], out _).GetCompletions().Select(item => item.Label).ShouldContain("partitions");
        CommandLine.Parse(["partitions", "g", "--dr"], out _).GetCompletions().Select(item => item.Label).ShouldContain("--drain");
    }

    [Fact]
    public void A_list_of_partitions_has_ranges_and_a_limit()
    {
        GroupView.Ranges([0, 1, 2, 5, 7, 8]).ShouldBe("0-2,5,7-8");
        GroupView.Ranges([.. Enumerable.Range(0, 100).Select(each => 1000 + (2 * each))]).ShouldEndWith(",1018 and 90 more");
    }
}
