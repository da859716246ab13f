/** TLS from the proxy to instances. */
import { createHash } from "node:crypto";
import { isIP } from "node:net";
import { checkServerIdentity, type ConnectionOptions, createSecureContext } from "node:tls";
import type { ServiceListener, ServiceRoute } from "@mesolite/api";

export interface InstanceTls {
  /** Routes share a connection only if they have the same key. */
  readonly key: string;
  readonly options: ConnectionOptions;
}

const byRule = new WeakMap<object, InstanceTls>();

export function instanceTlsOf(rule: ServiceRoute | ServiceListener): InstanceTls | undefined {
  const { protocol, verifyInstances } = rule;
  if (protocol !== "https" && protocol !== "h2") return undefined;
  const known = byRule.get(rule);
  if (known) return known;
  const name = verifyInstances?.serverName ?? ("host" in rule && !rule.host.startsWith("*") ? rule.host : "");
  const options: ConnectionOptions = {
    secureContext: createSecureContext({ ca: verifyInstances ? verifyInstances.ca : [] }),
    servername: isIP(name) ? "" : name,
    rejectUnauthorized: verifyInstances !== undefined,
    checkServerIdentity: (_host, certificate) => checkServerIdentity(name, certificate),
  };
  const tls = {
    key: createHash("sha256")
      .update(JSON.stringify([name, verifyInstances]))
      .digest("base64"),
    options,
  };
  byRule.set(rule, tls);
  return tls;
}
