/** Each line describes one layer and is normally a few hundred bytes. */
const maxLineLength = 1024 * 1024;

/**
 * Reads the progress of a pull or a load, and returns its error, if any. The engine sends status 200 first, and reports a later
 * failure as a line in the stream.
 */
export async function progressFailure(stream: AsyncIterable<Buffer>): Promise<string | undefined> {
  let rest = "";
  const decoder = new TextDecoder();
  for await (const chunk of stream) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    if (rest.length > maxLineLength) return "a line of the Docker Engine's progress report is too long";
    const failure = lines.map(errorIn).find((message) => message !== undefined);
    if (failure !== undefined) return failure;
  }
  return errorIn(rest);
}

function errorIn(line: string): string | undefined {
  if (line.trim() === "") return undefined;
  try {
    const { error, stream } = JSON.parse(line) as { error?: unknown; stream?: unknown };
    // The containerd image store reports this failure as ordinary output.
    if (typeof stream === "string" && stream.startsWith("Error unpacking")) return stream.trim();
    return typeof error === "string" ? error : undefined;
  } catch {
    return "the Docker Engine's progress report was cut off";
  }
}
