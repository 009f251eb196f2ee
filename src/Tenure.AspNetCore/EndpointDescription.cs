using System.ComponentModel;
using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.AspNetCore.Mvc.Controllers;
using Microsoft.AspNetCore.Mvc.ModelBinding;
using Microsoft.AspNetCore.Routing;

namespace Tenure.AspNetCore;

/// <summary>
/// Describes a fenced endpoint to ASP.NET Core's API explorer. All generators of OpenAPI documents read the explorer, so
/// this package needs none of them.
/// </summary>
internal static class EndpointDescription
{
    private const string AboutToken = "The leader's fencing token, such as election#42@holder.";

    private const string AboutRefusal = $"The fence refused the token. Do not send it again. The header {FenceHeaders.Problem} "
        + $"says why, and {FenceHeaders.Status} has the highest token that the fence has accepted.";

    public static void AddTo(IEndpointConventionBuilder endpoints)
    {
        try
        {
            // The description depends on what the handler and all other conventions have declared.
            endpoints.Finally(Describe);
        }
        catch (NotImplementedException)
        {
            // A builder need not support final conventions. Its endpoints are fenced all the same.
        }
    }

    /// <summary>The parameter whose attributes describe the header. No methods stand for all methods.</summary>
    public static ParameterInfo TokenFor(IReadOnlyList<string> methods) =>
        ((Action<string, string>)Signature).Method.GetParameters()[methods is not [] && !methods.Any(FencedEndpoint.IsSafe) ? 0 : 1];

    public static List<ProducesResponseTypeAttribute> MissingResponses(int[] declared, Type problem, IReadOnlyList<string> methods)
    {
        List<ProducesResponseTypeAttribute> responses = [Problem(StatusCodes.Status400BadRequest, "The fencing token cannot be read.")];
        responses.Add(Problem(StatusCodes.Status412PreconditionFailed, AboutRefusal));
        if (methods is [] || !methods.All(FencedEndpoint.IsSafe))
            responses.Add(Problem(StatusCodes.Status428PreconditionRequired, "The fencing token is missing."));
        // A success is assumed only if an endpoint declares no response at all.
        if (declared is []) responses.Insert(0, new(StatusCodes.Status200OK));
        responses.RemoveAll(response => declared.Contains(response.StatusCode));
        return responses;

        ProducesResponseTypeAttribute Problem(int status, string description) =>
            new(problem, status, "application/problem+json") { Description = description };
    }

    public static bool IsToken(string? header) => string.Equals(header, FenceHeaders.Token, StringComparison.OrdinalIgnoreCase);

    private static void Describe(EndpointBuilder endpoint)
    {
        if (endpoint.Metadata.OfType<ControllerActionDescriptor>().FirstOrDefault() is { } action)
            ActionDescriptions.Add(action, endpoint.ApplicationServices);
        else if (endpoint.Metadata.OfType<MethodInfo>().Any())
            DescribeHandler(endpoint.Metadata);
    }

    private static void DescribeHandler(IList<object> metadata)
    {
        IReadOnlyList<string> methods = metadata.OfType<IHttpMethodMetadata>().LastOrDefault()?.HttpMethods ?? [];
        // A handler that takes the token has described the header, but not what it is for.
        foreach (IParameterBindingMetadata parameter in metadata.OfType<IParameterBindingMetadata>().ToList())
        {
            if (IsToken(parameter.ParameterInfo)) metadata.Remove(parameter);
        }

        metadata.Add(new TokenParameter(TokenFor(methods)));
        // A native service may be unable to describe the type of problem details.
        MissingResponses([.. Statuses(metadata)], typeof(void), methods).ForEach(metadata.Add);
    }

    private static IEnumerable<int> Statuses(IList<object> metadata) =>
        metadata.OfType<IApiResponseMetadataProvider>().Where(response => response.Type is not null).Select(response => response.StatusCode)
            .Concat(metadata.OfType<IProducesResponseTypeMetadata>().Select(response => response.StatusCode));

    private static bool IsToken(ParameterInfo parameter) =>
        parameter.GetCustomAttributes().OfType<IFromHeaderMetadata>().Any(header => IsToken(header.Name));

    /// <summary>The explorer describes a header by the attributes of a method's parameter.</summary>
    private static void Signature(
        [FromHeader(Name = FenceHeaders.Token), Description(AboutToken), BindRequired] string required,
        [FromHeader(Name = FenceHeaders.Token), Description(AboutToken)] string? optional)
    {
    }

    private sealed class TokenParameter(ParameterInfo parameter) : IParameterBindingMetadata
    {
        string IParameterBindingMetadata.Name => FenceHeaders.Token;

        bool IParameterBindingMetadata.HasTryParse => false;

        bool IParameterBindingMetadata.HasBindAsync => false;

        ParameterInfo IParameterBindingMetadata.ParameterInfo => parameter;

        bool IParameterBindingMetadata.IsOptional => !parameter.IsDefined(typeof(BindRequiredAttribute));
    }
}
