/// <summary>The inbox stops before this message. The text leaves out the cause, because the sender gets it too.</summary>
sealed class MessageFailedException(long number, Exception cause)
    : Exception($"The inbox could not apply message {number}. See docs/fences/relay.md#recovery.", cause);
