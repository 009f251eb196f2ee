namespace Tenure;

/// <summary>A backend on which a <see cref="WarmUp"/> is measured to pay; see docs/dev/adr/0015.</summary>
internal interface IWarmUpBackend
{
    /// <summary>Runs the code of a takeover once, without any effect on the election or its observers.</summary>
    Task WarmUpAsync();
}
