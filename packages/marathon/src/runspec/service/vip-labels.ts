/** Reads the `VIP_n` port labels of DC/OS. Their value is `NAME:PORT`, `/NAME:PORT` or `IP:PORT`. */
import type { LabelIssue, ServicePort } from "@mesolite/api";
import type { AppPort } from "../app/app-ports.ts";
import { isIpv4Address, parsePort } from "./route-syntax.ts";

type VirtualIp = ServicePort["vips"][number];

/** Each virtual IP costs firewall rules on every machine. Real definitions have one or two for a port. */
const maxVipsPerPort = 16;

/** Returns the virtual IPs of a port, and adds its invalid labels to `issues`. */
export function virtualIpsOf({ clusterPort, labels }: AppPort, issues: LabelIssue[]): VirtualIp[] {
  const vips = new Map<string, VirtualIp>();
  for (const [label, value] of Object.entries(labels)) {
    if (!/^(VIP|vip)/.test(label)) continue;
    const vip = parseVip(value);
    if (!vip) issues.push({ label, reason: "invalidValue" });
    else if (vips.size >= maxVipsPerPort) issues.push({ label, reason: "tooManyRoutes" });
    else vips.set(value, vip);
  }
  return [...(clusterPort === undefined ? [] : [{ port: clusterPort }]), ...vips.values()];
}

function parseVip(value: string): VirtualIp | undefined {
  const [, target = "", portText = ""] = /^([\w./-]{1,200}):(\d+)$/.exec(value) ?? [];
  const port = parsePort(portText);
  if (port === undefined) return undefined;
  if (/^[\d.]+$/.test(target)) return isUnicastAddress(target) ? { address: target, port } : undefined;
  return /[a-z0-9]/i.test(target) ? { name: target, port } : undefined;
}

/** Excludes loopback, link-local and multicast addresses, because redirecting them would break the machines. */
function isUnicastAddress(address: string): boolean {
  const first = Number.parseInt(address, 10);
  return isIpv4Address(address) && first !== 0 && first !== 127 && first < 224 && !address.startsWith("169.254.");
}
