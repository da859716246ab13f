/** Serves `GET /v2/networks`. Networks are not stored: one exists while a definition or a container names it. */
import type { NetworkList, NetworkMember } from "@mesolite/api";
import { specsOfJob } from "../explain/connection/find-sources.ts";
import { hasLiveTask } from "../model/instance.ts";
import { joinedNetworks } from "../permissions/joined-networks.ts";
import { type CanView, viewOf } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { parentId, segmentsOf } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { arrayPieces } from "./json-pieces.ts";
import type { Read } from "./request.ts";
import { json } from "./responses.ts";

interface Membership extends NetworkMember {
  readonly addresses: string[];
  /** Undefined if only containers of an earlier definition are on the network. */
  readonly isInternal?: boolean;
}

export const listNetworks: Read = (state, _params, request) => {
  const { network } = state.config;
  if (!network) return json<NetworkList>({ isolation: false, networks: [] });
  return { status: 200, body: listPieces(state, viewOf(state, request), { range: network.range, isolation: network.isolation }) };
};

function* listPieces(state: MarathonState, canView: CanView, head: Omit<NetworkList, "networks">): Generator<string> {
  yield `${JSON.stringify(head).slice(0, -1)},"networks":`;
  const networks = new Map<string, Membership[]>();
  const hiddenGroups = new Map<string, Set<string>>();
  for (const [path, memberships] of allMemberships(state)) {
    for (const [id, member] of memberships) {
      if (canView(path)) {
        if (!networks.get(id)?.push(member)) networks.set(id, [member]);
      } else if (canView(id)) {
        // The owner of a network sees its guests, but a guest does not see the others.
        hiddenGroups.set(id, (hiddenGroups.get(id) ?? new Set<string>()).add(`/${segmentsOf(parentId(path))[0] ?? ""}`));
      }
    }
    yield ""; // Lets the server pause between definitions.
  }
  yield* arrayPieces([...new Set([...networks.keys(), ...hiddenGroups.keys()])].sort(), function* (id) {
    const members = networks.get(id) ?? [];
    const groups = hiddenGroups.get(id);
    const internal = members.some(({ isInternal }) => isInternal) && members.every(({ isInternal }) => isInternal !== false);
    yield `${JSON.stringify({ id, internal, otherGroups: groups && [...groups].sort() }).slice(0, -1)},"members":`;
    yield* arrayPieces(members, (member) => JSON.stringify({ ...member, isInternal: undefined }));
    yield "}";
  });
  yield "}";
}

function* allMemberships(state: MarathonState): Generator<[path: string, memberships: ReadonlyMap<string, Membership>]> {
  const { apps } = state.root;
  for (const id of [...apps.keys()].sort()) {
    const app = apps.get(id)!;
    yield [id, membershipsOf(state, { id, kind: app.pod ? "pod" : "app" }, [app])];
  }
  for (const id of [...state.jobs.jobs.keys()].sort())
    yield [jobPath(id), membershipsOf(state, { id, kind: "job" }, specsOfJob(state, id))];
}

/** Returns the memberships by network ID. */
function membershipsOf(
  state: MarathonState,
  member: Pick<NetworkMember, "id" | "kind">,
  specs: readonly App[],
): ReadonlyMap<string, Membership> {
  const found = new Map<string, Membership>();
  const running = specs.flatMap(({ id }) => state.instances.ofApp(id)).filter(hasLiveTask);
  for (const { id, aliases, isInternal } of specs[0] ? joinedNetworks(state.config, specs[0]) : [])
    found.set(id, { ...member, aliases: member.kind === "job" ? [] : aliases, addresses: [], isInternal });
  for (const { task } of running)
    for (const id of task?.networks ?? []) {
      const membership: Membership = found.get(id) ?? { ...member, aliases: [], addresses: [] };
      found.set(id, membership);
      if (task?.ipAddresses[0]) membership.addresses.push(task.ipAddresses[0].ipAddress);
    }
  return found;
}
