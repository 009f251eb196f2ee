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

    private static void Describe(EndpointBuilder endpoint)
    {
        bool[] areSafe = [.. endpoint.Metadata.OfType<IHttpMethodMetadata>().LastOrDefault()?.HttpMethods.Select(FencedEndpoint.IsSafe) ?? []];
        bool mayWrite = areSafe is [] || areSafe.Contains(false);
        bool alwaysWrites = areSafe is not [] && !areSafe.Contains(true);
        ParameterInfo token = ((Action<string, string>)Signature).Method.GetParameters()[alwaysWrites ? 0 : 1];

        if (endpoint.Metadata.OfType<ControllerActionDescriptor>().FirstOrDefault() is { } action) Describe(action, token, mayWrite);
        else if (endpoint.Metadata.OfType<MethodInfo>().Any()) Describe(endpoint.Metadata, token, mayWrite);
    }

    /// <summary>Describes a route handler.</summary>
    private static void Describe(IList<object> metadata, ParameterInfo token, bool mayWrite)
    {
        // A handler that takes the token has described the header, but not what it is for.
        foreach (IParameterBindingMetadata taken in metadata.OfType<IParameterBindingMetadata>().Where(p => IsToken(p.ParameterInfo)).ToList())
            metadata.Remove(taken);
        metadata.Add(new TokenParameter(token));
        foreach (ProducesResponseTypeMetadata response in MissingResponses(metadata, mayWrite)) metadata.Add(response);
    }

    /// <summary>Describes a controller's action. The explorer reads the action, and not the metadata of its endpoint.</summary>
    private static void Describe(ControllerActionDescriptor action, ParameterInfo token, bool mayWrite)
    {
        bool takesToken = action.Parameters.Concat(action.BoundProperties).Any(parameter =>
            parameter.BindingInfo is { } binding && binding.BindingSource == BindingSource.Header && IsToken(binding.BinderModelName));
        if (!takesToken)
        {
            // MVC binds this parameter too, but passes a method only the arguments that it declares.
            BindingInfo header = new() { BindingSource = BindingSource.Header, BinderModelName = FenceHeaders.Token };
            action.Parameters =
            [
                .. action.Parameters,
                new ControllerParameterDescriptor
                {
                    Name = FenceHeaders.Token, ParameterType = typeof(string), ParameterInfo = token, BindingInfo = header,
                },
            ];
        }

        action.Properties.TryGetValue(typeof(ApiConventionResult), out object? convention);
        IEnumerable<object> declared = action.EndpointMetadata
            .Concat(action.FilterDescriptors.Select(filter => filter.Filter))
            .Concat((convention as ApiConventionResult)?.ResponseMetadataProviders ?? []);
        action.EndpointMetadata = [.. action.EndpointMetadata, .. MissingResponses(declared, mayWrite)];
    }

    private static List<ProducesResponseTypeMetadata> MissingResponses(IEnumerable<object> metadata, bool mayWrite)
    {
        int[] declared =
        [
            .. metadata.OfType<IProducesResponseTypeMetadata>().Select(response => response.StatusCode),
            .. metadata.OfType<IApiResponseMetadataProvider>().Where(response => response.Type is not null).Select(response => response.StatusCode),
        ];
        List<ProducesResponseTypeMetadata> responses =
        [
            Problem(StatusCodes.Status400BadRequest, "The fencing token cannot be read."),
            Problem(
                StatusCodes.Status412PreconditionFailed,
                $"The fence refused the token. Do not send it again. The header {FenceHeaders.Problem} says why, "
                + $"and {FenceHeaders.Status} has the highest token that the fence has accepted."),
        ];
        if (mayWrite) responses.Add(Problem(StatusCodes.Status428PreconditionRequired, "The fencing token is missing."));
        // The explorer assumes a success only if an endpoint declares no response at all.
        if (declared is []) responses.Insert(0, new(StatusCodes.Status200OK, typeof(void)));
        responses.RemoveAll(response => declared.Contains(response.StatusCode));
        return responses;
    }

    /// <summary>The response names no type, because a native service may be unable to describe <see cref="ProblemDetails"/>.</summary>
    private static ProducesResponseTypeMetadata Problem(int status, string description) =>
        new(status, typeof(void), ["application/problem+json"]) { Description = description };

    private static bool IsToken(ParameterInfo parameter) =>
        parameter.GetCustomAttributes().OfType<IFromHeaderMetadata>().Any(header => IsToken(header.Name));

    private static bool IsToken(string? header) => string.Equals(header, FenceHeaders.Token, StringComparison.OrdinalIgnoreCase);

    /// <summary>The explorer describes a header by the attributes of a method's parameter.</summary>
    private static void Signature(
        [FromHeader(Name = FenceHeaders.Token), Description(AboutToken), BindRequired] string required,
        [FromHeader(Name = FenceHeaders.Token), Description(AboutToken)] string? optional)
    {
    }

    private sealed class TokenParameter(ParameterInfo parameter) : IParameterBindingMetadata
    {
        public string Name => FenceHeaders.Token;

        public bool HasTryParse => false;

        public bool HasBindAsync => false;

        public ParameterInfo ParameterInfo => parameter;

        public bool IsOptional => !parameter.IsDefined(typeof(BindRequiredAttribute));
    }
}
