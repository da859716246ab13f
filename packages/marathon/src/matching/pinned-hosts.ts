/** Keeps the next instance of an app on a machine that has its host data. `instances/pin-hosts.ts` records the machines. */
import { type AgentInfo, counts, hasLiveTask, type Instance, isNew } from "../model/instance.ts";
import type { Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { hasExternalVolume } from "../runspec/app/external-volumes.ts";
import { hostDataOf, sharesHostData } from "../runspec/app/host-data.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import { awaitedFiles } from "../state/container-files.ts";
import {
  appliesTo,
  hasPath,
  type HostPin,
  type HostPins,
  hostsWithPath,
  type PinnedHost,
  pinsSharing,
} from "../state/host-pins.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { meetsConstraint } from "./constraints.ts";

type PinState = Pick<MarathonState, "hostPins" | "instances" | "containerFiles" | "versions">;
export type Machine = Pick<AgentInfo, "agentId" | "host">;

/** A machine keeps its host name if it gets a new agent ID, and its agent ID if it gets a new address. */
export function isSameMachine(a: Machine, b: Machine | undefined): boolean {
  return a.host === b?.host || a.agentId === b?.agentId;
}

/** @param isPlaced whether the instance's volumes already determine its agent */
export function hostDataMismatches(state: PinState, app: App, agent: Machine, isPlaced: boolean): Mismatch[] {
  if (state.hostPins.size + state.containerFiles.awaited.size === 0 && app.runOf === undefined) return [];
  const isAllowed = isPlaced || (allowedMachinesOf(state, app)?.some((host) => isSameMachine(host, agent)) ?? true);
  const lacksData = hostDataOf(app).some((path) =>
    hostsWithPath(state.hostPins, app, path).some((host) => host.host === agent.host && !hasPath(host, agent.agentId, path)),
  );
  return isAllowed && !lacksData ? [] : [{ reason: "NoCorrespondingReservationFound" }];
}

/** Like {@link requiredHostsOf}, but also covers the limited wait for the files of earlier containers. */
export function allowedMachinesOf(state: PinState, app: App): readonly Machine[] | undefined {
  const awaited = awaitedFiles(state, app);
  const isWaiting = awaited.length > 0 && state.instances.tallyOf(app.id).scheduled <= awaited.length;
  return isWaiting ? awaited : requiredHostsOf(state, app);
}

/** Returns the machines on one of which the app's next instance must start, or undefined if it may start anywhere. */
export function requiredHostsOf(state: PinState, app: App): readonly PinnedHost[] | undefined {
  if (app.runOf !== undefined) return hostsOfRun(state, { ...app, id: app.runOf });
  if (state.hostPins.size === 0) return undefined;
  const pin = state.hostPins.get(app.id);
  const hosts = pin && appliesTo(pin, app) ? pin.hosts.filter((host) => allowsHost(app, host)) : [];
  if (hosts.length === 0) return inheritedHosts(state.hostPins, app);
  const live = state.instances.ofApp(app.id).filter(occupiesHost);
  // An update that starts its replacements first puts each of them next to an old instance.
  const placed = live.length < app.instances ? live : live.filter((instance) => isNew(app, instance));
  const countOn = countByMachine(placed);
  const vacant: PinnedHost[] = [];
  let missing = Math.max(1, app.instances - placed.length);
  for (const host of hosts) {
    const vacancies = host.instances - countOn(host);
    if (vacancies <= 0) continue;
    vacant.push(host);
    if ((missing -= vacancies) <= 0) return vacant;
  }
  // The app has been scaled up. The replicas of a service share their data, unless the definition separates them.
  if (!sharesHostData(app)) return undefined;
  const unused = hosts.filter((host) => countOn(host) === 0);
  return unused.length > 0 ? unused : separatesInstances(app) ? undefined : hosts;
}

/** A run finds the host data and the external volumes of its app on the machines of that app. */
function hostsOfRun({ hostPins, instances }: PinState, app: App): readonly PinnedHost[] | undefined {
  if (hostDataOf(app).length === 0 && !hasExternalVolume(app.container ?? {})) return undefined;
  const pinned = hostPins.get(app.id)?.hosts.filter((host) => host.instances > 0 && allowsHost(app, host)) ?? [];
  if (pinned.length > 0) return pinned;
  const used = instances.ofApp(app.id).flatMap(({ agent }) => (agent ? { ...agent, instances: 1 } : []));
  return used.length > 0 ? used : inheritedHosts(hostPins, app);
}

export function occupiesHost(instance: Instance): boolean {
  return counts(instance) && hasLiveTask(instance);
}

export function countByMachine(instances: readonly Instance[]): (machine: Machine) => number {
  const [byHost, byAgent] = [new Map<string | undefined, number>(), new Map<string | undefined, number>()];
  for (const { agent } of instances) {
    byHost.set(agent?.host, (byHost.get(agent?.host) ?? 0) + 1);
    byAgent.set(agent?.agentId, (byAgent.get(agent?.agentId) ?? 0) + 1);
  }
  return ({ host, agentId }) => Math.max(byHost.get(host) ?? 0, byAgent.get(agentId) ?? 0);
}

/** A constraint that rules out a machine by its name is consent to leave the data there. */
export function allowsHost({ constraints }: App, { host }: Machine): boolean {
  return constraints.every((one) => !/^@?hostname$/.test(one[0] ?? "") || meetsConstraint(one, { host, attributes: [] }, []));
}

/** A new or renamed service starts where another service of its project has the same data, unless something else places it. */
function inheritedHosts(pins: HostPins, app: App): readonly PinnedHost[] | undefined {
  if (!sharesHostData(app) || app.constraints.some(([, operator]) => operator !== "UNIQUE")) return undefined;
  if (pins.has(app.id) && hasNamedVolumes(app)) return undefined;
  const sharing = pinsSharing(pins, app.id, hostDataOf(app)).filter(({ hosts }) => hosts.length > 0);
  const usedUntilMs = ({ removedAtMs }: HostPin): number => removedAtMs ?? Number.MAX_SAFE_INTEGER;
  return sharing.sort((a, b) => usedUntilMs(b) - usedUntilMs(a))[0]?.hosts;
}

function separatesInstances({ constraints, spread }: App): boolean {
  return !!spread?.length || constraints.some(([, operator = ""]) => ["UNIQUE", "MAX_PER", "GROUP_BY"].includes(operator));
}
