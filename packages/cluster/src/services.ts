// Every kind of daemon. This list is used by `mesolite NAME`, `mesolite up`, `mesolite certs`, `mesolite doctor` and the flag reference. Importing
// it loads no server code.
import { agentService } from "@mesolite/agent-server/service";
import { must } from "@mesolite/base";
import { dnsService } from "@mesolite/dns-server/service";
import { marathonService } from "@mesolite/marathon-server/service";
import { masterService } from "@mesolite/master-server/service";
import { proxyService } from "@mesolite/proxy-server/service";
import type { Service } from "@mesolite/service/define-service";

const definitions = [masterService, agentService, marathonService, dnsService, proxyService] as const;

export type ServiceName = (typeof definitions)[number]["name"];

export const services: readonly Service<ServiceName>[] = definitions;

export function serviceNamed(name: ServiceName): Service<ServiceName> {
  return must(
    services.find((service) => service.name === name),
    `the service ${name}`,
  );
}

/** Returns an object with one value for each service. */
export function mapServices<Value>(valueOf: (service: Service<ServiceName>) => Value): Record<ServiceName, Value> {
  return Object.fromEntries(services.map((service) => [service.name, valueOf(service)])) as Record<ServiceName, Value>;
}
