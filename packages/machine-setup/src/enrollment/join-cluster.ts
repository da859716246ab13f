import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import {
  type AdoptionFacts,
  adoptionFactsSchema,
  type ClusterErrorCode,
  clusterErrorStatuses,
  joinResponseSchema,
  type MachineRole,
} from "@mesolite/api";
import type { Result } from "@mesolite/base";
import { ClientError, clusterApiPath, ClusterClient } from "@mesolite/client";
import {
  hostAndPort,
  type JoinToken,
  parseJoinToken,
  validate,
  validateClusterState,
  validateMachineView,
} from "@mesolite/membership";
import {
  certificateSha256,
  checkClock,
  ClusterError,
  clusterTransport,
  fetchCa,
  type Identity,
  joinRequest,
  type Layout,
  layoutOf,
  loadOrCreateKey,
  type MachineConfig,
  machineCredential,
  makeMachineDirectories,
  type NetworkHost,
  networkHost,
  orThrow,
  readIdentity,
  usedRanges,
  withCallback,
  writeJson,
} from "@mesolite/member-server/parts";
import {
  checkedMachine,
  type Enrollment,
  type EnrollmentOptions,
  existingConfig,
  removedError,
  saveAdmission,
} from "./enrollment.ts";

const requestTimeoutMs = 25_000;

export interface JoinClusterOptions extends EnrollmentOptions {
  readonly token: string;
  /** The default is the token's role. */
  readonly role?: MachineRole | undefined;
  /** The default is the operating system. */
  readonly networkHost?: NetworkHost;
}

/**
 * Asks a master to admit this machine, and writes the machine's files. An interrupted call can be repeated, because the master
 * recognizes the machine's key. On a machine that the cluster already knows, the token only supplies the masters' addresses.
 * @throws ClusterError or StartError
 */
export async function joinCluster(options: JoinClusterOptions): Promise<Enrollment> {
  const token = orThrow(parseJoinToken(options.token));
  const layout = layoutOf(options.dir);
  const existing = await existingConfig(layout);
  const role = options.role ?? token.role;
  if (existing && (await isStillKnown(layout, existing, token, role))) return { config: existing, isNew: false };
  const machine = { ...checkedMachine(options), role };
  const host = options.networkHost ?? networkHost(machine.ip);
  const used = host.unsupported === undefined ? await usedRanges(host, options.flags) : undefined;
  await makeMachineDirectories(layout);
  // The key is the only way to resume a join that the cluster may have admitted. Otherwise a failure deletes it.
  let mayBeAdmitted = existsSync(layout.key);
  const key = await loadOrCreateKey(layout);
  const { ca, body } = await askMasters(token, async (url, ca) => {
    const client = new ClusterClient({ url, transport: clusterTransport({ ca }), timeoutMs: requestTimeoutMs });
    const request = { ...joinRequest(token, machine, key, Date.now()), usedRanges: used };
    try {
      return {
        ca,
        body: await withCallback(machine, (callback) => client.call("POST /machines", { body: { ...request, callback } })),
      };
    } catch (error) {
      mayBeAdmitted ||= !(error instanceof ClientError && (error.isUnsent || (error.status >= 400 && error.status < 500)));
      throw error;
    }
  }).catch(async (error: unknown) => {
    if (!mayBeAdmitted) await rm(layout.key, { force: true });
    throw error;
  });
  const { view, state, keys, ...response } = understood(validate(joinResponseSchema, body));
  const master = keys && { keys, state: understood(validateClusterState(state)), isFirst: false };
  const config = await saveAdmission(layout, options, { ...response, ca, view: understood(validateMachineView(view)), master });
  return { config, isNew: true };
}

