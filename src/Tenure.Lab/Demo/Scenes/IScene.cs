namespace Tenure.Lab.Demo.Scenes;

/// <summary>One failure that leaders must survive, played with real processes.</summary>
internal interface IScene
{
    /// <summary>The scene's name for <c>--scene</c>.</summary>
    string Name { get; }

    /// <summary>What happens in the scene, in one sentence.</summary>
    string Story { get; }

    Task PlayAsync(Stage stage);
}
