import { readFileSync } from "node:fs";
import { decodeText } from "@mesolite/base";

/**
 * Reads a hand-written text file in UTF-8 or UTF-16, and strips its byte-order mark.
 * @param file a path, or 0 for standard input
 * @throws Error if the file is unreadable or uses a legacy encoding, which could silently corrupt a password
 */
export function readTextFile(file: string | 0): string {
  const text = decodeText(readFileSync(file));
  if (!text.ok) throw new Error(text.error);
  return text.value;
}
