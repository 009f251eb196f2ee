using System.Net.Sockets;
using Tenure.Local;

namespace Tenure.Tests.Local;

public sealed class ClaimSocketTests
{
    /// <summary>
    /// Otherwise a waiting candidate would look again and again without a pause, as long as the leader leads.
    /// </summary>
    [Fact]
    public async Task A_wait_that_was_given_up_before_it_began_ends_and_is_not_taken_for_time_that_has_passed()
    {
        using TempFolder folder = new();
        using LivenessProbe snapshot = (await LivenessProbe.TryReachAsync(folder["nobody"], joinsQueue: false, CancellationToken.None))!;

        await Should.ThrowAsync<OperationCanceledException>(
            snapshot.HasEndedAsync(TimeSpan.FromMinutes(1), ElectionRuntime.Of(null), new CancellationToken(canceled: true)));
    }

    /// <summary>The test passes the error that Windows reports for a missing socket. Linux reports another one.</summary>
    [Fact]
    public void A_refusal_proves_no_exit_if_the_socket_was_deleted()
    {
        using TempFolder folder = new();
        using Socket owner = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        owner.Bind(new UnixDomainSocketEndPoint(folder["bound"]));
        LivenessProbe.IsRefusedBySocket(SocketError.ConnectionRefused, folder["bound"]).ShouldBeTrue();

        File.Delete(folder["bound"]);

        LivenessProbe.IsRefusedBySocket(SocketError.ConnectionRefused, folder["bound"]).ShouldBeFalse();
    }

    /// <summary>A socket that is bound but does not listen stands in for a full listen queue on macOS.</summary>
    [Fact]
    public async Task A_socket_that_refuses_connections_counts_as_open_until_it_is_closed()
    {
        using TempFolder folder = new();
        using Socket owner = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        owner.Bind(new UnixDomainSocketEndPoint(folder["bound"]));
        // .NET deletes the name that it has bound when it closes the socket. A killed process leaves it.
        File.Move(folder["bound"], folder["beacon"]);
        using Socket client = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        Should.Throw<SocketException>(() => client.Connect(new UnixDomainSocketEndPoint(folder["beacon"])))
            .SocketErrorCode.ShouldBe(SocketError.ConnectionRefused);

        (await LivenessProbe.IsOpenAsync(folder["beacon"])).ShouldBeTrue();

        owner.Dispose();
        // A child that another test is just starting holds the descriptor until it executes its program.
        await Eventually.IsTrueAsync("it is closed", async _ => !await LivenessProbe.IsOpenAsync(folder["beacon"]));
        File.Exists(folder["beacon"]).ShouldBeTrue();
    }
}
