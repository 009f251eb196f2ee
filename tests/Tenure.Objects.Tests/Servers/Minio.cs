namespace Tenure.Objects.Tests;

/// <summary>MinIO, a server with the API of S3.</summary>
public sealed class Minio : ObjectServer
{
    public override IBucket Connect(int port) => new S3Bucket(port);

    protected override ChildProcess Launch(int port, string folder) => ChildProcess.Start(
        Installed.Unpacked("minio", "get-object-stores.sh"),
        ["server", "--address", $"127.0.0.1:{port}", folder],
        new Dictionary<string, string>
        {
            ["MINIO_ROOT_USER"] = S3Bucket.User,
            ["MINIO_ROOT_PASSWORD"] = S3Bucket.Password,
            ["MINIO_BROWSER"] = "off",
            ["MINIO_UPDATE"] = "off",
        });

    protected override Task EndAsync(ChildProcess server)
    {
        server.Send(Signal.Kill);
        return server.WaitForExitAsync();
    }
}
