/** The routes with which machines join, follow the cluster state and renew their certificates. */
import { randomUUID, verify } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import {
  type JoinRequest,
  joinRequestSchema,
  linkRequestSchema,
  protocolVersionsSchema,
  renewalRequestSchema,
  type ViewResponse,
} from "@mesolite/api";
import { unknown } from "@mesolite/api/schema";
import { assert } from "@mesolite/base";
import {
  checkJoinToken,
  checkJoinVersion,
  checkNetworkJoin,
  type ClusterState,
  joinMachine,
  machinePrincipal,
  type MachineRecord,
  markMember,
  publicMachine,
  quorumDutyOf,
  registerLink,
  reportedStanding,
  standingRefusals,
  validate,
} from "@mesolite/membership";
import { clientAddress, type HttpRequest, type HttpResponse, jsonResponse, responseSignal, textResponse } from "@mesolite/net";
import { ClusterError, orThrow } from "../cluster-error.ts";
import { checkCallback } from "../enrollment/callback.ts";
import { checkClock, checkIp, longPollMs, signedBytes } from "../enrollment/protocol.ts";
import { certificateSha256, issueCertificate, keySha256, maxCaLinks, parsePublicKey, sha256 } from "../machine/certificates.ts";
import { derivedPassword } from "../machine/derived-secrets.ts";
import { pastAndCurrentCas } from "../machine/key-generations.ts";
import { peersDigest, viewOf } from "../machine/machine-view.ts";
import { surveyUsage } from "../network/advance-network.ts";
import { decodeValue } from "../settings/encrypted-values.ts";
import { plainSettingsOf } from "../settings/machine-flags.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { adoptionRoutes } from "./adoption-routes.ts";
import { rejoinRoute } from "./rejoin-route.ts";
import { booleanParameter, type Caller, readJsonBody, type Routes } from "./route.ts";

/** The range that a refused join suggests avoids the routes of this many machines, which can be asked concurrently. */
const maxSurveyedMachines = 32;

export interface MachineRoutesContext extends MasterContext {
  authenticate(request: HttpRequest): Caller;
  /** Aborted when the daemon stops. */
  readonly stopping: AbortSignal;
  /** The waiting long poll of each machine. A new one ends the previous one, which limits their number. */
  readonly polls: Map<string, AbortController>;
  /** Runs steps one after another. */
  readonly enqueue: (step: () => Promise<void>) => Promise<void>;
}

export const machineRoutes = {
  ...adoptionRoutes,
  getCa({ query }, _caller, { keys }) {
    const candidates = query.has("sha256") ? pastAndCurrentCas(keys).slice(-maxCaLinks - 1) : [];
    return textResponse(200, candidates.find((ca) => certificateSha256(ca) === query.get("sha256")) ?? keys.ca.certificate);
  },
  joinMachine: (request, _caller, context) => join(request, context),
  rejoinMachine: (request, _caller, context) => rejoinRoute(request, context),
  // A removed machine has no valid credentials, but must learn of its removal. The handler authenticates all other requests.
  getView: (request, _caller, context) => view(request, context),
  async reportReady({ params }, caller, { store }) {
    const { id, name, role } = callingMachine(caller, store.current);
    if (name !== params.name || role !== "agent")
      throw new ClusterError("forbidden", "Only an agent machine itself can report that it is ready");
    await store.change((state) => markMember(state, id));
    return { status: 204 };
  },
  async registerLink(request, caller, { store }) {
    const { id, name } = callingMachine(caller, store.current);
    if (name !== request.params.name) throw new ClusterError("forbidden", "A machine can set only its own key");
    const body = await readJsonBody(request, linkRequestSchema, 1_000);
    await store.change((state) => registerLink(state, id, body));
    return { status: 204 };
  },
  async renewCertificate(request, caller, { store, keys }) {
    const publicKey = parsePublicKey((await readJsonBody(request, renewalRequestSchema)).publicKey);
    const machine = callingMachine(caller, store.current);
    if (keySha256(publicKey) !== machine.keySha256)
      throw new ClusterError("invalidKey", `${machine.name} has joined with another key`);
    return jsonResponse({ certificate: await issueCertificate(keys, machine, publicKey) });
  },
} satisfies Routes<MachineRoutesContext>;

function callingMachine({ principal }: Caller, state: ClusterState): MachineRecord {
  const machine = state.machines.find(({ name }) => machinePrincipal(name) === principal);
  if (!machine) throw new ClusterError("forbidden", "Only the member daemon of a machine may use this endpoint");
  return machine;
}

