/** Recognizes the files of other orchestrators by their content and their name. */
import { basename } from "node:path";
import { type FileFormat, formatOfJson, formatOfKeys, formatOfText } from "@mesolite/api";

/**
 * @param json the parsed text, or undefined if the text is not JSON
 * @param mayBeOverride whether the file follows a Compose file
 */
export async function formatOf(file: string, text: string, json: unknown, mayBeOverride = false): Promise<FileFormat> {
  if (json !== undefined) return formatOfJson(json) ?? formatOfName(file, Array.isArray(json) ? [] : Object.keys(json ?? {}));
  const format = formatOfText(text) ?? (/\.nomad(\.hcl)?$/i.test(file) ? "nomad" : undefined);
  if (format) return format;
  const keys = await topLevelKeys(text);
  if (mayBeOverride && keys.length > 0 && keys.every((key) => /^(name|version|networks|volumes|secrets|configs|x-.*)$/.test(key)))
    return "compose";
  return formatOfKeys(keys) ?? formatOfName(file, keys);
}

/** An override file of a Compose project may have no `services`. */
function formatOfName(file: string, keys: readonly string[]): FileFormat {
  return keys.length > 0 && /^(docker-|podman-)?compose[.-]/i.test(basename(file)) ? "compose" : "definition";
}

async function topLevelKeys(text: string): Promise<readonly string[]> {
  const { isMap, parseAllDocuments } = await import("yaml"); // Loaded on demand, because most files are JSON.
  const contents = parseAllDocuments(text, { uniqueKeys: false }).map((document) => document.contents);
  return contents.find((node) => isMap(node))?.items.map(({ key }) => String(key)) ?? [];
}
