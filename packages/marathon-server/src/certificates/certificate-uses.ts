import { certificateId, type MarathonState, servedDefinitionOf, type Sliced } from "@mesolite/marathon";

/** A host, and the routes that need a certificate for it from one source. */
export interface CertificateUse {
  readonly host: string;
  /** Undefined for ACME. */
  readonly secret: string | undefined;
  readonly services: readonly string[];
  readonly groups: readonly string[];
}

export interface CertificateUses {
  /** Keyed by secret name. */
  readonly secrets: ReadonlyMap<string, readonly CertificateUse[]>;
  /** Keyed by host. */
  readonly acme: ReadonlyMap<string, CertificateUse>;
}

/** Collects the certificates that the routes of apps and pods use. */
export function* certificateUses(root: MarathonState["root"]): Sliced<CertificateUses> {
  const found = new Map<string, { host: string; secret: string | undefined; services: Set<string>; groups: Set<string> }>();
  for (const app of root.apps.values()) {
    for (const { host, tls, groups } of app.expose === undefined ? [] : servedDefinitionOf(root, app).routes) {
      if (tls?.secret === undefined && !tls?.acme) continue;
      const { secret } = tls;
      const id = certificateId({ host, secret });
      const use = found.get(id) ?? { host, secret, services: new Set(), groups: new Set() };
      found.set(id, use);
      use.services.add(app.id);
      for (const group of groups) use.groups.add(group);
    }
    yield 1;
  }
  const secrets = new Map<string, CertificateUse[]>();
  const acme = new Map<string, CertificateUse>();
  for (const { host, secret, services, groups } of found.values()) {
    const use = { host, secret, services: [...services].sort(), groups: [...groups].sort() };
    if (secret === undefined) acme.set(host, use);
    else if (secrets.has(secret)) secrets.get(secret)?.push(use);
    else secrets.set(secret, [use]);
    yield 1;
  }
  return { secrets, acme };
}
