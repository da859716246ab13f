import { setImmediate } from "node:timers/promises";
import type { HttpResponse } from "@mesolite/net";

const sliceMs = 5;

/** @returns the body, or undefined if it is too long */
export async function responseText({ body = "" }: HttpResponse, maxChars: number): Promise<string | undefined> {
  let text = "";
  let untilMs = performance.now() + sliceMs;
  for (const piece of typeof body === "string" || body instanceof Uint8Array ? [body] : body) {
    text += typeof piece === "string" ? piece : Buffer.from(piece).toString();
    if (text.length > maxChars) return undefined;
    if (performance.now() < untilMs) continue;
    await setImmediate();
    untilMs = performance.now() + sliceMs;
  }
  return text;
}
