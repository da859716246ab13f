/** Finds the fields of an app that refer to one of its port mappings. The app is not validated yet. */

type Fields = Readonly<Record<string, unknown>>;

/** The index or the name of a mapping, or undefined for the first TCP port. */
export type PortUse = unknown;

export function portUsesOf({ expose, healthChecks, readinessChecks, check, labels }: Fields): PortUse[] {
  const checks = [
    ...objectsIn(healthChecks).filter(({ command }) => !command),
    ...objectsIn(check).flatMap(({ http, tcp }) => objectsIn(http ?? tcp)),
  ];
  const proxyLabels = Object.keys(objectsIn(labels)[0] ?? {}).filter((key) => key.startsWith("HAPROXY_"));
  return [
    ...objectsIn(expose).map(({ port }) => port ?? undefined),
    ...checks.flatMap(({ port, portIndex }) => (port && portIndex === undefined ? [] : Number(portIndex ?? 0))),
    ...objectsIn(readinessChecks).map(({ portName }) => portName),
    ...proxyLabels.map((key) => Number(/^HAPROXY_(\d+)_/.exec(key)?.[1] ?? 0)),
  ];
}

function objectsIn(value: unknown): Fields[] {
  return [value].flat().filter((one): one is Fields => typeof one === "object" && one !== null);
}
