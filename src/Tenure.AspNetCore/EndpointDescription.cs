using System.ComponentModel;
using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.AspNetCore.Mvc.Controllers;
using Microsoft.AspNetCore.Mvc.Filters;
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

    /// <summary>MVC binds this source as a header, because it has the same id. The explorer leaves it out.</summary>
    private static readonly BindingSource UnlistedHeader =
        new(BindingSource.Header.Id, BindingSource.Header.DisplayName, isGreedy: true, isFromRequest: false);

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
        IReadOnlyList<string> methods = endpoint.Metadata.OfType<IHttpMethodMetadata>().LastOrDefault()?.HttpMethods ?? [];
        bool mayWrite = methods is [] || !methods.All(FencedEndpoint.IsSafe);
        bool alwaysWrites = methods is not [] && !methods.Any(FencedEndpoint.IsSafe);
        ParameterInfo token = ((Action<string, string>)Signature).Method.GetParameters()[alwaysWrites ? 0 : 1];

        if (endpoint.Metadata.OfType<ControllerActionDescriptor>().FirstOrDefault() is { } action) Describe(action, token, mayWrite);
        else if (endpoint.Metadata.OfType<MethodInfo>().Any()) Describe(endpoint.Metadata, token, mayWrite);
    }

    /// <summary>Describes a route handler.</summary>
    private static void Describe(IList<object> metadata, ParameterInfo token, bool mayWrite)
    {
        // A handler that takes the token has described the header, but not what it is for.
        foreach (IParameterBindingMetadata parameter in metadata.OfType<IParameterBindingMetadata>().ToList())
        {
            if (IsToken(parameter.ParameterInfo)) metadata.Remove(parameter);
        }

        metadata.Add(new TokenParameter(token));
        // A native service may be unable to describe the type of problem details.
        foreach (ProducesResponseTypeAttribute response in MissingResponses(metadata, typeof(void), mayWrite)) metadata.Add(response);
    }

    /// <summary>Describes a controller's action. The explorer reads the action, and not the metadata of its endpoint.</summary>
    private static void Describe(ControllerActionDescriptor action, ParameterInfo token, bool mayWrite)
    {
        if (action.Parameters.Any(parameter => parameter.Name == FenceHeaders.Token)) return;
        foreach (BindingInfo? taken in action.Parameters.Concat(action.BoundProperties).Select(parameter => parameter.BindingInfo))
        {
            if (taken?.BindingSource == BindingSource.Header && IsToken(taken.BinderModelName)) taken.BindingSource = UnlistedHeader;
        }

        ControllerParameterDescriptor header = new()
        {
            Name = FenceHeaders.Token,
            ParameterType = typeof(string),
            ParameterInfo = token,
            // The parameter is only for the explorer, so MVC must neither bind nor validate it.
            BindingInfo = new() { BindingSource = BindingSource.Header, RequestPredicate = _ => false },
        };
        action.Parameters = [.. action.Parameters, header];
        foreach (IFilterMetadata response in MissingResponses(action, mayWrite))
            action.FilterDescriptors = [.. action.FilterDescriptors, new(response, FilterScope.Action)];
    }

    private static IFilterMetadata[] MissingResponses(ControllerActionDescriptor action, bool mayWrite)
    {
        object[] declared = [.. action.EndpointMetadata, .. action.FilterDescriptors.Select(filter => filter.Filter)];
        // The explorer ignores the conventions of an action that declares a response, so they become declarations too.
        action.Properties.TryGetValue(typeof(ApiConventionResult), out object? found);
        IFilterMetadata[] conventional =
            found is ApiConventionResult convention && !Statuses(declared).Any() ? [.. convention.ResponseMetadataProviders] : [];
        return [.. conventional, .. MissingResponses([.. declared, .. conventional], typeof(ProblemDetails), mayWrite)];
    }

    private static List<ProducesResponseTypeAttribute> MissingResponses(IList<object> metadata, Type problem, bool mayWrite)
    {
        int[] declared = [.. Statuses(metadata)];
        List<ProducesResponseTypeAttribute> responses = [Problem(StatusCodes.Status400BadRequest, "The fencing token cannot be read.")];
        responses.Add(Problem(StatusCodes.Status412PreconditionFailed, AboutRefusal));
        if (mayWrite) responses.Add(Problem(StatusCodes.Status428PreconditionRequired, "The fencing token is missing."));
        // The explorer assumes a success only if an endpoint declares no response at all.
        if (declared is []) responses.Insert(0, new(StatusCodes.Status200OK));
        responses.RemoveAll(response => declared.Contains(response.StatusCode));
        return responses;

        ProducesResponseTypeAttribute Problem(int status, string description) =>
            new(problem, status, "application/problem+json") { Description = description };
    }

    private static IEnumerable<int> Statuses(IList<object> metadata) =>
        metadata.OfType<IApiResponseMetadataProvider>().Where(response => response.Type is not null).Select(response => response.StatusCode)
            .Concat(metadata.OfType<IProducesResponseTypeMetadata>().Select(response => response.StatusCode));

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
        string IParameterBindingMetadata.Name => FenceHeaders.Token;

        bool IParameterBindingMetadata.HasTryParse => false;

        bool IParameterBindingMetadata.HasBindAsync => false;

        ParameterInfo IParameterBindingMetadata.ParameterInfo => parameter;

        bool IParameterBindingMetadata.IsOptional => !parameter.IsDefined(typeof(BindRequiredAttribute));
    }
}
