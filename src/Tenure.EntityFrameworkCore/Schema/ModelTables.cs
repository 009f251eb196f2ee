using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations.Operations;

namespace Tenure.EntityFrameworkCore;

/// <summary>The declaration of <c>HasTenureTables</c> as an annotation: <c>version=1; fences=tenure_fence; fence=report</c>.</summary>
/// <remarks>
/// Users keep this text in their model snapshots, so it is a stored format. Names are percent-encoded. The text only decides
/// whether a new migration needs the script. The migration stores that as SQL, so no upgrade of Tenure can change it.
/// </remarks>
internal static class ModelTables
{
    public const string Annotation = "Tenure:Tables";

    private const string Separator = "; ";

    public static bool AreDeclaredIn(IReadOnlyModel model) => model[Annotation] is not null;

    /// <remarks>A table with the default name has a part too, so that a return to that name is an addition.</remarks>
    public static string Format(TenureTables tables)
    {
        List<string> parts =
        [
            $"version={TenureTables.Version}",
            Part("schema", tables.ElectionSchema),
            Part("elections", tables.ElectionTable),
            Part("fences", tables.FenceTable),
            .. tables.Fences.Select(name => Part("fence", name)).Order(StringComparer.Ordinal),
            .. tables.Groups.Select(name => Part("group", name)).Order(StringComparer.Ordinal),
        ];
        if (tables.GrantTo is not null) parts.Add(Part("grant", tables.GrantTo));
        return string.Join(Separator, parts);
    }

    /// <summary>Whether the target declares something that the source lacks. No migration removes a table or a fence.</summary>
    public static bool HasAdditions(IReadOnlyModel? source, IReadOnlyModel? target) =>
        PartsOf(target).Except(PartsOf(source)).Any();

    /// <summary>Ignores the settings that this database lacks, because tests often run a model on another database.</summary>
    /// <exception cref="ArgumentException">A name is not valid in this database.</exception>
    /// <exception cref="NotSupportedException">Tenure has no tables for this database.</exception>
    public static SqlOperation Creation(IReadOnlyModel model, string providerName)
    {
        SqlProvider provider = Providers.Find(providerName)
            ?? throw new NotSupportedException($"Tenure's tables cannot be created: {Providers.Unsupported(providerName)}");
        ILookup<string, string?> values = PartsOf(model).Select(part => part.Split('='))
            .ToLookup(pair => pair[0], pair => pair is [_, string value] ? Uri.UnescapeDataString(value) : null);
        TenureTables tables = new()
        {
            ElectionSchema = provider.HasElectionSchema ? values["schema"].Single() : null,
            ElectionTable = values["elections"].Single(),
            FenceTable = values["fences"].Single()!,
            Fences = [.. values["fence"].Cast<string>()],
            Groups = [.. values["group"].Cast<string>()],
            GrantTo = provider.HasUsers ? values["grant"].SingleOrDefault() : null,
        };
        return new SqlOperation { Sql = tables.Script(provider.Dialect) };
    }

    private static string Part(string key, string? value) => value is null ? key : $"{key}={Uri.EscapeDataString(value)}";

    private static string[] PartsOf(IReadOnlyModel? model) => (model?[Annotation] as string)?.Split(Separator) ?? [];
}
