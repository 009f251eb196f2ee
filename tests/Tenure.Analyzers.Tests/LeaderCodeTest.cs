using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp.Testing;
using Microsoft.CodeAnalysis.Testing;

namespace Tenure.Analyzers.Tests;

/// <summary>
/// Compiles code with the analyzers, and compares their findings with those marked in the code: <c>[|…|]</c> for
/// TEN0001,
/// <c>{|TEN0002:…|}</c> for others.
/// </summary>
internal sealed class LeaderCodeTest<TFix> : CSharpCodeFixTest<LeaderWorkAnalyzer, TFix, DefaultVerifier>
    where TFix : CodeFixProvider, new()
{
    private const string Usings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Threading;
        global using System.Threading.Tasks;
        global using Tenure;
        """;

    /// <summary>The libraries that this test runs with.</summary>
    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(':')
            .Where(path => path != typeof(Analysis).Assembly.Location)
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    public LeaderCodeTest()
        : this(withEntityFramework: false)
    {
    }

    /// <param name="withEntityFramework">Whether the code references Tenure.EntityFrameworkCore, which changes the findings.</param>
    public LeaderCodeTest(bool withEntityFramework)
    {
        ReferenceAssemblies = new ReferenceAssemblies("net11.0");
        TestState.AdditionalReferences.AddRange(
            References.Where(library => withEntityFramework || Path.GetFileName(library.Display) != "Tenure.EntityFrameworkCore.dll"));
        TestState.Sources.Add(("Usings.cs", Usings));
        MarkupOptions = MarkupOptions.UseFirstDescriptor;
    }
}
