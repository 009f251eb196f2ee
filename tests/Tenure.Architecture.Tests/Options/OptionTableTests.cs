using Microsoft.Extensions.Configuration;

namespace Tenure.Architecture.Tests;

/// <summary>An option is its property and one row. TENURE_APPROVE=1 rewrites the manual's lists from them.</summary>
public sealed class OptionTableTests
{
    private static readonly string[] WithoutTable =
    [
        // These are arguments of one call, which checks them. A host neither reads nor validates them.
        "FencedDirectoryOptions",
        "LeaderEndpointOptions",
        "SeedOptions",
        "SqlFenceOptions",
        "SqlGuardOptions",
        "StartupStepOptions",
        "TenureDashboardOptions",
        "TenureOptions",
    ];

    private static readonly string[] WithoutRow =
    [
        // A configuration cannot hold an object or a function.
        "RedisElectionOptions.Connection",
        "S3Options.ConfigureWrite",
        // The setter checks the value, and no method of the package reads a configuration.
        "AzureBlobsOptions.Prefix",
        "S3Options.Prefix",
    ];

    private static IEnumerable<OptionsClass> Tables => OptionsClass.All.Where(options => options.HasTable);

    [Fact]
    public void Every_class_of_options_has_a_table_or_a_reason() =>
        OptionsClass.All.Except(Tables).Select(options => options.Name).ShouldBe(WithoutTable, ignoreOrder: true);

    [Fact]
    public void Every_option_has_a_row_or_a_reason() => Tables
        .SelectMany(options => options.Properties.Except(options.Keys).Select(option => $"{options.Name}.{option}"))
        .ShouldBe(WithoutRow, ignoreOrder: true);

    [Fact]
    public void Every_row_sets_its_own_option() => Tables
        .SelectMany(options => options.Keys.Where(option => !CanChange(options, option)).Select(option => $"{options.Name}.{option}"))
        .ShouldBeEmpty();

    [Fact]
    public void The_reference_has_every_option() => ShouldBeCurrent("docs/reference/all-options.md", OptionsReference.Page);

    [Fact]
    public void The_sample_configuration_has_every_option() => ShouldBeCurrent("docs/appsettings.json", OptionsReference.AppSettings);

    private static void ShouldBeCurrent(string file, Func<string, string> rewrite)
    {
        string current = rewrite(Repository.Read(file));
        if (Environment.GetEnvironmentVariable("TENURE_APPROVE") == "1") File.WriteAllText(Path.Combine(Repository.Root, file), current);
        Repository.Read(file).ShouldBe(current, $"{file} differs from the options' tables and summaries. Run with TENURE_APPROVE=1.");
    }

    private static bool CanChange(OptionsClass options, string option)
    {
        string[] values = ["true", "false", "7", "00:07:07", "127.0.0.1:7", "http://host", $"{Guid.Empty}", .. options.ChoicesOf(option)];
        IConfigurationRoot samples = new ConfigurationBuilder().AddInMemoryCollection().Build();
        foreach ((int index, string value) in values.Index()) samples[$"{index}"] = value;
        samples["map:name"] = "value";

        string before = OptionsReference.ToJson(options.DefaultOf(option));
        return samples.GetChildren().Any(sample => OptionsReference.ToJson(options.Read(option, sample)) != before);
    }
}
