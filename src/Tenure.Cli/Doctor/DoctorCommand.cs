using System.CommandLine;
using Tenure.Cli.Clients;
using Tenure.Cli.Doctor.Checks;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Doctor;

/// <summary>Examines a cluster of etcd or <c>tenure serve</c>, and reports what will hurt.</summary>
internal static class DoctorCommand
{
    private const int DefaultLimit = 30;

    public static Command Create()
    {
        Argument<string[]?> named = new("ENDPOINTS")
        {
            Description = "Client URLs of the cluster's members, separated by commas; "
                + $"by default ${CommonOptions.EndpointsVariable}, or http://127.0.0.1:2379. "
                + "One is enough to find the others.",
            Arity = ArgumentArity.ZeroOrOne,
            CustomParser = result => result.Tokens.Count == 0 ? null : CommonOptions.List(CommonOptions.NotEmpty(result, "ENDPOINTS")),
        };
        Option<string[]?> endpoints = new("--endpoints")
        {
            Description = "The same, as for the other commands.",
            HelpName = "URL,…",
            CustomParser = result => CommonOptions.List(CommonOptions.NotEmpty(result, "--endpoints")),
        };
        Option<bool> write = new("--write")
        {
            Description = "Measure writes, too: about 25 of one new key, which is then deleted. Without this, nothing is changed.",
        };
        Option<bool> verbose = new("--verbose")
        {
            Description = "Also show the checks that passed, with their values, and why something was not checked.",
        };
        Option<int> limit = CommonOptions.Seconds(
            "--time-limit", "The timeout. After it, the results so far are reported.", 5, 600, DefaultLimit);
        Option<bool> json = CommonOptions.Json();
        var command = new Command("doctor", """
            Report the problems of a cluster, the most severe first. The exit code is 1 if there are any.

            The cluster can be etcd or tenure serve. etcdctl's environment variables apply: ETCDCTL_ENDPOINTS, ETCDCTL_USER, ETCDCTL_PASSWORD,
            ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY.
            """) { named, endpoints, write, verbose, limit, json };
        command.Validators.Add(result =>
        {
            if (result.GetResult(named) is { Tokens.Count: > 0 } && result.GetResult(endpoints) is not null)
                result.AddError("set only one of ENDPOINTS and --endpoints");
        });
        command.SetAction((parsed, cancellationToken) => RunAsync(
            EtcdctlVariables.ReadValid(Typed(parsed.GetValue(named)) ?? Typed(parsed.GetValue(endpoints))),
            parsed.GetValue(write),
            TimeSpan.FromSeconds(parsed.GetValue(limit)),
            parsed.GetValue(verbose),
            parsed.GetValue(json),
            cancellationToken));
        return command;
    }

    /// <summary>Returns null for a list that nobody typed, which the parser reports as an empty one.</summary>
    private static string[]? Typed(string[]? list) => list is { Length: > 0 } ? list : null;

    private static async Task<int> RunAsync(
        EtcdOptions options, bool mayWrite, TimeSpan limit, bool isVerbose, bool json, CancellationToken cancellationToken)
    {
        using CancellationTokenSource end = new(limit);
        using Examination examination = new(options, end.Token, cancellationToken);
        try
        {
            IReadOnlyList<Finding> findings = CheckList.Run(await examination.RunAsync(mayWrite));
            Write(findings, isVerbose, json);
            return findings.Any(DoctorReport.WillHurt) ? ExitCode.Failed : ExitCode.Done;
        }
        catch (CommandFailedException exception) when (exception.ExitCode == ExitCode.Failed)
        {
            Finding[] expired = [.. CertificateChecks.Expiry(await examination.CertificatesOnlyAsync())
                .Where(finding => finding.Severity == Severity.Broken)];
            if (expired.Length > 0) Write([.. expired.Select(finding => finding with { Check = CertificateChecks.Name })], isVerbose, json);
            throw;
        }
    }

    private static void Write(IReadOnlyList<Finding> findings, bool isVerbose, bool json)
    {
        if (json)
        {
            foreach (Finding finding in findings) Report.Json(DoctorReport.Values(finding));
        }
        else
        {
            Console.Write(DoctorReport.Text(findings, isVerbose));
        }
    }
}
