namespace Tenure.Contract;

/// <summary>
/// Tests a fence whose resource is reached over TCP. In addition to <see cref="FenceContract"/>, a <see cref="Relay"/>
/// loses responses.
/// </summary>
public abstract class RemoteFenceContract : FenceContract
{
    /// <summary>The port of the service on the loopback address.</summary>
    protected abstract int Port { get; }

    /// <summary>Opens the resource with a client of its own, which connects to this port instead of <see cref="Port"/>.</summary>
    protected abstract Task<IFencedResource> OpenAsync(string scope, int port);

    /// <summary>Each response of a write is lost in turn, while the next leader begins and writes.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_write_whose_response_is_lost_reports_what_happened_or_that_it_is_unknown()
    {
        await ProvisionAsync(Scope);
        await using IFencedResource direct = await OpenAsync(Scope);
        for (int response = 1; ; response++)
        {
            using Relay relay = new(Port);
            await using IFencedResource relayed = await OpenAsync(Scope, relay.Port);
            FencingToken former = await NextTokenAsync(Scope, "former");
            Task held = relay.HoldFromAsync(relay.Responses + response); // The client may have connected already.
            Task writing = relayed.WriteAsync($"former {response}", former);
            if (await Task.WhenAny(held, writing).WaitAsync(Deadline) == writing)
            {
                await writing;
                response.ShouldBeGreaterThan(1, "the write did not pass the relay");
                return;
            }

            FencingToken next = await NextTokenAsync(Scope, "next");
            await direct.RaiseAsync(next);
            bool landed = await direct.ReadAsync() == $"former {response}";
            await direct.WriteAsync("next", next);
            relay.Break();

            await Task.WhenAny(writing).WaitAsync(Deadline);
            if (writing.IsCompletedSuccessfully) landed.ShouldBeTrue($"the write returned after response {response} was lost");
            if (writing.Exception?.InnerException is FenceException)
                landed.ShouldBeFalse($"the write was refused after response {response} was lost");
            (await direct.ReadAsync()).ShouldBe("next");
        }
    }
}
