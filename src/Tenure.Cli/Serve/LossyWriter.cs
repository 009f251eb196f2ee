using System.Text;

namespace Tenure.Cli.Serve;

/// <summary>
/// Drops what cannot be written, as to a file on a full disk. After an exception the console logger would end its thread,
/// and from then on let the node's loop wait for each line.
/// </summary>
internal sealed class LossyWriter(TextWriter target) : TextWriter
{
    public override Encoding Encoding => target.Encoding;

    public override void Write(char value) => Write($"{value}");

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void WriteLine(string? value) => Write(value + NewLine);

    public override void Write(string? value)
    {
        try
        {
            target.Write(value);
        }
        catch (IOException)
        {
            // There is no other place to report it. The next line tries again.
        }
    }
}
