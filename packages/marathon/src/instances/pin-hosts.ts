/**
 * Records the machines on which an app has host data. An app that does not always stay with it is pinned only while one of its
 * machines is held, which is from the start of a drain until its instances have returned.
 */
import { fairSurplus, isSameJson } from "@mesolite/base";
import { allowsHost, countByMachine, isSameMachine, type Machine, occupiesHost } from "../matching/pinned-hosts.ts";
import { hasLiveTask, type Instance, isNew, isUnreachable } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { hostDataOf, sharesHostData, staysWithHostData } from "../runspec/app/host-data.ts";
import { hasNamedVolumes, topGroupOf } from "../runspec/app/named-mounts.ts";
import { isResident, localVolumesOf } from "../runspec/app/resident.ts";
import { parentId } from "../runspec/path-id.ts";
import { appsWithin } from "../runspec/root.ts";
import { type HostPin, overlaps, type PinnedHost, pinsSharing } from "../state/host-pins.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import { agentsOnHost } from "../state/known-agents.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { wantRevive } from "../state/revive-state.ts";
import { storeKeys } from "../store-keys.ts";
import { log, type Turn } from "../turn.ts";

/** The number of removed services whose machines are remembered. The first launch of a service searches all of them. */
const maxRemovedPins = 500;

/** Brings the app's pin up to date with its definition and its instances. */
export function pinHosts(turn: Turn, appId: string, isLaunch = false): void {
  const { state } = turn;
  const [app, stored] = [state.root.apps.get(appId), state.hostPins.get(appId)];
  if (!app) return stored && keepRemoved(turn, stored);
  const paths = hostDataOf(app);
  const isPermanent = staysWithHostData(app) && app.residency?.taskLostBehavior !== "RELAUNCH_AFTER_TIMEOUT";
  const holding = holdingInstances(state, app);
  if (!stored && !isPermanent && holding.length === 0) return;
  const isDeploying = state.deployments.hasApp(appId);
  // The deployment that has removed the host paths can still be rolled back.
  if (stored?.paths.length && paths.length === 0) return isDeploying ? undefined : putPin(turn, appId, undefined);

  const pin = stored?.removedAtMs === undefined ? stored : isPermanent ? resumedPin(state, app, stored) : undefined;
  const all = state.instances.ofApp(appId).filter(({ agent }) => agent && !state.evacuations.get(agent.agentId)?.leaveData);
  const live = all.filter((one) => occupiesHost(one) && !isUnreachable(one) && !isBeingKilled(state.kills, one));
  const [liveOn, holdingOn] = [countByMachine(live), countByMachine(holding)];
  const ranOn = countByMachine(all.filter(({ task }) => task?.startedAtMs !== undefined));
  const failedOn = countByMachine(all.filter(({ condition }) => ["Failed", "Error", "Dropped"].includes(condition)));
  const isComplete = app.instances > 0 && live.length === app.instances;
  const isSettled = isComplete && !isDeploying;
  // Without a record, as after an upgrade, the last tasks show where the data is.
  const hosts = withMachinesOf(pin?.hosts ?? [], pin ? live : all)
    .map((host) => (ranOn(host) > 0 || (!pin && !isLaunch) ? { ...host, isUntried: undefined } : host))
    .filter((host) => !host.isUntried || liveOn(host) > 0 || failedOn(host) === 0)
    .filter((host) => !isSettled || liveOn(host) > 0 || allowsHost(app, host))
    .map((host): PinnedHost => {
      const isHeld = holdingOn(host) > 0 || (host.isHeld && !isComplete && liveOn(host) < host.instances);
      return { ...host, instances: isSettled ? liveOn(host) : host.instances, isHeld: (isHeld && !isPermanent) || undefined };
    });
  const isNeeded = isPermanent ? pin !== undefined || hosts.length > 0 : hosts.some(({ isHeld }) => isHeld);
  putPin(turn, appId, isNeeded ? { appId, paths, hosts } : undefined);
}

