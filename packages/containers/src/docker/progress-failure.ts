import type { OnBytes } from "../download-progress.ts";

/** Each line describes one layer and is normally a few hundred bytes. */
const maxLineLength = 1024 * 1024;

/**
 * Reads the progress of a pull or a load, and returns its error, if any. The engine sends status 200 first, and reports a later
 * failure as a line in the stream.
 */
export async function progressFailure(stream: AsyncIterable<Buffer>, onBytes?: OnBytes): Promise<string | undefined> {
  let rest = "";
  const layers = new Map<string, Layer>();
  const decoder = new TextDecoder();
  for await (const chunk of stream) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    if (rest.length > maxLineLength) return "a line of the Docker Engine's progress report is too long";
    const failure = lines.map(errorIn).find((message) => message !== undefined);
    if (failure !== undefined) return failure;
    if (!onBytes || !lines.map((line) => advance(layers, line)).includes(true)) continue;
    const sum = (key: "bytes" | "totalBytes"): number => [...layers.values()].reduce((total, layer) => total + layer[key], 0);
    onBytes(sum("bytes"), sum("totalBytes") || undefined);
  }
  return errorIn(rest);
}

interface Layer {
  readonly bytes: number;
  readonly totalBytes: number;
  readonly extracted: number;
}

/** @returns whether the line shows progress. Some engines repeat a line while a download is stalled */
function advance(layers: Map<string, Layer>, line: string): boolean {
  type Report = { id?: string; status?: string; progressDetail?: { current?: number; total?: number } | null };
  const { id = "", status, progressDetail } = JSON.parse(line.trim() || "{}") as Report;
  const { current = 0, total = 0 } = progressDetail ?? {};
  const before = layers.get(id) ?? { bytes: 0, totalBytes: 0, extracted: 0 };
  const isDownload = status === "Downloading";
  if (current === 0 || current === (isDownload ? before.bytes : before.extracted)) return false;
  layers.set(id, isDownload ? { ...before, bytes: current, totalBytes: total } : { ...before, extracted: current });
  return true;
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
