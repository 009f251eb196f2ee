using System.Reflection;
using System.Xml.Linq;
using Microsoft.Extensions.Configuration;

namespace Tenure.Architecture.Tests;

/// <summary>A public class of options in a built library, with its internal table and its XML comments.</summary>
internal sealed class OptionsClass(Type type)
{
    private static readonly string[] Libraries =
    [
        .. Repository.Projects.Where(project => File.ReadAllText(project.Value).Contains("<PackageId>", StringComparison.Ordinal))
            .Select(project => project.Key == "Tenure" ? "Tenure.Elections" : project.Key)
            .Where(library => File.Exists(ApprovedApi(library)))
            .Order(StringComparer.Ordinal),
    ];

    private static readonly ILookup<string, XElement> Comments = Libraries
        .SelectMany(library => XDocument.Load(CommentFile(library), LoadOptions.PreserveWhitespace).Descendants("member"))
        .ToLookup(member => member.Attribute("name")!.Value);

    private readonly Type? _table = type.GetInterface("IOptionTable");

    public static IReadOnlyList<OptionsClass> All { get; } =
    [
        .. from library in Libraries
           from name in Comments.Select(member => member.Key).Order(StringComparer.Ordinal)
           where Regex.IsMatch(name, @"^T:[\w.]+Options$")
           let found = Assembly.LoadFrom(Repository.Assembly(library)).GetType(name[2..])
           where found is { IsPublic: true }
           select new OptionsClass(found),
    ];

    public string Name => type.Name;

    public bool HasTable => _table is not null;

    /// <summary>The names in the table, in its order; none without a table.</summary>
    public IEnumerable<string> Keys => HasTable ? Rows(Create()).Select(KeyOf) : [];

    public IEnumerable<string> Properties => type.GetProperties().Select(property => property.Name);

    public string Summary => SummaryOfMember($"T:{type.FullName}");

    public string SummaryOf(string option) => SummaryOfMember($"P:{type.GetProperty(option)!.DeclaringType}.{option}");

    /// <summary>This class, or the base class that the option is inherited from.</summary>
    public string DeclarerOf(string option) => type.GetProperty(option)!.DeclaringType!.Name;

    public object? DefaultOf(string option) => type.GetProperty(option)!.GetValue(Create());

    /// <summary>The values of an option whose type is an enum, and otherwise none.</summary>
    public string[] ChoicesOf(string option)
    {
        Type declared = type.GetProperty(option)!.PropertyType;
        Type value = Nullable.GetUnderlyingType(declared) ?? declared;
        return value.IsEnum ? Enum.GetNames(value) : [];
    }

    /// <summary>The option's value after its row has read a section.</summary>
    public object? Read(string option, IConfigurationSection section)
    {
        object options = Create();
        object row = Rows(options).Single(each => KeyOf(each) == option);
        row.GetType().GetMethod("TryRead")!.Invoke(row, [section]);
        return type.GetProperty(option)!.GetValue(options);
    }

    private object Create() => Activator.CreateInstance(type, nonPublic: true)!;

    private IEnumerable<object> Rows(object options) => (IEnumerable<object>)_table!.GetProperty("Settings")!.GetValue(options)!;

    private static string KeyOf(object row) => (string)row.GetType().GetProperty("Key")!.GetValue(row)!;

    private static string ApprovedApi(string library) =>
        Path.Combine(Repository.Root, $"tests/Tenure.Architecture.Tests/Approved/{library}.txt");

    private static string CommentFile(string library) => Path.ChangeExtension(Repository.Assembly(library), ".xml");

    /// <summary>A member's summary, as one line of Markdown.</summary>
    private static string SummaryOfMember(string member)
    {
        XElement comment = Comments[member].Single();
        if (comment.Element("inheritdoc") is { } inherited) return SummaryOfMember(inherited.Attribute("cref")!.Value);
        return Regex.Replace(string.Concat(comment.Element("summary")!.Nodes().Select(ToMarkdown)), @"\s+", " ").Trim();
    }

    private static string ToMarkdown(XNode node)
    {
        if (node is not XElement element) return ((XText)node).Value;
        if (element.Attribute("cref")?.Value is not { } target) return $"`{element.Value}`";
        string[] names = target.Split('(')[0].Split('.');
        bool needsItsType = target[0] is 'P' or 'M' && !names[^2].EndsWith("Options", StringComparison.Ordinal);
        return needsItsType ? $"`{names[^2]}.{names[^1]}`" : $"`{names[^1]}`";
    }
}
