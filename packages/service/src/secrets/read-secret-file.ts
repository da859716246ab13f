import { readFileSync } from "node:fs";
import { decodeText, withoutWords } from "@mesolite/base";

/** `readTextFile`, of a file whose text must not be in the error. @throws Error with a sentence */
export function readSecretFile(path: string): string {
  const text = decodeText(readFileSync(path));
  if (text.ok) return text.value;
  throw new Error(`${withoutWords(text.error)}: save the file as UTF-8`);
}
