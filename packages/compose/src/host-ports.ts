/** Decides which published ports open on the machine of the service, instead of the proxies. */
import { isLoopbackAddress } from "@mesolite/api";
import type { DeclaredPort } from "./declared-ports.ts";

/** SMTP, POP3, IMAP and ManageSieve. Their servers trust and ban clients by their addresses. */
const mailPorts = [25, 110, 143, 465, 587, 993, 995, 4190];

/** Whether the port is a `hostPort`, which an agent must offer. */
export function isOfferedPort({ isOnHost, anyPort, listen: { address = "::", port } }: DeclaredPort): boolean {
  return isOnHost && !anyPort && address === "::" && port >= 31_000 && port <= 32_000;
}

/** Behind a proxy, a mail or DNS server that trusts private addresses would serve everyone. */
export function needsClientAddress({ isOnHost, target, protocol, listen }: DeclaredPort): boolean {
  const isMail = protocol === "tcp" && (mailPorts.includes(target) || mailPorts.includes(listen.port));
  return (isOnHost || isMail || listen.port === 53) && !isLoopbackAddress(listen.address);
}
