import type { App } from "../app/app.ts";
import { claimsOf } from "./claims.ts";
import { exposurePath, exposuresOf, normaliseExpose } from "./exposures.ts";
import { parseVirtualHost } from "./haproxy-labels.ts";
import type { Claim } from "./service-definition.ts";

/**
 * Returns a copy of a definition that no longer makes the given claims. It removes their `expose` entries, removes their hosts
 * from the `VHOST` labels, and disables the labels of a port whose listen port is among them.
 */
export function withoutClaims(app: App, isTaken: (claim: Claim) => boolean): App {
  const claims = [...claimsOf(app).values()].flat().filter(isTaken);
  if (claims.length === 0) return app;
  const fields = new Set(claims.map(({ field }) => field));
  const kept = exposuresOf(app).flatMap((exposure, i) => {
    const isLost = (name: string): boolean => fields.has(`${exposurePath(app, i)}/${name}`);
    const redirectFrom = exposure.redirectFrom?.filter((_, j) => !isLost(`redirectFrom(${j})`));
    return ["host", "listen", "listenPort"].some(isLost) ? [] : [{ ...exposure, ...(redirectFrom && { redirectFrom }) }];
  });
  const expose = claims.some(({ field }) => field.startsWith("/expose")) ? normaliseExpose(kept) : app.expose;
  const labels = { ...app.labels };
  for (const { value, field } of claims) {
    if (!field.startsWith("/labels/")) continue;
    const prefix = `HAPROXY_${value.portIndex}_`;
    if ("host" in value) {
      const hosts = (labels[`${prefix}VHOST`] ?? "").split(",");
      labels[`${prefix}VHOST`] = hosts.filter((host) => parseVirtualHost(host)?.split(":")[0] !== value.host).join(",");
    } else labels[`${prefix}ENABLED`] = "false";
  }
  // A label may define the same claim as a removed entry, so repeat until no such claim is left.
  return withoutClaims({ ...app, expose, labels, ...(app.pod && { pod: { ...app.pod, expose, labels } }) }, isTaken);
}
