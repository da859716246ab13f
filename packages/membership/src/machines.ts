/**
 * The changes that add and remove machines. Each returns the same object if nothing changes. None increments the revision, which
 * the store does when it writes the result.
 */
import type { Machine } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import type { ClusterState, JoinTokenRecord, MachineRecord } from "./cluster-state.ts";
import { checkJoinToken } from "./join-token.ts";
import { type Refusal, refuse } from "./refusal.ts";

/** With these limits, the document fits into one ZooKeeper node of 1 MB. */
export const machineLimits = { machines: 1_500, masters: 7, removedIds: 1_000, droppedMachines: 20 } as const;
/** A machine that has not finished joining after this time is dropped, which frees its name and address. */
export const joinTimeoutMs = 10 * 60_000;
export const maxClockSkewMs = 30_000;

/** The properties that a machine chooses for itself, and the ID that it gets if it is new. */
export type Applicant = Pick<MachineRecord, "id" | "name" | "role" | "ip" | "publicAddress" | "ports" | "keySha256">;

/** Omits the fields that are not part of the API. */
export function publicMachine(record: MachineRecord): Machine {
  const { keySha256: _key, link: _link, ...machine } = record;
  return machine;
}

export function mastersOf(state: ClusterState): readonly Machine[] {
  return state.machines.filter(({ role }) => role === "master").map(publicMachine);
}

/** Checks the values that end up in certificates, principals and configuration files. The caller checks the syntax of the IP address. */
export function checkApplicant({
  name,
  ports,
  publicAddress,
}: Pick<Applicant, "name" | "ports" | "publicAddress">): Result<undefined, Refusal> {
  const isHostName = name.length <= 64 && name.split(".").every((label) => /^[a-z\d]([\w-]*[a-z\d])?$/i.test(label));
  // A name that looks like an IP address would be certified as that address.
  if (!isHostName || /^[\d.]+$/.test(name)) {
    const rule = "use at most 64 letters, digits, hyphens and dots, and not an IP address";
    return refuse("invalidField", `${JSON.stringify(name.slice(0, 100))} is not a valid machine name: ${rule}`);
  }
  const numbers = Object.values(ports);
  if (numbers.some((port) => !Number.isInteger(port) || port < 1 || port > 65_535) || new Set(numbers).size < numbers.length)
    return refuse("invalidField", "The ports of a machine must differ from each other, and be between 1 and 65535");
  return checkPublicAddress(publicAddress);
}

const hostName = /^([a-z\d]([a-z\d-]*[a-z\d])?\.)*[a-z]([a-z\d-]*[a-z\d])?$/i;
const ipv4Address = /^(?!0\.)((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(?!$)|$)){4}$/;

export function checkPublicAddress(address: string | undefined): Result<undefined, Refusal> {
  if (address === undefined || (address.length <= 100 && (hostName.test(address) || ipv4Address.test(address))))
    return ok(undefined);
  const rule = "expected an IPv4 address or a host name of at most 100 characters, without a scheme or a port";
  return refuse("invalidField", `${JSON.stringify(address.slice(0, 100))} is not a valid public address: ${rule}`);
}

export function setPublicAddress(
  state: ClusterState,
  name: string,
  publicAddress: string | undefined,
): Result<ClusterState, Refusal> {
  const [machine, checked] = [state.machines.find((one) => one.name === name), checkPublicAddress(publicAddress)];
  if (!machine) return refuse("machineNotFound", `The cluster has no machine named ${name.slice(0, 100)}`);
  if (!checked.ok) return checked;
  return ok(machine.publicAddress === publicAddress ? state : replace(state, machine, { ...machine, publicAddress }));
}

/** Adds the first master of a new or restored cluster. It is a member immediately, because no other master could admit it. */
export function addFirstMaster(state: ClusterState, applicant: Applicant, nowMs: number): Result<ClusterState, Refusal> {
  const added = addMachine(state, applicant, nowMs);
  return added.ok ? markMember(added.value, applicant.id) : added;
}

/**
 * Admits a machine in the state `joining`. A machine that repeats its request with the same key keeps its identity, so that an
 * interrupted join can be resumed.
 */
