using System.Net;
using System.Net.Sockets;
using System.Text;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Doctor;

public sealed class DoctorCommandTests
{
    [Theory]
    [InlineData(
        "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n",
        "the server is neither etcd nor tenure serve: it speaks HTTP, but has no /version of etcd")]
    [InlineData(
        "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n",
        "the server speaks TLS; write https:// before its address")]
    [InlineData("-ERR unknown command\r\n", "the server is neither etcd nor tenure serve: it does not speak HTTP")]
    [InlineData("", "the server is neither etcd nor tenure serve: it does not speak HTTP")]
    [Trait("Category", "All")]
    public async Task A_server_of_another_kind_gets_one_line(string answer, string expected)
    {
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();
        string address = $"{other.LocalEndpoint}";
        Task serving = AnswerAllAsync(other, answer);

        CommandOutput output = await TenureCommand.RunAsync("doctor", address);
        other.Stop();
        await serving;

        output.ErrorText.ShouldBe($"tenure: http://{address}: {expected}");
        output.Text.ShouldBeEmpty();
        output.ExitCode.ShouldBe(2);
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task Nobody_responds()
    {
        using PortLease nobody = PortLease.Take();

        CommandOutput output = await TenureCommand.RunAsync("doctor", $"127.0.0.1:{nobody.Number}");

        output.ErrorText.ShouldStartWith($"tenure: no member responds: http://127.0.0.1:{nobody.Number}: Connection refused");
        output.ExitCode.ShouldBe(1);
    }

    [Fact]
    public void The_endpoints_are_named_once()
    {
        CommandLine.Parse(["doctor", "a:1", "--endpoints", "b:1"], out string? problem);

        problem.ShouldBe("set only one of ENDPOINTS and --endpoints (see tenure doctor --help)");
    }

    [Theory]
    [InlineData("localhost", "tenure: Endpoints: 'localhost' must be an address with a port, such as http://127.0.0.1:2379.")]
    [InlineData("", "tenure: ENDPOINTS '': it must not be empty (see tenure doctor --help)")]
    [Trait("Category", "All")]
    public async Task A_malformed_endpoint_is_refused(string endpoints, string expected)
    {
        CommandOutput output = await TenureCommand.RunAsync("doctor", endpoints);

        output.ErrorText.ShouldBe(expected);
        output.ExitCode.ShouldBe(2);
    }

    /// <summary>Answers every connection with the same text, until the listener stops.</summary>
    private static async Task AnswerAllAsync(TcpListener listener, string answer)
    {
        try
        {
            while (true)
            {
                using TcpClient client = await listener.AcceptTcpClientAsync();
                NetworkStream stream = client.GetStream();
                if (await stream.ReadAsync(new byte[4096]) == 0) continue;
                await stream.WriteAsync(Encoding.ASCII.GetBytes(answer));
            }
        }
        catch (Exception exception) when (exception is SocketException or IOException or ObjectDisposedException)
        {
            // The test is over.
        }
    }
}
