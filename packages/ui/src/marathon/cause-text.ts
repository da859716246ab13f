import { type Cause, isMissingData } from "./explanation.ts";
import { messages } from "./volumes/messages.ts";
import { words } from "./words.ts";

/** A cause in the reader's language, where it has words of its own there; else in Marathon's. */
export function causeText(cause: Cause): string {
  if (isMissingData(cause)) return messages.dataIsMissing(cause.instances ?? 1, cause.host ?? "");
  return words.causes[cause.kind] ?? sentence(cause.text);
}

export function sentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");
}
