/// <summary>Another service's inbox, without a broker in between.</summary>
sealed class HttpDestination(HttpClient client) : IDestination
{
    public async Task<Position> ReadPositionAsync(CancellationToken token) => (await client.GetFromJsonAsync<Position>("", token))!;

    public async Task SendAsync(IReadOnlyList<Envelope> batch, CancellationToken token)
    {
        using HttpResponseMessage response = await client.PostAsJsonAsync("", batch, token);
        response.EnsureSuccessStatusCode();
    }
}
