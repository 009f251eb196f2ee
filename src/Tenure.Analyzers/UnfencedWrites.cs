using Microsoft.CodeAnalysis;

namespace Tenure.Analyzers;

/// <summary>
/// Finds writes that a former leader could make too, because the fencing token takes no part in them.
/// </summary>
internal static class UnfencedWrites
{
    public static IEnumerable<Diagnostic> Find(TypeCode code) => code.Bodies.SelectMany(body => Find(code, body));

    private static IEnumerable<Diagnostic> Find(TypeCode code, Body body)
    {
        List<(IParameterSymbol Token, IOperation Write)> forgetful = [];
        foreach (IOperation write in body.Operations.Where(operation => WriteKind.Of(operation) is not null || HasRoom(operation)))
        {
            // Where the code leads is quickly found. To follow its values takes longer.
            LeaderState leaderState = code.Leader.At(write, body.Owner);
            IParameterSymbol? forgotten = leaderState == LeaderState.Unknown ? ForgottenToken(write, body) : null;
            if (leaderState == LeaderState.Over || (leaderState == LeaderState.Unknown && forgotten is null) || !IsUnfenced(write, code))
                continue;
            if (forgotten is not null) forgetful.Add((forgotten, write));
            else yield return Diagnostic.Create(
                leaderState == LeaderState.Checked ? Rules.CheckedWrite : Rules.UnfencedWrite,
                write.Syntax.GetLocation(),
                Calls.Name(write));
        }

        foreach (IGrouping<ISymbol, IOperation> writes in forgetful.GroupBy(
            one => (ISymbol)one.Token, one => one.Write, (IEqualityComparer<ISymbol>)SymbolEqualityComparer.Default))
        {
            IEnumerable<Location> places = writes.Select(write => write.Syntax.GetLocation());
            yield return Diagnostic.Create(
                Rules.ForgottenToken, writes.Key.Locations[0], places, writes.Key.Name, Calls.Name(writes.First()));
        }
    }

    private static bool IsUnfenced(IOperation write, TypeCode code) =>
        !code.HasToken(write) && (HasRoom(write) || !WriteKind.Of(write)!.IsHarmless(write, code.Flows));

    private static bool HasRoom(IOperation operation) => Room.For(Symbols.IsFencingToken, operation) is not null;

    /// <summary>The fencing token that a function around the write accepts and uses for nothing, or only reports.</summary>
    private static IParameterSymbol? ForgottenToken(IOperation write, Body body) =>
        write.Ancestors().Select(Calls.Function).Append(body.Owner as IMethodSymbol)
            .SelectMany(function => function?.Parameters ?? []).FirstOrDefault(parameter => parameter.Type.IsFencingToken()) is { } token
        && !body.Operations.Any(operation =>
            SymbolEqualityComparer.Default.Equals(operation.Named(), token) && !Calls.IsPartOfMessage(operation))
            ? token
            : null;
}
