/** Where a definition goes: a PUT makes what is not there and replaces what is. */
export interface Route {
  readonly path: string;
  /** PUT if absent. */
  readonly method?: "POST";
  readonly isJob?: true;
  /** Whether an app is one of the definition's. */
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

/** @returns undefined for what has no id: Marathon knows best what is wrong with it */
export function routeOf(definition: unknown): Route | undefined {
  const replace = "?partialUpdate=false";
  if (Array.isArray(definition)) {
    const ids = definition.map((app: Definition) => absolute(app?.id));
    return { path: `/v2/apps${replace}`, isOurs: (appId) => ids.includes(appId) };
  }
  const { id, apps, pods, groups, run, containers } = (definition ?? {}) as Definition;
  if (typeof run === "object" && typeof id === "string")
    return { path: `/v0/scheduled-jobs/${encodeURIComponent(id)}?mayCreate=true`, isJob: true, isOurs: () => false };
  const own = absolute(id);
  if (own === undefined) return undefined;
  if (Array.isArray(containers)) return { path: `/v2/pods${own}`, isOurs: (podId) => podId === own };
  const isGroup = apps !== undefined || pods !== undefined || groups !== undefined;
  if (!isGroup) return { path: `/v2/apps${own}${replace}`, isOurs: (appId) => appId === own };
  // Marathon takes an id without a slash for one below the path.
  const path = own === "/" || !String(id).startsWith("/") ? "" : own;
  return { path: `/v2/groups${path}`, isOurs: (appId) => appId.startsWith(own === "/" ? own : `${own}/`) };
}

function absolute(id: unknown): string | undefined {
  return typeof id === "string" && id !== "" ? `/${id.replace(/^\/+|\/+$/g, "")}` : undefined;
}