/** Returns what applies of a removed app's pin. The clients of Apache Marathon delete and create an app to get away from a machine. */
function resumedPin({ agents, missing, volumes }: MarathonState, app: App, pin: HostPin): HostPin | undefined {
  if (!overlaps(pin.paths, hostDataOf(app))) return undefined;
  if (sharesHostData(app) || !volumes.hasPolled) return pin;
  const isPresent = ({ host }: PinnedHost): boolean =>
    agentsOnHost(agents, host).some(({ agentId }) => !missing.sinceMs.has(agentId));
  return { ...pin, hosts: pin.hosts.filter(isPresent) };
}

/** Called for each launch, because the next instance may be matched in the same step. */
export function pinLaunch(turn: Turn, app: App): void {
  const { hostPins, instances } = turn.state;
  if (!hostPins.has(app.id) && !staysWithHostData(app)) return;
  pinHosts(turn, app.id, true);
  // The next instance may be allowed on a machine whose offer has been declined.
  if (instances.tallyOf(app.id).scheduled > 0) wantRevive(turn, app.role);
}

/** The first run of an app that has never had an instance chooses the machine of its host data. */
export function pinRun(turn: Turn, spec: App, { host, agentId }: Machine): void {
  const appId = spec.runOf ?? "";
  const known = turn.state.hostPins.get(appId)?.hosts ?? [];
  if (staysWithHostData(spec) && !known.some((one) => allowsHost(spec, one)) && turn.state.root.apps.get(appId)?.instances === 0)
    putPin(turn, appId, { appId, paths: hostDataOf(spec), hosts: [{ host, agentId, instances: 1 }] });
}

/** Lets an app, and the services that share its paths, start without the data on a machine. The caller must have consent. */
export function releaseHost(turn: Turn, appId: string, host: string): void {
  const { hostPins } = turn.state;
  const own = hostPins.get(appId);
  for (const pin of own ? new Set([own, ...pinsSharing(hostPins, appId, own.paths)]) : []) {
    const hosts = pin.hosts.filter((one) => one.host !== host);
    if (hosts.length === pin.hosts.length) continue;
    log(turn, "info", `${pin.appId} may start without its host data on ${host}`);
    putPin(turn, pin.appId, { ...pin, hosts });
    turn.touchedApps.add(pin.appId);
  }
}

/** Changes the record of a machine for an app and the services that share the paths. */
function changeHost(turn: Turn, appId: string, paths: readonly string[], change: (host: PinnedHost) => PinnedHost): void {
  for (const pin of pinsSharing(turn.state.hostPins, appId, paths)) {
    const hosts = new Map<string, PinnedHost>();
    for (const host of pin.hosts.map(change)) {
      const known = hosts.get(host.host);
      hosts.set(host.host, known ? { ...known, instances: known.instances + host.instances } : host);
    }
    putPin(turn, pin.appId, { ...pin, hosts: [...hosts.values()] });
  }
}

/** Makes an app follow its restored volumes to another machine. It waits there for the paths that the machine lacks. */
export function movePin(turn: Turn, appId: string, from: string, to: string): void {
  const paths = turn.state.hostPins.get(appId)?.paths ?? [];
  if (paths.length === 0) return releaseHost(turn, appId, from);
  changeHost(turn, appId, paths, (one) => (one.host === from ? { ...one, host: to, confirmed: undefined } : one));
}

/** Records that a new agent has been checked for a path, and whether the app may use the path there. */
export function confirmPath(turn: Turn, appId: string, path: string, { host, agentId }: Machine, isUsable: boolean): void {
  changeHost(turn, appId, [path], (one) => {
    if (one.host !== host || one.agentId === agentId) return one;
    const others = Object.entries(one.confirmed ?? {}).filter(([id]) => turn.state.agents.byId.has(id));
    const paths = new Set([...(one.confirmed?.[agentId] ?? []), ...(isUsable ? [path] : [])]);
    return { ...one, confirmed: { ...Object.fromEntries(others), [agentId]: [...paths] } };
  });
  if (isUsable) for (const { role } of appsWithin(turn.state.root, parentId(appId))) wantRevive(turn, role);
}

