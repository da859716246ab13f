import { writeErr } from "../terminal/print.ts";

/** Writes to stderr, so that piped output contains only the log. */
export function note(text: string): void {
  writeErr(`mesolite: ${text}\n`);
}
