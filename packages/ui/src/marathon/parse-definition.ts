import { type FileFormat, formatOfJson, formatOfKeys, formatOfText } from "@mesolite/api";
import type { Draft } from "./form-fields.ts";
import { messages } from "./messages.ts";

type Parsed = { readonly ok: true; readonly value: Draft } | { readonly ok: false; readonly error: string };

/** Parses the text of the editor. The error for a Compose, Kubernetes or Nomad file says what to do with it. */
export function parseDefinition(text: string): Parsed {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    // The web UI has no YAML parser, so every unindented `name:` counts as a top-level key.
    const format = formatOfText(text) ?? formatOfKeys(text.match(/^\w+(?=[ \t]*:)/gm) ?? []);
    return foreignFile(format) ?? { ok: false, error: `${messages.invalidJson} ${error instanceof Error ? error.message : ""}` };
  }
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  return (
    foreignFile(formatOfJson(value)) ??
    (isObject ? { ok: true, value: value as Draft } : { ok: false, error: messages.notAnObject })
  );
}

function foreignFile(format: FileFormat | undefined): Parsed | undefined {
  return format === undefined || format === "definition" ? undefined : { ok: false, error: messages.foreignFile(format) };
}
