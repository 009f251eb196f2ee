namespace Tenure.Objects.Tests;

/// <summary>The tests of a collection run one at a time, so each may restart their server.</summary>
[CollectionDefinition(nameof(Azurite))]
public sealed class OnAzurite : ICollectionFixture<Azurite>;

[CollectionDefinition(nameof(Minio))]
public sealed class OnMinio : ICollectionFixture<Minio>;

/// <summary>The examples of the manual have fixed names, and their tests list whole buckets.</summary>
[CollectionDefinition(nameof(OnBothStores))]
public sealed class OnBothStores : ICollectionFixture<Azurite>, ICollectionFixture<Minio>;
