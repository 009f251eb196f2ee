using Tenure.AspNetCore.Tests.Contract;
using Tenure.Contract;

namespace Tenure.AspNetCore.Tests;

/// <summary>This assembly, run by itself: the other process in tests that need one.</summary>
internal static class OtherProcess
{
    public static Task<int> Main(string[] arguments) => arguments switch
    {
        [TextService.Verb, var folder] => TextService.RunAsync(folder),
        [RemoteText.Verb, var address] => FencedWriter.RunAsync(new RemoteText(new Uri(address))),
        [GrpcFenceContractTests.Verb, var address, var scope] => GrpcFenceContractTests.RunAsync(new Uri(address), scope),
        ["--applicationName=Tenure.AspNetCore.Tests"] => BuildTimeDocumentTests.RunServiceAsync(arguments),
        _ => Task.FromResult(2),
    };
}
