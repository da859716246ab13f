import type { App } from "./app.ts";
import { violation, type Violation } from "../failure.ts";
import { hasRepeats } from "./validate-raw.ts";

export function validatePorts(app: App, hasClusterNetwork = false): readonly Violation[] {
  return [...portDefinitions(app), ...portMappings(app, hasClusterNetwork)];
}

function portDefinitions(app: App): Violation[] {
  const ports = app.portDefinitions ?? [];
  const found: Violation[] = [];
  if (hasRepeats(names(ports))) found.push(violation("/portDefinitions", "Port names must be unique."));
  // The same port number may be used for both TCP and UDP.
  const fixed = ports
    .filter((port) => port.port !== 0)
    .flatMap((port) => port.protocol.split(",").map((p) => `${port.port}/${p}`));
  if (hasRepeats(fixed)) found.push(violation("/portDefinitions", "Ports must be unique."));
  return found;
}

function portMappings(app: App, hasClusterNetwork: boolean): Violation[] {
  const mappings = app.container?.portMappings ?? [];
  const path = "/container/portMappings";
  const found: Violation[] = [];
  if (hasRepeats(names(mappings))) found.push(violation(path, "Port names must be unique."));
  const hostPorts = mappings
    .filter((mapping) => mapping.hostPort)
    .flatMap((m) => m.protocol.split(",").map((p) => `${m.hostPort}/${p}`));
  if (hasRepeats(hostPorts)) found.push(violation(path, "Host ports must be unique."));
  const known = new Set(app.networks.flatMap((network) => network.name ?? []));
  mappings.forEach((mapping, i) => {
    // On the cluster network, a container has one address for all its networks.
    if (!hasClusterNetwork && known.size > 1 && mapping.hostPort !== undefined && mapping.networkNames?.length !== 1) {
      const message = "must name exactly one network if the mapping has a hostPort and the app has several networks";
      found.push(violation(`${path}(${i})/networkNames`, message));
    }
    if (mapping.networkNames?.some((name) => !known.has(name))) {
      found.push(violation(`${path}(${i})/networkNames`, "each name must be the name of a network in 'networks'"));
    }
  });
  return found;
}

function names(ports: readonly { readonly name?: string }[]): readonly string[] {
  return ports.flatMap((port) => port.name ?? []);
}
