namespace Tenure;

/// <summary>What a repair does only if you ask for it.</summary>
[Flags]
public enum RepairChoices
{
    /// <summary>No tick runs a second time, and lost ticks stay listed.</summary>
    None = 0,

    /// <summary>Runs the ticks again whose effects a database has lost. That repeats their other effects, such as an email.</summary>
    RunLostTicks = 1,

    /// <summary>Leaves these ticks undone, and no longer reports them.</summary>
    DismissLostTicks = 2,

    /// <summary>Lets the ticks that a wrong clock has run early run again when their time comes. Otherwise they are skipped.</summary>
    RepeatEarlyTicks = 4,
}
