/** The places outside Marathon's volumes in which apps keep data. They follow from the definitions, the pins and the instances. */
import type { VolumeBackupSettings } from "@mesolite/api";
import type { AgentInfo } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { externalDataOf, hostDataOf, mountsOfHostPath, savesHostData } from "../runspec/app/host-data.ts";
import { parentId } from "../runspec/path-id.ts";
import { hasPath, hostsWithPath, type PinnedHost } from "./host-pins.ts";
import { agentsOnHost } from "./known-agents.ts";
import type { MarathonState } from "./marathon-state.ts";

export interface HostPath {
  /** Derived from the group, the path and the host name. */
  readonly id: string;
  /** The app under which it is saved. */
  readonly appId: string;
  readonly usedBy: readonly string[];
  /** A path on the machine, or the name of a Docker volume. */
  readonly path: string;
  /** Whether the data belongs to no machine. */
  readonly isExternal: boolean;
  /** The agent that has the data, or had it last. */
  readonly agent: AgentInfo;
  /** The agent that has replaced `agent` under the same host name, and lacks the data. */
  readonly successor?: AgentInfo | undefined;
  /** Whether the successor has reported that. */
  readonly isChecked?: boolean | undefined;
  readonly backup: VolumeBackupSettings | undefined;
}

type View = Pick<MarathonState, "root" | "hostPins" | "instances" | "agents" | "missing">;

/** The apps of one group share a place. */
export function hostPathsOf(state: View, apps: Iterable<App>): readonly HostPath[] {
  const byId = new Map<string, HostPath>();
  for (const app of apps) {
    for (const place of (app.container ?? app.pod) ? placesOf(state, app) : []) {
      const known = byId.get(place.id) ?? place;
      const isOwner = place.backup && (!known.backup || place.appId < known.appId);
      byId.set(place.id, { ...(isOwner ? place : known), usedBy: [...new Set([...known.usedBy, app.id])] });
    }
  }
  return [...byId.values()];
}

/** Returns the host paths that have backup settings. */
export function savedHostPaths(state: View): readonly HostPath[] {
  const apps = [...state.hostPins.keys()].flatMap((id) => state.root.apps.get(id) ?? []).filter(savesHostData);
  return hostPathsOf(state, apps).filter(({ backup }) => backup);
}

function placesOf(state: View, app: App): readonly HostPath[] {
  const placeOf = (path: string, isExternal: boolean, machine: MachineFacts): HostPath => ({
    id: derivedId([parentId(app.id), path, isExternal ? "" : machine.agent.host].join("\n")),
    appId: app.id,
    usedBy: [app.id],
    path,
    isExternal,
    ...machine,
    backup: mountsOfHostPath(app, path).find(({ backup }) => backup)?.backup,
  });
  const used = (): MachineFacts[] => state.instances.ofApp(app.id).flatMap(({ agent }) => (agent ? { agent } : []));
  const local = hostDataOf(app).flatMap((path) => {
    const pinned = hostsWithPath(state.hostPins, app, path).map((host) => machineFacts(state, host, path));
    return (pinned.length > 0 ? pinned : used()).map((machine) => placeOf(path, false, machine));
  });
  const nowhere = { agent: { agentId: "", host: "", attributes: [] } };
  return [...local, ...externalDataOf(app).map((name) => placeOf(name, true, used()[0] ?? nowhere))];
}

type MachineFacts = Pick<HostPath, "agent" | "successor" | "isChecked">;

function machineFacts({ agents, missing }: View, pinned: PinnedHost, path: string): MachineFacts {
  const { agentId, host } = pinned;
  const present = agentsOnHost(agents, host).filter((one) => !missing.sinceMs.has(one.agentId));
  const agent = present.find((one) => one.agentId === agentId) ?? present.find((one) => hasPath(pinned, one.agentId, path));
  if (agent) return { agent };
  const successor = present.at(-1);
  const attributes = agents.byId.get(agentId)?.agent.attributes ?? [];
  return {
    agent: { agentId, host, attributes },
    successor,
    isChecked: pinned.confirmed?.[successor?.agentId ?? ""] !== undefined,
  };
}

/** The tags of backups contain this ID, so the function must not change. */
function derivedId(text: string): string {
  const words = [0x01000193, 0x85ebca6b, 0xc2b2ae35, 0x27d4eb2f].map((factor) => {
    let hash = 0x811c9dc5;
    for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ (hash >>> 15) ^ text.charCodeAt(i), factor);
    return (hash >>> 0).toString(16).padStart(8, "0");
  });
  return words.join("").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
