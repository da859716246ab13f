import { readFileSync } from "node:fs";
import { decodeText } from "@mesolite/base";

/**
 * Like `readTextFile`, but the error never quotes the file's contents.
 * @throws Error with a readable message
 */
export function readSecretFile(path: string): string {
  const text = decodeText(readFileSync(path), undefined, { isSecret: true });
  if (text.ok) return text.value;
  throw new Error(text.error);
}