/** Asks a master whether the cluster expects this machine's old agent. It changes nothing. @throws ClusterError */
export async function checkAdoption(text: string, agentId: string | undefined): Promise<AdoptionFacts> {
  const token = orThrow(parseJoinToken(text));
  const body = { tokenId: token.id, tokenSecret: token.secret, agentId };
  const facts = await askMasters(token, (url, ca) =>
    new ClusterClient({ url, transport: clusterTransport({ ca }), timeoutMs: requestTimeoutMs }).call("POST /adoption-check", {
      body,
      isReadOnly: true,
    }),
  );
  return understood(validate(adoptionFactsSchema, facts));
}

/** A cluster forgets a machine whose join has timed out, or that joined after the backup from which the cluster was restored. */
async function isStillKnown(layout: Layout, config: MachineConfig, token: JoinToken, role: MachineRole): Promise<boolean> {
  const identity = await readIdentity(layout, config);
  if (!(await isOwnCa(identity, token)))
    throw new ClusterError("conflict", "This machine belongs to another cluster than the join token");
  if (config.role !== role)
    throw new ClusterError("conflict", `This machine has already joined with the role ${config.role}, not ${role}`);
  try {
    const response = await askMasters(token, (url, ca) => {
      const client = new ClusterClient({
        url,
        credential: machineCredential(identity),
        transport: clusterTransport({ ca }),
        timeoutMs: requestTimeoutMs,
      });
      return client.call("GET /view", { query: { id: config.id } });
    });
    if (role === "agent") await writeJson(layout.view, understood(validateMachineView(response.view)));
    return true;
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    if (error.code === "machineRemoved") throw removedError(config);
    return error.code !== "machineNotFound"; // While no master responds, the machine runs from its copy of the state.
  }
}

/** Whether a token is for the machine's cluster. Either of the two may be from before a key rotation. */
export async function isOwnCa({ access }: Identity, token: JoinToken): Promise<boolean> {
  if (access.caHashes.includes(token.caSha256)) return true;
  const transport = clusterTransport({ ca: access.ca });
  const probe = (url: string) =>
    transport({
      method: "GET",
      url: `${url}${clusterApiPath}/ca`,
      headers: {},
      body: undefined,
      signal: AbortSignal.timeout(5_000),
      timeoutMs: 5_000,
    });
  return askMasters(token, probe).then(Boolean, () => false);
}

/** Tries the token's addresses in turn. Nothing secret is sent to a server before its CA has been matched with the token. */
async function askMasters<T>(token: JoinToken, ask: (url: string, ca: string) => Promise<T>): Promise<T> {
  const unreachable: string[] = [];
  let rejection: ClusterError | undefined;
  for (const { ip, port } of token.addresses) {
    const url = `https://${hostAndPort(ip, port)}`;
    const fetched = await fetchCa(url).catch((error: Error) => void unreachable.push(`${url}: ${error.message}`));
    if (!fetched) continue;
    if (certificateSha256(fetched.ca) !== token.caSha256) {
      const causes =
        "The token is for another cluster or from before a key rotation, or another host has this address. The token's secret was not sent";
      rejection ??= new ClusterError("caMismatch", `The CA of ${url} does not match the hash in the join token. ${causes}`);
      continue;
    }
    // With a large skew the TLS handshake would fail, so the master could not report the cause.
    checkClock(Date.now(), fetched.serverNowMs);
    try {
      return await ask(url, fetched.ca);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      if (!error.isTransient) throw asClusterError(error);
      if (error.status === 0) unreachable.push(error.message);
      else rejection = asClusterError(error);
    }
  }
  const advice = "Check that a master is running, and that no firewall blocks its port";
  throw (
    rejection ?? new ClusterError("unavailable", `No master in the join token responds (${unreachable.join("; ")}). ${advice}`)
  );
}

export function asClusterError({ code, message }: ClientError): ClusterError {
  return new ClusterError(Object.hasOwn(clusterErrorStatuses, code) ? (code as ClusterErrorCode) : "unavailable", message);
}

export function understood<T>(result: Result<T>): T {
  if (result.ok) return result.value;
  throw new ClusterError(
    "versionTooOld",
    `Cannot read the master's response: ${result.error}. Install the master's version of Mesolite`,
  );
}
