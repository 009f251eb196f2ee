using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.AspNetCore.Tests.Grpc;

public sealed class GrpcFenceTests : IAsyncLifetime, IDisposable
{
    private static readonly FencingToken Older = FencingToken.Create("report", 1, "a"), Newer = FencingToken.Create("report", 2, "b");

    private readonly MemoryFence _onArrival = new("report"), _atCommit = new("report");
    private readonly LineLog _log = new();
    private WebApplication _server = null!;
    private GrpcChannel _channel = null!;

    public async Task InitializeAsync()
    {
        _server = await WebHost.StartAsync(
            services =>
                services.AddSingleton<IFence>(_onArrival).AddSingleton(_atCommit).AddSingleton<ReportService>()
                    .AddLogging(logging => logging.AddProvider(_log).AddFilter("Tenure", LogLevel.Debug))
                    .AddGrpc(grpc => grpc.Interceptors.Add<FenceInterceptor>()),
            application => application.MapGrpcService<ReportService>(),
            HttpProtocols.Http2);
        _channel = GrpcChannel.ForAddress(_server.Address());
    }

    public async Task DisposeAsync()
    {
        _channel.Dispose();
        await _server.DisposeAsync();
    }

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_call_with_an_older_token_is_refused_on_arrival()
    {
        (await As(Older).WriteAsync(Text("first"))).Text.ShouldBe("first");
        await As(Newer).ReadAsync(Text(""));

        FenceRefusedException refusal = await Should.ThrowAsync<FenceRefusedException>(As(Older).WriteAsync(Text("late")).ResponseAsync);

        (refusal.Presented, refusal.Highest).ShouldBe((Older, Newer));
        (await Anybody().ReadAsync(Text(""))).Text.ShouldBe("first");
    }

    [Fact]
    public void A_refusal_at_commit_reaches_a_caller_that_blocks()
    {
        _atCommit.Raise(Newer);
        Should.Throw<FenceRefusedException>(() => As(Older).Write(Text("late"))).Highest.ShouldBe(Newer);
    }

    [Fact]
    public async Task A_stream_ends_with_the_refusal_of_its_late_message()
    {
        using AsyncDuplexStreamingCall<Line, Line> call = As(Older).WriteAll();
        await call.RequestStream.WriteAsync(Text("first"));
        (await call.ResponseStream.MoveNext(CancellationToken.None)).ShouldBeTrue();
        _atCommit.Raise(Newer);
        await call.RequestStream.WriteAsync(Text("late"));

        await Should.ThrowAsync<FenceRefusedException>(call.ResponseStream.MoveNext(CancellationToken.None));
        await Should.ThrowAsync<FenceRefusedException>(call.RequestStream.WriteAsync(Text("later")));
    }

    [Fact]
    public async Task Any_client_sees_a_failed_precondition_with_the_highest_token()
    {
        _onArrival.Raise(Newer);

        RpcException refusal = await Should.ThrowAsync<RpcException>(
            Anybody().WriteAsync(Text("late"), new Metadata { { "fencing-token", $"{Older}" } }).ResponseAsync);

        refusal.StatusCode.ShouldBe(StatusCode.FailedPrecondition);
        refusal.Trailers.GetValue("fence-status").ShouldBe($"{Newer}");
    }

    [Theory]
    [InlineData(null, "needs the leader's fencing token")]
    [InlineData("report#-1@a", "must be one fencing token")]
    public async Task A_write_without_a_readable_token_is_an_invalid_argument(string? token, string detail)
    {
        Metadata headers = [];
        if (token is not null) headers.Add("fencing-token", token);

        RpcException refusal = await Should.ThrowAsync<RpcException>(Anybody().WriteAsync(Text("late"), headers).ResponseAsync);

        refusal.StatusCode.ShouldBe(StatusCode.InvalidArgument);
        refusal.Status.Detail.ShouldContain(detail);
    }

    [Fact]
    public async Task A_call_that_is_refused_at_commit_is_not_logged_as_accepted()
    {
        _atCommit.Raise(Newer);
        await Should.ThrowAsync<FenceRefusedException>(As(Older).WriteAsync(Text("late")).ResponseAsync);

        await As(Newer).WriteAsync(Text("present"));

        (await _log.WaitForAsync("WriteAccepted")).ShouldContain("accepted 'b' with token 2");
    }

    private static Line Text(string text) => new() { Text = text };

    private Reports.ReportsClient As(FencingToken token) => new(_channel.Intercept(new FencingTokenInterceptor(token)));

    private Reports.ReportsClient Anybody() => new(_channel);
}
