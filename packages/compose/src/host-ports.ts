/** Decides which published ports open on the machine of the service, instead of the proxies. */
import { type App, isLoopbackAddress, listenText } from "@mesolite/api";
import type { DeclaredPort } from "./declared-ports.ts";
import type { ComposeInput } from "./load-project.ts";

export interface PortOwner {
  readonly appId: string;
  readonly cluster: ComposeInput["cluster"];
}

/** SMTP, POP3, IMAP and ManageSieve. Their servers trust and ban clients by their addresses. */
const mailPorts = [25, 110, 143, 465, 587, 993, 995, 4190];

/** Whether the port is a `hostPort`, which an agent must offer. */
export function isOfferedPort(
  { isOnHost, anyPort, listen: { address = "::", port } }: DeclaredPort,
  { appId, cluster }: PortOwner,
): boolean {
  if (!isOnHost || anyPort || address !== "::") return false;
  const isDeployed = cluster?.apps.get(appId)?.container?.portMappings?.some(({ hostPort }) => hostPort === port) === true;
  return (port >= 31_000 && port <= 32_000) || isDeployed;
}

/** Behind a proxy, a mail or DNS server that trusts private addresses would serve everyone. */
export function needsClientAddress({ isOnHost, target, protocol, listen }: DeclaredPort): boolean {
  const isMail = protocol === "tcp" && (mailPorts.includes(target) || mailPorts.includes(listen.port));
  return (isOnHost || isMail || listen.port === 53) && !isLoopbackAddress(listen.address);
}

/** A port that is deployed on all machines stays there unless the file says otherwise, because its clients may use any of them. */
export function wantsDirect(port: DeclaredPort, { appId, cluster }: PortOwner): boolean {
  const deployed: Partial<App> | undefined = cluster?.apps.get(appId);
  const isProxied = [deployed?.expose ?? []]
    .flat()
    .some(({ direct, listenPort, listen = String(listenPort) }) => !direct && listen === listenText(port.listen));
  return needsClientAddress(port) && (port.isOnHost || !isProxied);
}
