using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Tenure.Mutants.Compilation;

namespace Tenure.Mutants.Tests;

/// <summary>If two mutants of a shared compilation were on at once, the proof of one could find the other.</summary>
public sealed class SwitchTests
{
    private const string Source = """
        public class Digits
        {
            string _text = "0";
            public Digits() => Add(1);
            void Add(int digit) => _text += digit;
            int Property => 2;
            int Accessor { get => 3; }
            public override string ToString() { return _text + Property + Accessor + 4 + 5; }
        }
        """;

    [Fact]
    public void Only_the_mutant_that_is_on_changes_the_code()
    {
        string[] mutants = ["1", "2", "3", "4", "5"];

        ProductAssembly shared = Compile(
            SwitchedFile.Combine(Parse(Source), mutants.Select(digit => (digit, Parse(Source.Replace(digit, "9"))))));

        mutants.Select(mutant => Run(MutantSwitch.TurnOn(shared, mutant))).ShouldBe(["092345", "019345", "012945", "012395", "012349"]);
        Run(shared).ShouldBe("012345");
    }

    [Theory]
    [InlineData("=> _text += digit;", "{ }", true)]
    [InlineData("0", "9", false)]
    [InlineData("int digit", "long digit", false)]
    public void Only_a_change_of_a_body_can_be_switched(string text, string replacement, bool expected) =>
        SwitchedFile.ChangesOnlyBodies(Parse(Source), Parse(Source.Replace(text, replacement))).ShouldBe(expected);

    private static SyntaxTree Parse(string source) => CSharpSyntaxTree.ParseText(source);

    private static string? Run(ProductAssembly assembly) => Assembly.Load(assembly.Image).CreateInstance("Digits")!.ToString();

    private static ProductAssembly Compile(string source)
    {
        using MemoryStream image = new();
        CSharpCompilation compilation = CSharpCompilation.Create(
            "Digits",
            [Parse(source), Parse(MutantSwitch.Source)],
            [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)],
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        compilation.Emit(image).Diagnostics.ShouldBeEmpty();
        return new ProductAssembly("Digits", image.ToArray());
    }
}
