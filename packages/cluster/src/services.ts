// Every kind of daemon. This list is used by `mesolite NAME`, `mesolite up`, `mesolite certs`, `mesolite doctor` and the flag reference. Importing
// it loads no server code.
import { agentService } from "@mesolite/agent-server/service";
import { must } from "@mesolite/base";
import { dnsService } from "@mesolite/dns-server/service";
import { marathonService } from "@mesolite/marathon-server/service";
import { masterService } from "@mesolite/master-server/service";
import { proxyService } from "@mesolite/proxy-server/service";
import type { Service } from "@mesolite/service/define-service";

export const services = listOf([masterService, agentService, marathonService, dnsService, proxyService]);

export type ServiceName = (typeof services)[number]["name"];

/** Keeps the names in the type of the list, and drops the types of the flags. */
function listOf<Name extends string>(definitions: readonly Service<Name>[]): readonly Service<Name>[] {
  return definitions;
}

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
