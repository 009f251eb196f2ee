using System.Text;

namespace Tenure.Dashboard.Tests;

/// <summary>Many elections at once, each with one leader that renews nothing. Their keys are those of etcd's recipe.</summary>
internal static class Crowd
{
    public static async Task StandAsync(string url, int elections)
    {
        using HttpClient http = new() { BaseAddress = new Uri(url) };
        await Parallel.ForAsync(1, elections + 1, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (i, cancellationToken) =>
        {
            using HttpResponseMessage granted = await http.PostAsJsonAsync(
                "/v3/lease/grant", new Dictionary<string, long> { ["TTL"] = 3600, ["ID"] = i }, cancellationToken);
            granted.EnsureSuccessStatusCode();
            object put = new { key = Encode($"election-{i:000}/{i:x}"), value = Encode($"worker-{i}"), lease = i };
            using HttpResponseMessage answer = await http.PostAsJsonAsync("/v3/kv/put", put, cancellationToken);
            answer.EnsureSuccessStatusCode();
        });
    }

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