export function joinMachine(
  before: ClusterState,
  applicant: Applicant,
  token: Pick<JoinTokenRecord, "id" | "secretSha256">,
  nowMs: number,
): Result<ClusterState, Refusal> {
  const admitted = checkJoinToken(before, token, applicant.role, nowMs);
  if (!admitted.ok) return admitted;
  const state = dropStaleJoins(before, nowMs);
  const known = state.machines.find(({ keySha256 }) => keySha256 === applicant.keySha256);
  if (!known) return addMachine(state, applicant, nowMs);
  const isSame = known.name === applicant.name && known.ip === applicant.ip && known.role === applicant.role;
  if (known.state === "member") {
    if (isSame) return ok(state);
    const identity = `the ${known.role} ${known.name} at ${known.ip}`;
    return refuse("conflict", `This machine has already joined as ${identity}. Run \`mesolite join\` with these settings`);
  }
  if (isSame) return ok(replace(state, known, { ...known, ports: applicant.ports, joinedAtMs: nowMs }));
  return addMachine({ ...state, machines: state.machines.filter((one) => one !== known) }, applicant, nowMs);
}

/** Adds a machine in the state `joining`. A master gets a ZooKeeper ID that no server has had. */
export function addMachine(state: ClusterState, applicant: Applicant, nowMs: number): Result<ClusterState, Refusal> {
  const checked = checkApplicant(applicant);
  if (!checked.ok) return checked;
  const { name, ip, role } = applicant;
  const removal = (other: Machine): string =>
    `If ${other.name} is lost for good and this machine replaces it, run \`mesolite cluster remove ${other.name}\` first`;
  const sameName = state.machines.find((other) => other.name.toLowerCase() === name.toLowerCase());
  if (sameName) {
    const advice = `Choose another name with --name. ${removal(sameName)}`;
    return refuse("nameInUse", `The cluster already has a machine named ${sameName.name}, at ${sameName.ip}. ${advice}`);
  }
  const sameIp = state.machines.find((other) => other.ip === ip);
  if (sameIp)
    return refuse(
      "ipInUse",
      `The machine ${sameIp.name} already has the address ${ip}. Choose another address with --ip. ${removal(sameIp)}`,
    );
  if (state.machines.length >= machineLimits.machines)
    return refuse("limitReached", `A cluster can have at most ${machineLimits.machines} machines`);
  if (role === "master" && mastersOf(state).length >= machineLimits.masters)
    return refuse("limitReached", `A cluster can have at most ${machineLimits.masters} masters. Join this machine as an agent`);
  const runsZooKeeper = role === "master" && state.externalZooKeeper === undefined;
  const machine: MachineRecord = {
    ...applicant,
    ...(runsZooKeeper && { zookeeperId: state.nextZooKeeperId }),
    state: "joining",
    joinedAtMs: nowMs,
  };
  return ok({
    ...state,
    machines: [...state.machines, machine],
    nextZooKeeperId: state.nextZooKeeperId + (runsZooKeeper ? 1 : 0),
  });
}

/** Completes a join. */
export function markMember(state: ClusterState, id: string): Result<ClusterState, Refusal> {
  const machine = state.machines.find((one) => one.id === id);
  if (!machine) return refuse("machineNotFound", "The cluster does not know this machine. Run `mesolite join` again");
  return ok(machine.state === "member" ? state : replace(state, machine, { ...machine, state: "member" }));
}

/** Drops the machines whose join has timed out. They do not count as removed, so they can join again without `mesolite leave`. */
export function dropStaleJoins(state: ClusterState, nowMs: number): ClusterState {
  const machines = state.machines.filter((one) => one.state === "member" || nowMs - one.joinedAtMs < joinTimeoutMs);
  return machines.length === state.machines.length ? state : { ...state, machines };
}

/** Returns the listed machines, followed by the dropped ones from the latest to the earliest. */
export function knownMachines({ machines, droppedMachines = [] }: ClusterState): readonly MachineRecord[] {
  return [...machines, ...droppedMachines.toReversed()];
}

/** Removes a listed or dropped machine for good, and queues its agent to be marked as gone. */
export function removeMachine(state: ClusterState, id: string): Result<ClusterState, Refusal> {
  const machine = knownMachines(state).find((one) => one.id === id);
  if (!machine) return refuse("machineNotFound", "The machine is not in the cluster");
  const hasOtherMaster = state.machines.some((one) => one !== machine && one.role === "master" && one.state === "member");
  if (!hasOtherMaster)
    return refuse(
      "lastMaster",
      `${machine.name} is the last master, and the cluster's state would be lost with it. Join another master first`,
    );
  // The agent of a dropped machine belongs to another machine if that one was set up with the same work directory.
  const isInUse = !state.machines.includes(machine) && state.machines.some(({ agentId }) => agentId === machine.agentId);
  const gone = [...(state.goneAgentIds ?? []), ...(machine.agentId === undefined || isInUse ? [] : [machine.agentId])];
  return ok({ ...without(state, [machine]), goneAgentIds: gone.slice(-machineLimits.removedIds) });
}

