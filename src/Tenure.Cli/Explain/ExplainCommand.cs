using System.CommandLine;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Explain;

/// <summary>Reads the logs of an incident, and says who led, why that changed, and which writes were stale.</summary>
internal static class ExplainCommand
{
    public static Command Create()
    {
        Argument<string[]> files = new("FILE")
        {
            Description = "The logs of the incident: of the candidates, of the backend and of what they write to. "
                + "A folder stands for all its files, and - for standard input. With --code, source code.",
            Arity = ArgumentArity.OneOrMore,
        };
        Option<string?> html = Page("--html", "Also write the explanation to this file, as a self-contained HTML page.");
        Option<string?> svg = Page("--svg", "Also draw who led when, into this file.");
        Option<bool> json = CommonOptions.Json();
        Option<bool> code = new("--code")
        {
            Description = "Read source code in C#, Go, Java or Python instead, and point at writes that a former leader could still make.",
        };
        Command command = new("explain", """
            Read logs, and say who led, why that changed, and which writes were stale.
            It reads the logs of Tenure, etcd, ZooKeeper, Kubernetes' controllers, HashiCorp's Raft, Patroni, Kafka,
            Elasticsearch and applications, also compressed, in any mix. Every finding quotes its lines, and says how
            certain it is.
            """)
        {
            files, html, svg, json, code,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(code) && (result.GetResult(html) ?? result.GetResult(svg)) is not null)
                result.AddError("--html and --svg draw who led when, which code does not show. Leave them out with --code");
        });
        command.Validators.Add(result =>
        {
            foreach (string? page in new[] { result.GetValue(html), result.GetValue(svg) })
            {
                if (page is not null && !PageFile.MayReplace(page))
                    result.AddError($"'{page}' exists and was not written by this command: name another file");
            }
        });
        command.SetAction((parsed, cancellationToken) => parsed.GetValue(code)
            ? new CodeExplainer(parsed.GetValue(json)).RunAsync(parsed.GetValue(files)!, cancellationToken)
            : new Explainer(parsed.GetValue(html), parsed.GetValue(svg), parsed.GetValue(json)).RunAsync(parsed.GetValue(files)!));
        return command;
    }

    private static Option<string?> Page(string name, string description) =>
        CommonOptions.Value(name, "FILE", description, CommonOptions.NewFile);
}
