using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Tenure.AspNetCore;

/// <summary>Holds a request's endpoint, and notices when middleware replaces it.</summary>
internal sealed class SelectedEndpoint(HttpContext context) : IEndpointFeature
{
    private PathString _selectedFor;
    private bool _wasReplaced;

    /// <summary>Whether another endpoint may have run before the present one, as before an error page.</summary>
    /// <remarks>ASP.NET Core does not say whether it has. The exception handler resets the status, and so looks like a rewriter.</remarks>
    public bool FollowsAnother => _wasReplaced || context.Features.Get<IExceptionHandlerFeature>() is not null;

    public Endpoint? Endpoint
    {
        get;
        set
        {
            // UseRewriter changes the path, and then drops the endpoint of the former one, which has not run.
            bool isRewrite = context.Request.Path.Value != _selectedFor.Value
                && context.Response.StatusCode < StatusCodes.Status400BadRequest;
            _wasReplaced |= field is not null && field != value && !isRewrite;
            _selectedFor = context.Request.Path;
            field = value;
        }
    }
}
