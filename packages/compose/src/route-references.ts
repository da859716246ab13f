/** Resolves the services and secrets of the project that entries of `expose` name. Marathon validates the entries later. */
import { appSegmentOf, type Project } from "./load-project.ts";
import { field, isMapping } from "./node-values.ts";
import type { PortUse } from "./port-uses.ts";
import { declaredSecretOf, type ProjectSecret } from "./service-mounts.ts";

type Fields = Readonly<Record<string, unknown>>;

export interface ResolvedRoutes {
  readonly expose: unknown;
  readonly secrets: readonly ProjectSecret[];
  /** The ports of the services that `forwardAuth` names. */
  readonly authPorts: readonly { readonly service: string; readonly use: PortUse }[];
}

/** @throws InvalidValue */
export function resolveRoutes(expose: unknown, project: Project): ResolvedRoutes {
  const secrets: ProjectSecret[] = [];
  const authPorts: ResolvedRoutes["authPorts"][number][] = [];

  function withApp(forwardAuth: Fields): Fields {
    const { app, port } = forwardAuth;
    if (typeof app !== "string" || !field(field(project.root, "services"), app)) return forwardAuth;
    authPorts.push({ service: app, use: port ?? 0 });
    return { ...forwardAuth, app: `${project.id}/${appSegmentOf(app)}` };
  }

  function withSecret(basicAuth: Fields): Fields {
    const { name, value } = declaredSecretOf(String(basicAuth["secret"]), project) ?? {};
    if (name === undefined) return basicAuth;
    if (value) secrets.push({ name, value });
    return { ...basicAuth, secret: name };
  }

  function resolve(entry: unknown): unknown {
    if (!isMapping(entry)) return entry;
    const { forwardAuth, basicAuth } = entry;
    return {
      ...entry,
      ...(isMapping(forwardAuth) && { forwardAuth: withApp(forwardAuth) }),
      ...(isMapping(basicAuth) && { basicAuth: withSecret(basicAuth) }),
    };
  }

  return { expose: Array.isArray(expose) ? expose.map(resolve) : resolve(expose), secrets, authPorts };
}
