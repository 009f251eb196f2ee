namespace Tenure.Dashboard.Tests.Deployment;

/// <summary>Debian's nginx on loopback. It strips the prefix of <see cref="Url"/>, and sends each request to the next replica.</summary>
internal sealed class Nginx : IAsyncDisposable
{
    private const string Prefix = "/edge";

    private readonly string _program = Installed.FileOf("nginx-light", "/usr/sbin/nginx");
    private readonly PortLease _port = PortLease.Take();
    private readonly TempFolder _folder = new();
    private ChildProcess? _server;

    /// <summary>The application's public address. It is known before the start, because the login must be configured with it.</summary>
    public string Url => $"http://127.0.0.1:{_port.Number}{Prefix}";

    public async Task StartAsync(params Uri[] replicas)
    {
        await File.WriteAllTextAsync(_folder["nginx.conf"], Configuration(replicas));
        _server = ChildProcess.Start(_program, ["-p", _folder.FullName, "-c", "nginx.conf", "-e", "stderr"]);
        // It writes this file once it listens.
        await Eventually.IsTrueAsync("nginx listens", () => _server.HasExited || File.Exists(_folder["nginx.pid"]));
        _server.HasExited.ShouldBeFalse(_server.Errors.ToString());
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
        _folder.Dispose();
        _port.Dispose();
    }

    /// <summary>It runs as one process, because workers would outlive a master that is killed.</summary>
    private string Configuration(Uri[] replicas) => $$"""
        daemon off;
        master_process off;
        pid nginx.pid;
        events {}
        http {
            access_log off;
            client_body_temp_path body;
            proxy_temp_path proxy;
            fastcgi_temp_path fastcgi;
            scgi_temp_path scgi;
            uwsgi_temp_path uwsgi;
            upstream shop {
                {{string.Join(' ', replicas.Select(replica => $"server {replica.Authority};"))}}
            }
            server {
                listen 127.0.0.1:{{_port.Number}};
                location {{Prefix}}/ {
                    proxy_pass http://shop/;
                    proxy_set_header Host $http_host;
                    proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
                    proxy_set_header X-Forwarded-Proto $scheme;
                    proxy_set_header X-Forwarded-Prefix {{Prefix}};
                }
                location = /favicon.ico {
                    return 204;
                }
            }
        }
        """;
}
