/** The messages between member daemons, and between `mesolite join` and a master. */
import { type KeyObject, sign } from "node:crypto";
import { isIP, SocketAddress } from "node:net";
import { type Infer, machineSchema } from "@mesolite/api";
import { boolean, integer, object, string, unknown } from "@mesolite/api/schema";
import { spanText } from "@mesolite/base";
import { type Applicant, type JoinToken, maxClockSkewMs, minProtocolVersion, protocolVersion } from "@mesolite/membership";
import { ClusterError } from "../cluster-error.ts";
import { publicPem } from "../machine/certificates.ts";
import { clusterKeysSchema } from "../machine/machine-files.ts";

const { name, role, ip, ports } = machineSchema.fields;

/** Every version of the join request has these fields. */
export const versionsSchema = object({ protocol: integer(), minProtocol: integer() });

export const joinRequestSchema = versionsSchema.extend({
  tokenId: string().max(100),
  tokenSecret: string().max(200),
  name,
  role,
  ip,
  ports,
  publicKey: string().max(2_000),
  nowMs: integer(),
  /** Proves that the sender has the private key. Without it, any holder of a token could obtain another machine's password. */
  signature: string().max(1_000),
});
export type JoinRequest = Infer<typeof joinRequestSchema>;

export const joinResponseSchema = object({
  machine: machineSchema,
  secret: string(),
  certificate: string(),
  view: unknown(),
  /** Only for masters. */
  state: unknown().optional(),
  keys: clusterKeysSchema.optional(),
});

/** The view, and for masters the state, are absent unless they are newer than the revision in the request. */
export const viewResponseSchema = object({
  isMember: boolean(),
  hasQuorum: boolean(),
  view: unknown().optional(),
  state: unknown().optional(),
});
export type ViewResponse = Infer<typeof viewResponseSchema>;

/** The time for which a master holds a request for the view while nothing changes. */
export const longPollMs = 10_000;

export const renewalRequestSchema = object({ publicKey: string().max(2_000) });
export const hintSchema = object({ ip: string().max(50), port: integer().min(1).max(65_535) });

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
