import { readFileSync } from "node:fs";
import { decodeText } from "@mesolite/base";

/** `readTextFile`, of a file whose text must not be in the error. @throws Error with a sentence */
export function readSecretFile(path: string): string {
  const text = decodeText(readFileSync(path), undefined, { isSecret: true });
  if (text.ok) return text.value;
  throw new Error(text.error);
}
