using Tenure.Lab.Demo.Events;

namespace Tenure.Lab.Demo.Views;

/// <summary>Shows a run while it goes on. <c>DisposeAsync</c> shows the result.</summary>
internal interface IDemoView : IAsyncDisposable
{
    /// <summary>Called for each event, one at a time and in the order in which they happened.</summary>
    void Show(DemoEvent happened);
}
