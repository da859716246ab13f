import { cleanText, eraseStatusLine, showStatusLine } from "./print.ts";

type Terminal = NodeJS.WritableStream & Partial<Pick<NodeJS.WriteStream, "isTTY" | "columns">>;

/** A shorter wait shows nothing, so that quick commands do not flicker. */
const delayMs = 1_000;
const frameMs = 200;
const spinner = ["|", "/", "-", "\\"] as const;

/**
 * Runs a long wait. On a terminal, one line on stderr shows the elapsed time and the latest text until the wait ends. Pipes and
 * files receive nothing.
 * @param wait receives a function that replaces the text
 */
export async function withProgress<T>(
  initialText: string,
  wait: (show: (text: string) => void) => Promise<T>,
  terminal: Terminal = process.stderr,
): Promise<T> {
  if (!terminal.isTTY || process.env["TERM"] === "dumb") return wait(() => {});
  let text = initialText;
  const startedAtMs = performance.now();
  const timer = setInterval(() => {
    const elapsedMs = performance.now() - startedAtMs;
    if (elapsedMs < delayMs) return;
    const line = `${spinner[Math.floor(elapsedMs / frameMs) % spinner.length]} ${clockText(elapsedMs)} ${cleanText(text)}`;
    // A line that wraps cannot be erased.
    showStatusLine(line.slice(0, (terminal.columns || 80) - 1), terminal);
  }, frameMs);
  try {
    return await wait((next) => void (text = next));
  } finally {
    clearInterval(timer);
    eraseStatusLine();
  }
}

function clockText(ms: number): string {
  const seconds = Math.floor(ms / 1_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}
