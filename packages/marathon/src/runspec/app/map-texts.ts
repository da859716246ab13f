import { isOwnLabel } from "@mesolite/base";
import type { App } from "./app.ts";

/** @param path as in the differences of a plan */
export type MapText = (text: string, path: string) => string;

/**
 * Replaces the free texts of an app, which can contain a password. Names, images, paths and routes are not among them, because
 * the cluster is addressed by those. Returns the same object if nothing changes.
 */
export function mapTexts(app: App, map: MapText): App {
  return mapAt(app, "", texts, map) as App;
}

/** `*` stands for each entry of a list or record. */
interface Places {
  readonly [key: string]: Places | true;
}

const texts: Places = {
  cmd: true,
  args: { "*": true },
  env: { "*": true },
  labels: { "*": true },
  fetch: { "*": { uri: true } },
  afterStart: { "*": { args: { "*": true }, env: { "*": true } } },
  beforeKill: { cmd: true },
  healthChecks: { "*": { command: { value: true }, path: true } },
  readinessChecks: { "*": { path: true } },
  check: { http: { path: true }, exec: { command: { shell: true, argv: { "*": true } } } },
  container: {
    docker: { parameters: { "*": { value: true } } },
    volumes: { "*": { external: { options: { "*": true } } } },
  },
};

function mapAt(value: unknown, path: string, places: Places | true, map: MapText): unknown {
  if (places === true) return typeof value === "string" ? map(value, path) : value;
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value);
  let isChanged = false;
  for (const entry of entries) {
    const [key, field] = entry as [string, unknown];
    const inner = places["*"] ?? (Object.hasOwn(places, key) ? places[key] : undefined);
    if (!inner || (path === "/labels" && isOwnLabel(key))) continue;
    entry[1] = mapAt(field, Array.isArray(value) ? `${path}(${key})` : `${path}/${key}`, inner, map);
    isChanged ||= entry[1] !== field;
  }
  return !isChanged ? value : Array.isArray(value) ? entries.map(([, item]) => item as unknown) : Object.fromEntries(entries);
}

export function textsOf(app: App): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  mapTexts(app, (text, path) => (found.set(path, text), text));
  return found;
}