/** Returns the apps that are pinned to the machine of an agent. */
export function pinsOn({ hostPins, agents }: MarathonState, agentId: string): (PinnedHost & Pick<HostPin, "appId">)[] {
  const machine: Machine = agents.byId.get(agentId)?.agent ?? { agentId, host: "" };
  return [...hostPins.values()].flatMap(({ appId, hosts }) =>
    hosts.flatMap((host) => (isSameMachine(host, machine) ? { ...host, appId } : [])),
  );
}

/** Returns the instances whose successors must start on the same machine, even if the app is not always pinned. */
function holdingInstances({ instances, evacuations, deployments }: MarathonState, app: App): readonly Instance[] {
  if (isResident(app)) {
    // The agent fills the first volumes of a service from the anonymous Docker volumes of its previous container.
    if (!deployments.hasApp(app.id) || !localVolumesOf(app).some(({ persistent }) => persistent.copyImage)) return [];
    if (hasNamedVolumes(app)) return [];
    return instances
      .ofApp(app.id)
      .filter((one) => !one.reservation && !isNew(app, one) && hasLiveTask(one) && !isUnreachable(one));
  }
  if (evacuations.size === 0 || app.onEveryAgent || hostDataOf(app).length === 0) return [];
  return instances.ofApp(app.id).filter(({ goal, agent }) => {
    const evacuation = evacuations.get(agent?.agentId ?? "");
    return goal === "Running" && evacuation !== undefined && !evacuation.leaveData;
  });
}

/** Adds the machines of the instances. During an update, an instance and its replacement count as one. */
function withMachinesOf(known: readonly PinnedHost[], instances: readonly Instance[]): PinnedHost[] {
  const hosts = [...known];
  const byHost = new Map(known.map(({ host }, i) => [host, i]));
  const byAgent = new Map(known.map(({ agentId }, i) => [agentId, i]));
  const sizes = new Map<string, number>();
  for (const { agent, configVersion } of instances) {
    const { host = "", agentId = "" } = agent ?? {};
    const i = byAgent.get(agentId) ?? byHost.get(host) ?? hosts.length;
    const size = (sizes.get(`${i} ${configVersion}`) ?? 0) + 1;
    sizes.set(`${i} ${configVersion}`, size);
    byHost.set(host, i);
    const confirmed = hosts[i]?.agentId === agentId ? hosts[i].confirmed : undefined;
    hosts[i] = {
      ...(hosts[i] ?? { isUntried: true }),
      host,
      agentId,
      confirmed,
      instances: Math.max(hosts[i]?.instances ?? 0, size),
    };
  }
  return hosts;
}

function keepRemoved(turn: Turn, pin: HostPin): void {
  if (pin.hosts.length === 0 || pin.hosts.some(({ isHeld }) => isHeld)) return putPin(turn, pin.appId, undefined);
  if (pin.removedAtMs !== undefined) return;
  putPin(turn, pin.appId, { ...pin, removedAtMs: turn.nowMs });
  const removed = [...turn.state.hostPins.values()].filter(({ removedAtMs }) => removedAtMs !== undefined);
  removed.sort((a, b) => (a.removedAtMs ?? 0) - (b.removedAtMs ?? 0));
  for (const { appId } of fairSurplus(removed, maxRemovedPins, (one) => topGroupOf(one.appId))) putPin(turn, appId, undefined);
}

function putPin(turn: Turn, appId: string, pin: HostPin | undefined): void {
  const { hostPins, instances, root } = turn.state;
  if (isSameJson(hostPins.get(appId), pin)) return;
  if (pin) hostPins.set(appId, pin);
  else hostPins.delete(appId);
  turn.persist(storeKeys.hostPin(appId), pin);
  const app = root.apps.get(appId);
  if (app && instances.tallyOf(appId).scheduled > 0) wantRevive(turn, app.role);
}
