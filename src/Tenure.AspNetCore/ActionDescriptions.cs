using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.Abstractions;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.AspNetCore.Mvc.Controllers;
using Microsoft.AspNetCore.Mvc.Formatters;
using Microsoft.AspNetCore.Mvc.ModelBinding;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore;

/// <summary>
/// Adds the header and the responses to the API explorer's descriptions of fenced MVC actions. The actions must stay as
/// they are, because MVC handles requests with the same objects, and shows them to filters.
/// </summary>
internal sealed class ActionDescriptions(ModelMetadataProvider models) : IApiDescriptionProvider
{
    /// <summary>
    /// A convention cannot register a service, so this provider joins the explorer's private list. If a version of
    /// ASP.NET Core has no such field, only the description is lost.
    /// </summary>
    private static readonly FieldInfo? Providers =
        typeof(ApiDescriptionGroupCollectionProvider).GetField("_apiDescriptionProviders", BindingFlags.Instance | BindingFlags.NonPublic);

    private static readonly Lock Gate = new();

    [ThreadStatic]
    private static bool _isResolving;

    private readonly ConditionalWeakTable<ActionDescriptor, object?> _fenced = [];

    int IApiDescriptionProvider.Order => int.MaxValue;

    public static void Add(ControllerActionDescriptor action, IServiceProvider services)
    {
        if (action.GetProperty<ApiDescriptionActionData>() is null || Explorer(services) is not { } explorer) return;
        if (services.GetService<IModelMetadataProvider>() is not ModelMetadataProvider models) return;
        lock (Gate)
        {
            if (Providers?.GetValue(explorer) is not IApiDescriptionProvider[] providers) return;
            if (providers.OfType<ActionDescriptions>().FirstOrDefault() is not { } own)
            {
                own = new(models);
                Providers.SetValue(explorer, providers.Append(own).ToArray());
            }

            own._fenced.AddOrUpdate(action, null);
        }
    }

    void IApiDescriptionProvider.OnProvidersExecuting(ApiDescriptionProviderContext context)
    {
        // The explorer may build the endpoints during this pass, so only the second pass is sure to include this provider.
    }

    void IApiDescriptionProvider.OnProvidersExecuted(ApiDescriptionProviderContext context)
    {
        foreach (ApiDescription description in context.Results.Where(result => _fenced.TryGetValue(result.ActionDescriptor, out _)))
        {
            string[] methods = description.HttpMethod is { } method ? [method] : [];
            AddHeader(description.ParameterDescriptions, EndpointDescription.TokenFor(methods));
            int[] declared = [.. description.SupportedResponseTypes.Select(response => response.StatusCode)];
            EndpointDescription.MissingResponses(declared, typeof(ProblemDetails), methods)
                .ForEach(response => description.SupportedResponseTypes.Add(Describe(response)));
        }
    }

    private static ApiDescriptionGroupCollectionProvider? Explorer(IServiceProvider services)
    {
        // The constructor of another provider may read the endpoints, which builds them again.
        if (_isResolving) return null;
        _isResolving = true;
        try
        {
            return services.GetService<IApiDescriptionGroupCollectionProvider>() as ApiDescriptionGroupCollectionProvider;
        }
        catch (Exception)
        {
            // Requests do not need the explorer. Whoever asks for a document gets the same exception.
            return null;
        }
        finally
        {
            _isResolving = false;
        }
    }

    private void AddHeader(IList<ApiParameterDescription> parameters, ParameterInfo token)
    {
        // An action that takes the token has described the header, but not what it is for.
        foreach (ApiParameterDescription parameter in parameters.ToList())
        {
            if (parameter.Source == BindingSource.Header && EndpointDescription.IsToken(parameter.Name)) parameters.Remove(parameter);
        }

        ModelMetadata model = models.GetMetadataForParameter(token);
        parameters.Add(new()
        {
            Name = FenceHeaders.Token,
            Source = BindingSource.Header,
            Type = typeof(string),
            ModelMetadata = model,
            IsRequired = model.IsBindingRequired,
            ParameterDescriptor =
                new ControllerParameterDescriptor { Name = FenceHeaders.Token, ParameterType = typeof(string), ParameterInfo = token },
        });
    }

    private ApiResponseType Describe(IApiResponseMetadataProvider response)
    {
        MediaTypeCollection formats = [];
        response.SetContentTypes(formats);
        return new()
        {
            StatusCode = response.StatusCode,
            Description = response.Description,
            Type = response.Type,
            ModelMetadata = response.Type is { } type && type != typeof(void) ? models.GetMetadataForType(type) : null,
            ApiResponseFormats = [.. formats.Select(format => new ApiResponseFormat { MediaType = format })],
        };
    }
}
