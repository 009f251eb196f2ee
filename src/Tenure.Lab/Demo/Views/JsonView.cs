using Tenure.Lab.Demo.Events;

namespace Tenure.Lab.Demo.Views;

/// <summary>Writes each event as a line of JSON. The last line has the verdict.</summary>
internal sealed class JsonView : IDemoView
{
    public void Show(DemoEvent happened) => Console.Out.WriteLine(DemoJson.Write(happened));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
