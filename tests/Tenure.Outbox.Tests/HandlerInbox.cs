namespace Tenure.Outbox.Tests;

/// <summary>The sample's inbox with a test's handler.</summary>
internal sealed class HandlerInbox(ShopContext shop, Func<Envelope, Task> handler) : Inbox(shop)
{
    protected override Task HandleAsync(Envelope message) => handler(message);
}
