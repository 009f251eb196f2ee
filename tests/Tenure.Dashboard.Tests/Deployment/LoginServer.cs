using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OpenIddict.Abstractions;
using OpenIddict.Server.AspNetCore;
using static OpenIddict.Abstractions.OpenIddictConstants;
using static OpenIddict.Server.OpenIddictServerEvents;

namespace Tenure.Dashboard.Tests.Deployment;

/// <summary>OpenIddict as the OpenID Connect provider of one client, on loopback. Its users are the operators ada and bob.</summary>
internal sealed class LoginServer : IAsyncDisposable
{
    public const string ClientId = "shop";
    public const string ClientSecret = "the shop's secret";
    public const string Password = "an operator's password";

    private readonly WebApplication _app;

    private LoginServer(string redirectUrl)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddRouting().AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddOpenIddict().AddServer(server => Configure(server, redirectUrl));
        _app = builder.Build();
        _app.UseAuthentication();
        _app.MapGet("/authorize", ShowForm);
        _app.MapPost("/authorize", LogIn);
    }

    public string Url => _app.Urls.Single();

    public static async Task<LoginServer> StartAsync(string redirectUrl)
    {
        LoginServer server = new(redirectUrl);
        await server._app.StartAsync();
        return server;
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private static void Configure(OpenIddictServerBuilder server, string redirectUrl)
    {
        server.SetAuthorizationEndpointUris("authorize").SetTokenEndpointUris("token").RegisterScopes(Scopes.Profile);
        server.AllowAuthorizationCodeFlow().RequireProofKeyForCodeExchange();
        server.AddEphemeralEncryptionKey().AddEphemeralSigningKey();
        server.UseAspNetCore().EnableAuthorizationEndpointPassthrough().DisableTransportSecurityRequirement();

        // In this mode OpenIddict needs no database, and leaves it to these handlers to recognize the client.
        server.EnableDegradedMode();
        server.AddEventHandler<ValidateAuthorizationRequestContext>(handler => handler.UseInlineHandler(context =>
        {
            if (context.ClientId != ClientId || context.RedirectUri != redirectUrl) context.Reject(Errors.InvalidClient);
            return default;
        }));
        server.AddEventHandler<ValidateTokenRequestContext>(handler => handler.UseInlineHandler(context =>
        {
            if (context.ClientId != ClientId || context.Request.ClientSecret != ClientSecret) context.Reject(Errors.InvalidClient);
            return default;
        }));
    }

    /// <summary>The form posts the authorization request again, with the user's name and password.</summary>
    private static IResult ShowForm(HttpRequest request)
    {
        IEnumerable<string> fields = request.Query.Select(field =>
            $"""<input type="hidden" name="{WebUtility.HtmlEncode(field.Key)}" value="{WebUtility.HtmlEncode(field.Value)}">""");
        string page = $"""
            <!doctype html>
            <title>Log in</title>
            <link rel="icon" href="data:,">
            <form method="post" action="/authorize">
              {string.Concat(fields)}
              <input id="username" name="username"> <input id="password" name="password" type="password">
              <button id="log-in">Log in</button>
            </form>
            """;
        return Results.Content(page, "text/html; charset=utf-8");
    }

    private static IResult LogIn(HttpRequest request)
    {
        OpenIddictRequest login = request.HttpContext.GetOpenIddictServerRequest()!;
        if (login is not { Username: "ada" or "bob", Password: Password }) return Results.Unauthorized();

        ClaimsIdentity user = new("password");
        user.SetClaim(Claims.Subject, $"id-of-{login.Username}").SetClaim(Claims.Name, login.Username).SetClaim(Claims.Role, "operator");
        user.SetScopes(login.GetScopes()).SetDestinations(_ => [Destinations.IdentityToken]);
        return Results.SignIn(new(user), authenticationScheme: OpenIddictServerAspNetCoreDefaults.AuthenticationScheme);
    }
}
