/** Reads the `expose` field, which holds one entry or a list. It is stored as the client sent it. */
import { type Exposure, type ListenPorts, parseListen, routeSettingNames, type RouteSettings } from "@mesolite/api";
import { type AppPort, portsOf } from "../app/app-ports.ts";
import type { App } from "../app/app.ts";
import { absoluteId, parentId } from "../path-id.ts";

export function exposuresOf({ expose }: Pick<App, "expose">): readonly Exposure[] {
  if (expose === undefined) return [];
  return isList(expose) ? expose : [expose];
}

/** An empty list removes the field, because a partial update has no other way to do that. */
export function normaliseExpose(expose: App["expose"]): App["expose"] {
  return exposuresOf({ expose }).length === 0 ? undefined : expose;
}

/** Returns the path of an entry for error messages. */
export function exposurePath({ expose }: Pick<App, "expose">, index: number): string {
  return isList(expose) ? `/expose(${index})` : "/expose";
}

/** Returns undefined for a route, and for an invalid `listen`. */
export function listenOf({ listen, listenPort, mode = "tcp" }: Exposure): ListenPorts | undefined {
  if (listen === undefined) return listenPort === undefined ? undefined : { port: listenPort, mode };
  const parsed = parseListen(listen);
  return parsed?.mode === "tcp" ? { ...parsed, mode } : parsed;
}

export function protocolOf(exposure: Exposure): "tcp" | "udp" {
  return listenOf(exposure)?.mode === "udp" ? "udp" : "tcp";
}

export function exposedPort(exposure: Exposure, ports: readonly AppPort[]): AppPort | undefined {
  const { port } = exposure;
  if (port === undefined) return ports.find(({ protocol }) => protocol.includes(protocolOf(exposure)));
  return typeof port === "number" ? ports[port] : ports.find(({ name }) => name === port);
}

export function isTcp({ protocol }: AppPort): boolean {
  return protocol !== "udp";
}

/** Returns the name of the stored secret that holds the entry's certificate. The name may be written with a leading slash. */
export function certificateSecretOf({ tls }: Exposure): string | undefined {
  return typeof tls === "object" ? tls.secret.replace(/^\/+/, "") : undefined;
}

export function passwordSecretOf({ basicAuth }: Exposure): string | undefined {
  return basicAuth?.secret.replace(/^\/+/, "");
}

/** Returns the settings of an entry as the proxies need them. */
export function settingsOf(exposure: Exposure, appId: string): RouteSettings {
  const { basicAuth, forwardAuth } = exposure;
  return {
    ...Object.fromEntries(routeSettingNames.flatMap((name) => (exposure[name] === undefined ? [] : [[name, exposure[name]]]))),
    ...(basicAuth && { basicAuth: { ...basicAuth, secret: passwordSecretOf(exposure)! } }),
    ...(forwardAuth && { forwardAuth: { ...forwardAuth, app: absoluteId(forwardAuth.app, parentId(appId)) } }),
  };
}

/** Returns an entry for each host in `redirectFrom`. */
export function redirectsOf({ redirectFrom = [], path, port, tls, group, redirectToHttps, hsts }: Exposure): Exposure[] {
  return redirectFrom.map((host) => ({ host, path, port, tls, group, redirectToHttps, hsts }));
}

/** Returns the port of `target` that a `forwardAuth` names. */
export function authPortOf({ port = 0 }: NonNullable<Exposure["forwardAuth"]>, target: App): AppPort | undefined {
  return exposedPort({ port }, portsOf(target));
}

function isList(expose: App["expose"]): expose is readonly Exposure[] {
  return Array.isArray(expose);
}
