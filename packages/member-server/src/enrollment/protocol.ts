/** The messages between member daemons, and between `mesolite join` and a master. */
import { type KeyObject, sign } from "node:crypto";
import { isIP, SocketAddress } from "node:net";
import type { JoinRequest, RejoinRequest } from "@mesolite/api";
import { spanText } from "@mesolite/base";
import { type Applicant, type JoinToken, maxClockSkewMs, minProtocolVersion, protocolVersion } from "@mesolite/membership";
import { ClusterError } from "../cluster-error.ts";
import { publicPem } from "../machine/certificates.ts";

/** The time for which a master holds a request for the view while nothing changes. */
export const longPollMs = 10_000;

export function signedBytes({ tokenId, name, role, ip, nowMs }: Omit<JoinRequest, "signature">): Buffer {
  return Buffer.from(JSON.stringify(["mesolite join", tokenId, name, role, ip, nowMs]));
}

export function joinRequest(
  token: Pick<JoinToken, "id" | "secret">,
  machine: Pick<Applicant, "name" | "role" | "ip" | "ports">,
  key: KeyObject,
  nowMs: number,
): JoinRequest {
  const versions = { protocol: protocolVersion, minProtocol: minProtocolVersion };
  const request = { ...versions, tokenId: token.id, tokenSecret: token.secret, ...machine, publicKey: publicPem(key), nowMs };
  return { ...request, signature: sign("sha256", signedBytes(request), key).toString("base64") };
}

export function signedRejoinBytes({ id, name, role, ip, nowMs }: Omit<RejoinRequest, "signature">): Buffer {
  return Buffer.from(JSON.stringify(["mesolite rejoin", id, name, role, ip, nowMs]));
}

export function rejoinRequest(
  machine: Pick<Applicant, "id" | "name" | "role" | "ip">,
  key: KeyObject,
  nowMs: number,
): RejoinRequest {
  const request = { ...machine, publicKey: publicPem(key), nowMs };
  return { ...request, signature: sign("sha256", signedRejoinBytes(request), key).toString("base64") };
}

/** @throws ClusterError `clockSkew` */
export function checkClock(machineNowMs: number, masterNowMs: number): void {
  const skewMs = machineNowMs - masterNowMs;
  if (!(Math.abs(skewMs) > maxClockSkewMs)) return; // An unknown time is NaN, and passes.
  const size = Math.abs(skewMs) >= 365 * 86_400_000 ? "more than a year" : spanText(Math.abs(skewMs));
  const offset = `${size} ${skewMs > 0 ? "ahead of" : "behind"} the master's`;
  throw new ClusterError(
    "clockSkew",
    `This machine's clock is ${offset}. Synchronize both clocks, for example with \`timedatectl set-ntp true\``,
  );
}

/** Requires the canonical spelling, so that addresses can be compared as text. @throws ClusterError `invalidField` */
export function checkIp(address: string): void {
  const family = isIP(address);
  const canonical = family !== 0 && new SocketAddress({ address, family: family === 4 ? "ipv4" : "ipv6" }).address;
  if (canonical !== address || /^(0\.|::$|::ffff:)/.test(address))
    throw new ClusterError("invalidField", `${JSON.stringify(address.slice(0, 50))} is not a valid IP address for a machine`);
}
