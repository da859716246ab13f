/** Reads the `expose` field, which holds one entry or a list. It is stored as the client sent it. */
import { type Exposure, type ListenPorts, parseListen } from "@mesolite/api";
import type { AppPort } from "../app/app-ports.ts";
import type { App } from "../app/app.ts";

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

function isList(expose: App["expose"]): expose is readonly Exposure[] {
  return Array.isArray(expose);
}
