import { foreignFormatLines, formatOfJson } from "@mesolite/api";
import type { Refusal } from "../refusal.ts";
import { violation } from "../runspec/failure.ts";

/**
 * Adds advice to the rejection of a body that is a Compose, Kubernetes or Nomad file. The status and Apache Marathon's wording are
 * kept, and come first.
 */
export function withFormatHint(refusal: Refusal, body: unknown): Refusal {
  const format = formatOfJson(body);
  if (format === undefined || format === "definition") return refusal;
  const hint = foreignFormatLines("The request body", format).join(" ");
  if ("violations" in refusal) return { ...refusal, violations: [...refusal.violations, violation("/", hint)] };
  return "message" in refusal ? { ...refusal, message: `${refusal.message} ${hint}` } : refusal;
}
