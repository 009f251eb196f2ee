using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Tenure.Architecture.Tests;

/// <summary>The public types and members of an assembly, one per line, as C# declares them.</summary>
internal static class PublicApi
{
    private static readonly SymbolDisplayFormat Format = new(
        SymbolDisplayGlobalNamespaceStyle.Omitted,
        SymbolDisplayTypeQualificationStyle.NameAndContainingTypesAndNamespaces,
        SymbolDisplayGenericsOptions.IncludeTypeParameters | SymbolDisplayGenericsOptions.IncludeTypeConstraints,
        SymbolDisplayMemberOptions.IncludeParameters | SymbolDisplayMemberOptions.IncludeType
            | SymbolDisplayMemberOptions.IncludeModifiers | SymbolDisplayMemberOptions.IncludeAccessibility
            | SymbolDisplayMemberOptions.IncludeConstantValue,
        parameterOptions: SymbolDisplayParameterOptions.IncludeType | SymbolDisplayParameterOptions.IncludeName
            | SymbolDisplayParameterOptions.IncludeDefaultValue | SymbolDisplayParameterOptions.IncludeModifiers
            | SymbolDisplayParameterOptions.IncludeExtensionThis,
        propertyStyle: SymbolDisplayPropertyStyle.ShowReadWriteDescriptor,
        kindOptions: SymbolDisplayKindOptions.IncludeTypeKeyword,
        miscellaneousOptions: SymbolDisplayMiscellaneousOptions.UseSpecialTypes
            | SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier);

    public static string Describe(string assembly) =>
        Join(Types(Load(assembly, MetadataImportOptions.Public).GlobalNamespace).Where(IsVisible).SelectMany(Describe));

    /// <summary>Lists the members of these types that the library can use, and its users cannot.</summary>
    public static string DescribeInternals(string assembly, params string[] types)
    {
        IAssemblySymbol symbol = Load(assembly, MetadataImportOptions.Internal);
        return Join(types.SelectMany(name => Members(symbol.GetTypeByMetadataName(name)!, member => !IsVisible(member)).Prepend(name)));
    }

    private static string Join(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));

    private static IAssemblySymbol Load(string assembly, MetadataImportOptions members)
    {
        string framework = (string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!;
        MetadataReference subject = MetadataReference.CreateFromFile(assembly);
        CSharpCompilation compilation = CSharpCompilation.Create(
            "reader",
            references: [subject, .. framework.Split(':').Select(path => MetadataReference.CreateFromFile(path))],
            options: new(OutputKind.DynamicallyLinkedLibrary, metadataImportOptions: members));
        return (IAssemblySymbol)compilation.GetAssemblyOrModuleSymbol(subject)!;
    }

    private static IEnumerable<string> Describe(INamedTypeSymbol type)
    {
        string supertypes = string.Join(", ", Supertypes(type).Select(each => each.ToDisplayString(Format.WithKindOptions(default))));
        yield return $"{Modifiers(type)}{type.ToDisplayString(Format)}{(supertypes.Length > 0 ? " : " + supertypes : "")}";
        foreach (string member in Members(type, IsVisible))
            yield return member;
    }

    private static IEnumerable<string> Members(INamedTypeSymbol type, Predicate<ISymbol> counts) => type.GetMembers()
        .Where(member => member is not INamedTypeSymbol && counts(member) && !IsAccessor(member))
        .Select(member => "    " + member.ToDisplayString(Format))
        .Order(StringComparer.Ordinal);

    private static IEnumerable<INamedTypeSymbol> Types(INamespaceOrTypeSymbol container) =>
        container.GetMembers().OfType<INamespaceOrTypeSymbol>()
            .OrderBy(each => each.MetadataName, StringComparer.Ordinal)
            .SelectMany(each => each is INamedTypeSymbol type ? Types(type).Prepend(type) : Types(each));

    private static IEnumerable<INamedTypeSymbol> Supertypes(INamedTypeSymbol type)
    {
        bool hasBase = type is { TypeKind: TypeKind.Class, BaseType.SpecialType: not SpecialType.System_Object };
        IEnumerable<INamedTypeSymbol> interfaces = type.Interfaces.Where(IsVisible).OrderBy(each => each.Name, StringComparer.Ordinal);
        return hasBase ? interfaces.Prepend(type.BaseType!) : interfaces;
    }

    private static string Modifiers(INamedTypeSymbol type) => type switch
    {
        { TypeKind: not TypeKind.Class } => "public ",
        { IsStatic: true } => "public static ",
        { IsAbstract: true } => "public abstract ",
        { IsSealed: true } => "public sealed ",
        _ => "public ",
    };

    private static bool IsAccessor(ISymbol member) => member is IMethodSymbol { AssociatedSymbol: not null };

    // Visible where it is declared, and in everything around it.
    private static bool IsVisible(ISymbol symbol) =>
        symbol.DeclaredAccessibility is Accessibility.Public or Accessibility.Protected or Accessibility.ProtectedOrInternal
        && (symbol.ContainingType is null || IsVisible(symbol.ContainingType));
}
