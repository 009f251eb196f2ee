/// <summary>Another service's inbox, without a broker in between.</summary>
sealed class HttpDestination(HttpClient client) : IDestination
{
    public async Task<Position> ReadPositionAsync(CancellationToken token) => (await client.GetFromJsonAsync<Position>("", token))!;

    public async Task SendAsync(IReadOnlyList<Envelope> batch, CancellationToken token)
    {
        using HttpResponseMessage response = await client.PostAsJsonAsync("", batch, token);
        if (response.IsSuccessStatusCode) return;
        string body = await response.Content.ReadAsStringAsync(token);
        throw new HttpRequestException($"The inbox responded with {(int)response.StatusCode}: {body}", null, response.StatusCode);
    }
}
