using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Manual.Tests.Work;

/// <summary>Runs the examples of docs/library/existing-service.md unchanged.</summary>
public sealed class ExistingServicePageTests : IDisposable
{
    private readonly ShopDatabase _shop = new();
    private readonly Bank _bank = new();

    public void Dispose()
    {
        _bank.Dispose();
        _shop.Dispose();
    }

    [Fact]
    public void The_examples_are_the_code_of_tests() => new ManualPage("docs/library/existing-service.md")
        .ShouldHaveItsCodeIn("tests/Tenure.Manual.Tests/Work/ExistingServicePageTests.cs");

    [Fact]
    public async Task The_next_leader_finds_the_catalog_loaded_and_repeats_a_payment_with_its_key()
    {
        await _shop.AddAsync(new Invoice(1), new Invoice(2));
        await using WebApplication first = await StartAsync();
        await Eventually.IsTrueAsync("the bank has the first payment", () => !_bank.Keys.IsEmpty);
        await using WebApplication next = await StartAsync();

        await first.StopAsync();

        await Eventually.IsTrueAsync("both are paid", token => _shop.Context.Invoices.AllAsync(invoice => invoice.IsPaid, token));
        _bank.Keys.ShouldBe(["invoice-1", "invoice-1", "invoice-2"]);
        await next.StopAsync();
    }

    private async Task<WebApplication> StartAsync()
    {
        WebApplicationBuilder builder = _shop.NewReplica();
        builder.Services.AddSingleton<Catalog>();
        builder.Services.AddSingleton(_ => new HttpClient(_bank, disposeHandler: false) { BaseAddress = new Uri("http://bank.invalid") });
        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<Payouts>("payouts")
            .AddLeaderElection("payouts", election => election.StopHostOnLoss());
        WebApplication app = builder.Build();
        app.Services.GetRequiredService<Catalog>().Loaded.TrySetResult();
        await app.StartAsync();
        return app;
    }

    internal sealed class Catalog
    {
        public TaskCompletionSource Loaded { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Payouts(ShopContext db, HttpClient bank, Catalog catalog) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await catalog.Loaded.Task.WaitAsync(stoppingToken);
            foreach (Invoice invoice in await db.Invoices.Where(invoice => !invoice.IsPaid).ToListAsync(stoppingToken))
            {
                using HttpRequestMessage payment = new(HttpMethod.Post, "payments") { Content = JsonContent.Create(invoice) };
                payment.Headers.Add("Idempotency-Key", $"invoice-{invoice.Id}");

                Leadership.Current!.ThrowIfExpired();
                using HttpResponseMessage response = await bank.SendAsync(payment, stoppingToken);
                response.EnsureSuccessStatusCode();

                invoice.IsPaid = true;
                await db.SaveChangesAsync(CancellationToken.None);   // the money has left, so a shutdown must not cancel this
            }

            await Task.Delay(Timeout.Infinite, stoppingToken);
        }
    }

    /// <summary>A stand-in that never responds to its first request.</summary>
    private sealed class Bank : HttpMessageHandler
    {
        public ConcurrentQueue<string> Keys { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Keys.Enqueue(request.Headers.GetValues("Idempotency-Key").Single());
            if (Keys.Count == 1) await Task.Delay(Timeout.Infinite, cancellationToken);
            return new HttpResponseMessage(HttpStatusCode.OK);
        }
    }
}
