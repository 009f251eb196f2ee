using System.ComponentModel.DataAnnotations;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

internal abstract class Row
{
    public int Id { get; set; }

    public int Amount { get; set; }
}

/// <summary>Has only scalar values, among them a shadow property, and no relationship.</summary>
internal sealed class Counter : Row
{
    [ConcurrencyCheck]
    public int Version { get; set; }
}

internal sealed class Customer : Row
{
    public List<Bill> Bills { get; } = [];
}

internal sealed class Bill : Row
{
    public int CustomerId { get; set; }

    public Customer? Customer { get; set; }

    public List<Item> Items { get; } = [];
}

internal sealed class Item : Row;

/// <summary>Has only scalar values, but a cascade from its customer reaches it.</summary>
internal sealed class Purchase : Row
{
    public int CustomerId { get; set; }
}

/// <summary>Has one mutable value, so that no other kind of value hides a mistake about this kind.</summary>
internal sealed class Holder<T> : Row
{
    public required T Content { get; set; }
}

internal abstract class MutableValue
{
    public int Number { get; set; }
}

internal sealed class OwnedValue : MutableValue;

internal sealed class JsonValue : MutableValue;

internal sealed class ComplexValue : MutableValue;

internal sealed class ConvertedValue : MutableValue;

internal sealed class Payment : Row;

/// <summary>Its table is guarded, and so is never emptied. The amount is the number of the trial.</summary>
internal sealed class Shipment : Row;

internal sealed class Account : Row;

/// <summary>The row of a <see cref="SideWrite"/>, whose number is the amount.</summary>
internal sealed class Memo : Row;