async function join(request: HttpRequest, context: MasterContext): Promise<HttpResponse> {
  const { store, keys, log } = context;
  const body = await readJoinRequest(request);
  const { name, role, ip, publicAddress } = body;
  const token = { id: body.tokenId, secretSha256: sha256(body.tokenSecret) };
  // Checking the token first keeps requests without a valid token out of the queue of changes.
  orThrow(checkJoinToken(await store.read(), token, role, Date.now()));
  checkClock(body.nowMs, Date.now());
  checkIp(ip);
  const publicKey = parsePublicKey(body.publicKey);
  if (!verify("sha256", signedBytes(body), publicKey, Buffer.from(body.signature, "base64")))
    throw new ClusterError("invalidKey", "The request is not signed with the machine's key");
  // Unknown fields must not get into the cluster state.
  const { cluster, agent, master, marathon, zookeeper, zookeeperQuorum, zookeeperElection } = body.ports;
  const ports = { cluster, agent, master, marathon, zookeeper, zookeeperQuorum, zookeeperElection };
  const applicant = {
    id: randomUUID(),
    name,
    role,
    ip,
    ...(publicAddress && { publicAddress }),
    ports,
    keySha256: keySha256(publicKey),
  };
  // Any other refusal, such as an address in use, is the better explanation.
  if (joinMachine(store.current, applicant, token, Date.now()).ok) await checkCallback(body, clientAddress(request.raw));
  const isRefused = !checkNetworkJoin(store.current, applicant, body.usedRanges).ok;
  const usage = await surveyUsage(context, isRefused ? store.current.machines.slice(0, maxSurveyedMachines) : []);
  const state = await store.change((before) => {
    const fits = checkNetworkJoin(before, applicant, body.usedRanges, usage);
    return fits.ok ? joinMachine(before, applicant, token, Date.now()) : fits;
  });
  const machine = state.machines.find((one) => one.keySha256 === applicant.keySha256);
  assert(machine !== undefined, "the machine was admitted");
  log.info(`Admitted the ${role} machine ${name} at ${ip} with the join token ${token.id}`);
  return jsonResponse({
    machine: publicMachine(machine),
    secret: derivedPassword(keys, `machine/${machine.id}`),
    certificate: await issueCertificate(keys, machine, publicKey),
    view: { ...viewOf(state, keys), settings: plainSettingsOf(state, machine, keys) },
    ...(machine.role === "master" && { state, keys }),
  });
}

/** Checks the versions first, because a request of another version may have other fields. */
async function readJoinRequest(request: HttpRequest): Promise<JoinRequest> {
  const body = await readJsonBody(request, unknown(), 16 * 1024);
  const versions = validate(protocolVersionsSchema, body);
  if (versions.ok) orThrow(checkJoinVersion(versions.value));
  const checked = validate(joinRequestSchema, body);
  if (!checked.ok) throw new ClusterError("invalidField", `The request body is invalid: ${checked.error}`);
  return checked.value;
}

async function view(request: HttpRequest, context: MachineRoutesContext): Promise<HttpResponse> {
  const { replica, store } = context;
  const id = request.query.get("id") ?? "";
  const after = Number(request.query.get("after") ?? -1);
  if (!Number.isSafeInteger(after)) throw new ClusterError("invalidParameter", "after must be a revision");
  const ip = request.query.get("ip");
  const zookeeperId = Number(request.query.get("zookeeperId")) || undefined;
  const find = (): MachineRecord => {
    const machine = store.current.machines.find((one) => one.id === id);
    // `mesolite join` sends only the ID.
    const claim = ip === null ? { id, ip: "", ...machine } : { id, ip, zookeeperId };
    const standing = reportedStanding(store.current, claim, after);
    if (standing === "listed" && machine) return machine;
    if (standing === undefined || standing === "listed")
      throw new ClusterError("unavailable", "This master has not received the latest state yet");
    const { code, message } = standingRefusals[ip === null && standing === "dropped" ? "removed" : standing];
    throw new ClusterError(code, message);
  };
  if (machinePrincipal(find().name) !== context.authenticate(request).principal)
    throw new ClusterError("forbidden", "Only the member daemon of that machine may use this endpoint");
  if (booleanParameter(request, "wait") && replica.view.revision <= after) await waitForChange(id, request, context);
  const machine = find();
  const hasSamePeers = request.query.get("peers") === peersDigest(replica.view);
  const network = { ...replica.view.network, ...(hasSamePeers && { peers: [] }) };
  const quorumDuty = quorumDutyOf(store.current, id, (value) => decodeValue(context.keys, value));
  const news =
    machine.role === "master"
      ? { state: store.current }
      : {
          hasSamePeers,
          view: { ...replica.view, network, settings: plainSettingsOf(store.current, machine, context.keys), quorumDuty },
        };
  const response: ViewResponse = {
    isMember: machine.state === "member",
    hasQuorum: store.hasQuorum && !replica.isRemoved,
    ...(replica.view.revision > after && news),
  };
  return jsonResponse(response);
}

/** Without a quorum the wait is short, so that the machine soon tries another master. */
async function waitForChange(id: string, { response }: HttpRequest, context: MachineRoutesContext): Promise<void> {
  const { polls, replica, store, stopping } = context;
  const poll = new AbortController();
  const end = (): void => poll.abort();
  polls.get(id)?.abort();
  polls.set(id, poll);
  responseSignal(response).addEventListener("abort", end);
  stopping.addEventListener("abort", end);
  await replica.nextChange(store.hasQuorum && !stopping.aborted ? longPollMs : 1_000, poll.signal);
  stopping.removeEventListener("abort", end);
  if (polls.get(id) === poll) polls.delete(id);
  // A change ends the polls of all machines. Sending all responses in one turn would block the event loop.
  await context.enqueue(() => nextTurn());
}
