/** The request that applies a definition. A PUT creates the resource or replaces the existing one. */
export interface Route {
  readonly path: string;
  /** Defaults to PUT. */
  readonly method?: "POST";
  readonly isJob?: true;
  /** Whether the app belongs to this definition. */
  isOurs(appId: string): boolean;
}

interface Definition {
  readonly id?: unknown;
  readonly apps?: unknown;
  readonly pods?: unknown;
  readonly groups?: unknown;
  readonly run?: unknown;
  readonly containers?: unknown;
}

/**
 * Detects the kind of a definition from fields that are unique to one kind, such as `run` for a job. If the definition also has
 * app fields, `run` and `containers` count only if their values have the right type.
 */
export function kindOf(definition: object): "app" | "pod" | "group" | "job" {
  const { apps, pods, groups, run, containers } = definition as Definition;
  const mayBeApp = ["cmd", "args", "container"].some((field) => field in definition);
  if (typeof run === "object" || (run !== undefined && !mayBeApp)) return "job";
  if (Array.isArray(containers) || (containers !== undefined && !mayBeApp)) return "pod";
  return apps !== undefined || pods !== undefined || groups !== undefined ? "group" : "app";
}

/** @returns undefined if the definition has no ID. Marathon then reports the error. */
export function routeOf(definition: unknown): Route | undefined {
  const replace = "?partialUpdate=false";
  if (Array.isArray(definition)) {
    const ids = definition.map((app: Definition) => absolute(app?.id));
    return { path: `/v2/apps${replace}`, isOurs: (appId) => ids.includes(appId) };
  }
  if (typeof definition !== "object" || definition === null) return undefined;
  const { id } = definition as Definition;
  const own = absolute(id);
  if (own === undefined) return undefined;
  const kind = kindOf(definition);
  if (kind === "job")
    return { path: `/v0/scheduled-jobs/${encoded(String(id))}?mayCreate=true`, isJob: true, isOurs: () => false };
  if (kind === "pod") return { path: `/v2/pods${encoded(own)}`, isOurs: (podId) => podId === own };
  if (kind === "app") return { path: `/v2/apps${encoded(own)}${replace}`, isOurs: (appId) => appId === own };
  // Leave a relative group ID (one without a leading slash) out of the request path, because Marathon resolves the ID relative to
  // that path.
  const path = own === "/" || !String(id).startsWith("/") ? "" : encoded(own);
  return { path: `/v2/groups${path}`, isOurs: (id) => id === own || id.startsWith(own === "/" ? own : `${own}/`) };
}

function absolute(id: unknown): string | undefined {
  return typeof id === "string" && id !== "" ? `/${id.replace(/^\/+|\/+$/g, "")}` : undefined;
}

/**
 * URL-encodes everything except slashes. An unencoded `?` or `#` would truncate the ID, whereas Marathon must receive the whole
 * ID in order to reject it. Converting to a Buffer and back replaces lone surrogates, which cannot be encoded.
 */
function encoded(id: string): string {
  return encodeURIComponent(Buffer.from(id).toString()).replaceAll("%2F", "/");
}
