import { type MarathonState, wildcardDenial } from "@mesolite/marathon";
import type { AcmeOptions } from "../acme-options.ts";
import type { CertificateUse } from "./certificate-uses.ts";

/** Returns why Marathon must not order or renew a wildcard certificate. */
export function wildcardProblem(
  { host, services }: CertificateUse,
  { dns }: AcmeOptions,
  config: MarathonState["config"],
): string | undefined {
  const domain = host.slice("*.".length);
  if (!dns)
    return `A wildcard certificate needs a DNS provider. An administrator can run: mesolite config set marathon.acme_dns_provider=PROVIDER marathon.acme_dns_domains=${domain}`;
  if (!dns.domains.some((allowed) => host.endsWith(`.${allowed}`)))
    return `Wildcard certificates are not enabled for ${domain}. An administrator can add it to marathon.acme_dns_domains`;
  let denial: string | undefined;
  for (const id of services) {
    denial = wildcardDenial(config, id, host);
    if (denial === undefined) break;
  }
  return denial && `The certificate cannot be ordered, because ${denial}`;
}