/**
 * Checks that ZooKeeper keeps its quorum when a server leaves the ensemble.
 * @param voters the server IDs of all voters
 * @param available the server IDs of the voters that are in the quorum
 */
export function checkQuorumWithout(
  { name, zookeeperId }: Pick<Machine, "name" | "zookeeperId">,
  voters: readonly number[],
  available: readonly number[],
): Result<undefined, Refusal> {
  const remaining = voters.filter((id) => id !== zookeeperId);
  const count = remaining.filter((id) => available.includes(id)).length;
  if (remaining.length === voters.length || count > remaining.length / 2) return ok(undefined);
  const reason = `only ${count} of the ${remaining.length} remaining ZooKeeper servers are available`;
  return refuse(
    "quorumAtRisk",
    `Removing ${name} would lose the quorum: ${reason}. Repair or remove the unavailable masters first`,
  );
}

/**
 * Removes all masters except one, after the quorum was lost. The revision jumps to the current time, because other machines may
 * have seen revisions that this master missed.
 */
export function keepOnlyMaster(state: ClusterState, id: string, nowMs: number): Result<ClusterState, Refusal> {
  if (!mastersOf(state).some((one) => one.id === id && one.state === "member"))
    return refuse(
      "conflict",
      "This master has not finished joining, so it may not have the cluster's data. Recover on another master",
    );
  const others = state.machines.filter((one) => one.role === "master" && one.id !== id);
  return ok({ ...withoutLostMachines(state, others), revision: Math.max(state.revision + 1, nowMs) });
}

/** Drops machines that a recovery or a restore has declared lost. Their agents are drained, so that their instances are replaced. */
export function withoutLostMachines(state: ClusterState, lost: readonly MachineRecord[]): ClusterState {
  const lostAgentIds = [...(state.lostAgentIds ?? []), ...lost.flatMap(({ agentId }) => agentId ?? [])];
  return {
    ...without(state, lost),
    lostAgentIds: lostAgentIds.slice(-machineLimits.removedIds),
    droppedMachines: [...(state.droppedMachines ?? []), ...lost].slice(-machineLimits.droppedMachines),
  };
}

/** @param agentIds the agents that the master knows, by machine name */
export function recordAgentIds(state: ClusterState, agentIds: ReadonlyMap<string, string>): ClusterState {
  const machines = state.machines.map((machine) => {
    const agentId = agentIds.get(machine.name);
    const isNew = agentId !== undefined && agentId !== machine.agentId && !state.goneAgentIds?.includes(agentId);
    return isNew ? { ...machine, agentId } : machine;
  });
  return machines.every((machine, i) => machine === state.machines[i]) ? state : { ...state, machines };
}

/** Records that the master has marked an agent as gone, has drained it, or has reactivated it. */
export function forgetAgent(
  state: ClusterState,
  list: "goneAgentIds" | "lostAgentIds" | "returnedAgentIds",
  agentId: string,
): ClusterState {
  if (!state[list]?.includes(agentId)) return state;
  return { ...state, [list]: state[list].filter((id) => id !== agentId) };
}

function without(state: ClusterState, removed: readonly Machine[]): ClusterState {
  const ids = removed.map(({ id }) => id);
  const rest = unlisted(state, ids);
  return { ...rest, removedIds: [...rest.removedIds, ...ids].slice(-machineLimits.removedIds) };
}

/** Deletes every record of the machines, including that of their removal. */
export function unlisted(state: ClusterState, ids: readonly string[]): ClusterState {
  const isKept = ({ id }: Machine): boolean => !ids.includes(id);
  return {
    ...state,
    machines: state.machines.filter(isKept),
    removedIds: state.removedIds.filter((id) => !ids.includes(id)),
    ...(state.droppedMachines && { droppedMachines: state.droppedMachines.filter(isKept) }),
  };
}

function replace(state: ClusterState, before: MachineRecord, after: MachineRecord): ClusterState {
  return { ...state, machines: state.machines.map((one) => (one === before ? after : one)) };
}
