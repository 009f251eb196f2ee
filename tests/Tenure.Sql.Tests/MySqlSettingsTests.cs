namespace Tenure.Sql.Tests;

public sealed class MySqlSettingsTests
{
    [Theory]
    [InlineData("5.5.5-10.11.14-MariaDB-0+deb12u2", true)]
    [InlineData("10.6.18-MariaDB", true)]
    [InlineData("11.4.2-MariaDB-ubu2404", true)]
    [InlineData("12.0.2-MariaDB-log", true)]
    [InlineData("5.5.5-10.11.7-MariaDB", false)]
    [InlineData("10.10.7-MariaDB", false)]
    [InlineData("11.3.2-MariaDB", false)]
    [InlineData("8.4.6", false)]
    [InlineData("5.5.30 (ProxySQL)", false)]
    public void Only_a_server_that_is_known_to_have_a_variable_is_asked_for_it(string version, bool hasIt) =>
        MySqlSettings.ListUnfit(version).Contains("@@innodb_snapshot_isolation", StringComparison.Ordinal).ShouldBe(hasIt);
}
