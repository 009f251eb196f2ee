using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore;

/// <summary>Responds with problem details (RFC 9457).</summary>
internal static class ProblemResponse
{
    /// <summary>
    /// Writes the details as the application writes all of its own. An application without such a service, or one whose
    /// service cannot write for this client, gets plain JSON. The framework could not write that in native code.
    /// </summary>
    public static async Task WriteProblemAsync(this HttpContext context, int status, string detail)
    {
        ProblemDetails problem = new() { Status = status, Title = ReasonPhrases.GetReasonPhrase(status), Detail = detail };
        context.Response.StatusCode = status;
        IProblemDetailsService? application = context.RequestServices.GetService<IProblemDetailsService>();
        if (application is not null && await application.TryWriteAsync(new() { HttpContext = context, ProblemDetails = problem })) return;
        await context.Response.WriteAsJsonAsync(
            problem, ProblemJson.Default.ProblemDetails, "application/problem+json", context.RequestAborted);
    }
}

[JsonSerializable(typeof(ProblemDetails))]
internal sealed partial class ProblemJson : JsonSerializerContext;
