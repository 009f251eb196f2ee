namespace Tenure.Explain.Lines;

/// <summary>
/// Splits a log into lines, and counts them. Most lines of a log have nothing to do with an election. So it searches many
/// lines at once for the words that matter, which is faster than inspecting each line.
/// </summary>
/// <param name="marks">The words. A line without any of them does not matter.</param>
/// <param name="read">Gets each line.</param>
internal sealed class LineScanner(WordFinder marks, LineScanner.Reader read)
{
    /// <param name="line">The line.</param>
    /// <param name="number">Its number, from 1.</param>
    /// <param name="matters">Whether it has one of the words.</param>
    public delegate void Reader(ReadOnlySpan<char> line, long number, bool matters);

    /// <summary>The number of lines so far.</summary>
    public long Lines { get; private set; }

    /// <summary>Reads whole lines.</summary>
    public void Read(ReadOnlySpan<char> text)
    {
        int mark = marks.Find(text);
        for (int at = 0; at < text.Length;)
        {
            int length = text[at..].IndexOf('\n');
            int end = length < 0 ? text.Length : at + length;
            read(text[at..end].TrimEnd('\r'), ++Lines, mark < end);
            if (mark < end) mark = end + marks.Find(text[end..]);
            at = end + 1;
        }
    }

    /// <summary>Counts a line that nobody reads.</summary>
    public void Skip() => Lines++;
}
