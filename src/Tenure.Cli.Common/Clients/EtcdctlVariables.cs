using Microsoft.Extensions.Options;
using Tenure.Cli.Parsing;
using Tenure.Etcd;
using Tenure.Wire.Etcd;

namespace Tenure.Cli.Clients;

/// <summary>
/// Reads the environment variables of etcd's own client. Every variable that would change the server or the security of
/// the connection is either supported or refused with one line. None is ignored.
/// </summary>
/// <param name="variable">Returns the value of an environment variable, or null.</param>
internal sealed class EtcdctlVariables(Func<string, string?> variable)
{
    private static readonly string[] Certificates = ["ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"];

    /// <summary>Returns valid options from the variables of this process, and from endpoints that were typed, or null.</summary>
    /// <exception cref="CommandFailedException">An option is not valid. The message names it and the rule.</exception>
    public static EtcdOptions ReadValid(string[]? typed) => Checked(new EtcdctlVariables(Environment.GetEnvironmentVariable).Read(typed));

    /// <summary>Reads and checks only the variables for TLS.</summary>
    /// <exception cref="CommandFailedException">A variable or a file is not valid.</exception>
    public static EtcdOptions OfCertificates(string[] endpoints) => Checked(
        new EtcdctlVariables(name => name is "ETCDCTL_USER" or "ETCDCTL_AUTH_JWT_TOKEN" ? null : Environment.GetEnvironmentVariable(name))
            .Read(endpoints));

    /// <summary>Returns the reason for a refusal of an operator's request, and what to do if it needs a user.</summary>
    public static string Explain(EtcdException refusal) =>
        refusal.Status == EtcdErrors.UserEmpty || refusal.Status == EtcdErrors.PermissionDenied
            ? $"{refusal.Status.Message}; set ETCDCTL_USER=NAME:PASSWORD to a user with the role root"
            : refusal.Status.Message;

    private static EtcdOptions Checked(EtcdOptions options)
    {
        try
        {
            return options.ThrowIfBroken();
        }
        catch (OptionsValidationException exception)
        {
            throw new UsageException(string.Join("; ", exception.Failures));
        }
    }

    /// <summary>Returns the options for the cluster and the user.</summary>
    /// <param name="typed">The endpoints from the command line, or null.</param>
    public EtcdOptions Read(string[]? typed)
    {
        if (Text("ETCDCTL_AUTH_JWT_TOKEN") is not null)
            throw new UsageException(
                "ETCDCTL_AUTH_JWT_TOKEN: a token would expire while the leader leads; set ETCDCTL_USER instead, and unset this variable");
        (string? user, string? password) = User();
        var etcd = new EtcdOptions
        {
            UserName = user,
            Password = password,
            TrustedCaFile = Text("ETCDCTL_CACERT"),
            CertificateFile = Text("ETCDCTL_CERT"),
            KeyFile = Text("ETCDCTL_KEY"),
        };
        string? tlsRequirement = RequiresTls();
        foreach (string endpoint in typed ?? Endpoints() ?? [tlsRequirement is null ? "http://127.0.0.1:2379" : "127.0.0.1:2379"])
            etcd.Endpoints.Add(
                tlsRequirement is null || endpoint.Contains("://", StringComparison.Ordinal) ? endpoint : "https://" + endpoint);

        if (tlsRequirement is not null
            && etcd.Endpoints.Any(endpoint => endpoint.StartsWith("http://", StringComparison.OrdinalIgnoreCase)))
            throw new UsageException($"{tlsRequirement} means TLS, so no endpoint may begin with http://");
        if (Flag("ETCDCTL_INSECURE_SKIP_TLS_VERIFY") == true
            && etcd.Endpoints.Any(endpoint => endpoint.StartsWith("https://", StringComparison.OrdinalIgnoreCase)))
            throw new UsageException("ETCDCTL_INSECURE_SKIP_TLS_VERIFY: the servers' certificates are always verified; "
                + "set ETCDCTL_CACERT to the certificate of the authority that signed them, and unset this variable");
        return etcd;
    }

    private string[]? Endpoints()
    {
        if (Text("ETCDCTL_DISCOVERY_SRV") is not null)
            throw new UsageException("ETCDCTL_DISCOVERY_SRV: members are not looked up in the DNS; set --endpoints instead");
        return CommonOptions.List(PlaceVariable.Read(CommonOptions.EndpointsVariable));
    }

    /// <summary>
    /// Reads the user and the password. If the password has its own variable, the other variable is only the name. A
    /// password without a name is an error.
    /// </summary>
    public (string? User, string? Password) User()
    {
        if (Text("ETCDCTL_USER") is not { } user) return default;
        if (Text("ETCDCTL_PASSWORD") is { } password) return (user, password);
        return user.Split(':', 2) is [var name, var rest]
            ? (name, rest)
            : throw new UsageException("ETCDCTL_USER: write NAME:PASSWORD, or set the password in ETCDCTL_PASSWORD");
    }

    /// <summary>The variable that makes etcd's client use TLS for an endpoint without a scheme.</summary>
    private string? RequiresTls() =>
        Flag("ETCDCTL_INSECURE_TRANSPORT") == false ? "ETCDCTL_INSECURE_TRANSPORT"
        : Text("ETCDCTL_DISCOVERY_SRV") is not null && Flag("ETCDCTL_INSECURE_DISCOVERY") == false ? "ETCDCTL_INSECURE_DISCOVERY"
        : Certificates.FirstOrDefault(name => Text(name) is not null);

    /// <summary>Reads a true or false value in Go's spellings.</summary>
    private bool? Flag(string name) => Text(name) is not { } value ? null
        : CommonOptions.ParseSwitch(value) ?? throw new UsageException($"{name} '{value}': it must be true or false");

    /// <summary>Reads a variable. As for etcd's client, an empty value counts as not set.</summary>
    private string? Text(string name) => variable(name) is { Length: > 0 } text ? text : null;
}
