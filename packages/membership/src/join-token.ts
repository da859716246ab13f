/** The text format of join tokens, and the changes that add, revoke and check them. */
import type { JoinTokenInfo, MachineRole } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import type { ClusterState, JoinTokenRecord } from "./cluster-state.ts";
import { type Refusal, refuse } from "./refusal.ts";

export interface JoinToken {
  readonly role: MachineRole;
  /** The ID, the secret and the hash are in hexadecimal. */
  readonly id: string;
  readonly secret: string;
  /** The SHA-256 hash of the CA certificate in DER format. */
  readonly caSha256: string;
  /** The cluster API of the masters at the time when the token was created. */
  readonly addresses: readonly { readonly ip: string; readonly port: number }[];
}

const prefix = "mesolite1";
const tokenPattern = /^mesolite1-(master|agent)-([\da-f]+)-([\da-f]+)-([\da-f]{64})-([\da-f.:,]+)$/;
const newTokenAdvice = "Create a new token with `mesolite join-token master` or `mesolite join-token agent` on a master";

/** The limit applies separately to the valid tokens and to the expired or revoked ones. */
export const maxJoinTokens = 100;

/** Returns `mesolite1-ROLE-ID-SECRET-CAHASH-IP:PORT,…-CHECKSUM`. No character needs quoting in a shell. */
export function formatJoinToken({ role, id, secret, caSha256, addresses }: JoinToken): string {
  const body = [prefix, role, id, secret, caSha256, addresses.map(({ ip, port }) => `${ip}:${port}`).join(",")].join("-");
  return `${body}-${checksumOf(body)}`;
}

/** The error message never contains the token. */
export function parseJoinToken(input: string): Result<JoinToken, Refusal> {
  const text = input.trim();
  if (!text.startsWith(`${prefix}-`)) {
    return /^mesolite\d+-/.test(text)
      ? refuse("versionTooOld", "The join token is from a newer version of Mesolite. Upgrade Mesolite on this machine")
      : refuse("invalidJoinToken", `The argument is not a join token, which starts with "${prefix}-". ${newTokenAdvice}`);
  }
  const body = text.slice(0, text.lastIndexOf("-"));
  const [, role, id = "", secret = "", caSha256 = "", list = ""] = tokenPattern.exec(body) ?? [];
  const addresses = list.split(",").map((address) => {
    const colon = address.lastIndexOf(":");
    return { ip: address.slice(0, Math.max(0, colon)), port: Number(address.slice(colon + 1)) };
  });
  const hasAddresses = addresses.every(({ ip, port }) => ip !== "" && Number.isInteger(port) && port >= 1 && port <= 65_535);
  if (role === undefined || !hasAddresses || text !== `${body}-${checksumOf(body)}`)
    return refuse(
      "invalidJoinToken",
      "The join token is truncated or mistyped: its checksum does not match. Copy the whole token again",
    );
  return ok({ role: role as MachineRole, id, secret, caSha256, addresses });
}

/** FNV-1a. It detects copying mistakes, and is no protection against forgery. */
function checksumOf(text: string): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(16).padStart(8, "0");
}

function isValid(token: JoinTokenRecord, nowMs: number): boolean {
  return token.isRevoked !== true && nowMs < token.expiresAtMs;
}

export function validJoinTokens(state: ClusterState, nowMs: number): readonly JoinTokenInfo[] {
  return state.joinTokens
    .filter((token) => isValid(token, nowMs))
    .map(({ id, role, expiresAtMs, createdBy }) => ({ id, role, expiresAtMs, createdBy }));
}

export function addJoinToken(state: ClusterState, token: JoinTokenRecord, nowMs: number): Result<ClusterState, Refusal> {
  if (state.joinTokens.some(({ id }) => id === token.id)) return refuse("alreadyExists", `The join token ${token.id} exists`);
  const valid = state.joinTokens.filter((one) => isValid(one, nowMs));
  if (valid.length >= maxJoinTokens) {
    const advice = "One token admits any number of machines. Revoke unused tokens with `mesolite join-token revoke ID`";
    return refuse("limitReached", `The cluster already has ${maxJoinTokens} valid join tokens. ${advice}`);
  }
  const invalid = state.joinTokens.filter((one) => !isValid(one, nowMs)).slice(-maxJoinTokens);
  return ok({ ...state, joinTokens: [...invalid, ...valid, token] });
}

/** Revoking a token twice succeeds, so that the request can be retried. */
export function revokeJoinToken(state: ClusterState, id: string): Result<ClusterState, Refusal> {
  const token = state.joinTokens.find((one) => one.id === id);
  if (!token) return refuse("joinTokenNotFound", "No join token has this ID. List the IDs with `mesolite join-token list`");
  if (token.isRevoked) return ok(state);
  return ok({ ...state, joinTokens: state.joinTokens.map((one) => (one === token ? { ...one, isRevoked: true } : one)) });
}

/** Checks that a token admits a machine with the given role. A master token also admits agents. */
export function checkJoinToken(
  state: ClusterState,
  { id, secretSha256 }: Pick<JoinTokenRecord, "id" | "secretSha256">,
  role: MachineRole,
  nowMs: number,
): Result<undefined, Refusal> {
  // The timing of this comparison can reveal only a part of the hash, which does not help to find the secret.
  const token = state.joinTokens.find((one) => one.id === id && one.secretSha256 === secretSha256);
  if (!token) return refuse("invalidJoinToken", `The cluster does not know this join token. ${newTokenAdvice}`);
  if (token.isRevoked) return refuse("joinTokenRevoked", `The join token ${id} was revoked. ${newTokenAdvice}`);
  if (state.users.some(({ name, suspension }) => name === token.createdBy && suspension))
    return refuse("joinTokenRevoked", `The creator of the join token ${id} is suspended. ${newTokenAdvice}`);
  if (nowMs >= token.expiresAtMs)
    return refuse(
      "joinTokenExpired",
      `The join token ${id} expired at ${new Date(token.expiresAtMs).toISOString()}. ${newTokenAdvice}`,
    );
  if (role === "master" && token.role !== "master")
    return refuse("joinTokenRole", "An agent token cannot add a master. Create a master token with `mesolite join-token master`");
  return ok(undefined);
}
