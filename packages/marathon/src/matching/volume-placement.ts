import { toMillis } from "@mesolite/resources";
import type { Offer } from "@mesolite/wire";
import type { App } from "../runspec/app/app.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isResident, reservedMiB } from "../runspec/app/resident.ts";
import type { KnownAgent } from "../state/known-agents.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isVolumeLost } from "../state/volume-reports.ts";
import { connectedVolumes, declaredDisk } from "../state/volume-users.ts";
import { instanceAmounts, tasksThatFit } from "./agent-capacity.ts";
import { type Place, placeOfOffer } from "./constraint-value.ts";
import { constraintMismatches, type NewVolume } from "./match-offer.ts";
import type { OfferPool } from "./offer-pool.ts";
import { occupiesHost } from "./pinned-hosts.ts";

type View = Pick<MarathonState, "root" | "jobs" | "volumes" | "instances" | "agents" | "evacuations" | "homeRegion" | "hostPins">;

/** Volumes that must be on one agent, because they have common users. */
interface VolumeGroup {
  readonly names: readonly string[];
  /** The agent on which one of the users has volumes of its own, or host data. */
  readonly residentAgentId: string | undefined;
  /** The owners of the users that are sidecars. */
  readonly ownerIds: readonly string[];
  /** The users whose constraints the agent must meet. Empty if no agent meets them all. */
  readonly constrained: readonly App[];
  /** The total resources of all users and volumes. Empty if that leaves no choice between agents. */
  readonly amounts: Readonly<Record<string, number>>;
}

/** Decides on which agent the users of named volumes run. It caches, so use it only while the definitions do not change. */
export class VolumePlacement {
  /** The agent IDs of the volumes that a dry run has created, by name. */
  readonly planned = new Map<string, string>();
  readonly #state: View;
  readonly #groups = new Map<string, VolumeGroup>();

  constructor(state: View) {
    this.#state = state;
  }

  /** Returns the only agent that can run a definition, or undefined if its first launch chooses one. */
  homeOf(spec: App): string | undefined {
    const own = volumeNamesOf(spec).flatMap((name) => this.#agentOf(name) ?? [])[0];
    if (own !== undefined) return own;
    const { volumes } = this.#state;
    const { names, residentAgentId, ownerIds } = this.#groupOf(spec);
    const isLost = (name: string): boolean =>
      isVolumeLost(volumes, this.#agentOf(name), volumes.named.get(name)?.volumes[0].uuid ?? "");
    return (
      names.flatMap((name) => (isLost(name) ? [] : (this.#agentOf(name) ?? [])))[0] ??
      residentAgentId ??
      ownerIds.flatMap((id) => this.#state.instances.ofApp(id)).find(occupiesHost)?.agent?.agentId
    );
  }

  allows(spec: App, agentId: string, place: Place): boolean {
    const home = this.homeOf(spec);
    return home === undefined ? this.#suitsAll(this.#groupOf(spec).constrained, place) : home === agentId;
  }

  /** Returns the volumes that the next launch creates. */
  newVolumes(spec: App): readonly NewVolume[] {
    const names = volumeNamesOf(spec).filter((name) => this.#agentOf(name) === undefined);
    return names.map((name) => ({ ...declaredDisk(this.#state, name, spec), name }));
  }

  /** Implements `MatchContext.namedVolumes`. */
  readonly onOffer = (spec: App, offer: Offer): readonly NewVolume[] | undefined =>
    this.allows(spec, offer.agent_id.value, placeOfOffer(offer)) ? this.newVolumes(spec) : undefined;

  /** Whether a first launch should prefer another agent, because the other users of its volumes would not fit beside it. */
  isTooSmall(spec: App, pool: OfferPool): boolean {
    if (this.homeOf(spec) !== undefined) return false;
    return Object.entries(this.#groupOf(spec).amounts).some(([name, amount]) => toMillis(pool.total(name)) < toMillis(amount));
  }

  #agentOf(name: string): string | undefined {
    return this.#state.volumes.named.get(name)?.agent.agentId ?? this.planned.get(name);
  }

  #suitsAll(specs: readonly App[], place: Place): boolean {
    return specs.every((spec) => constraintMismatches(spec, place, [], this.#state.homeRegion).length === 0);
  }

  #groupOf(spec: App): VolumeGroup {
    const own = volumeNamesOf(spec);
    const known = this.#groups.get(own[0] ?? "");
    if (known) return known;
    const { agents, evacuations, instances } = this.#state;
    const { names, users } = connectedVolumes(this.#state, own);
    const specs = users.map((user) => user.spec);
    const disks = names.map((name) => declaredDisk(this.#state, name)).filter(({ type }) => type === "root");
    const amounts: Record<string, number> = { disk: disks.reduce((sum, disk) => sum + reservedMiB(disk), 0) };
    for (const one of specs)
      for (const [name, amount] of Object.entries(instanceAmounts(one)))
        amounts[name] = (amounts[name] ?? 0) + amount * one.instances;
    const suits = ({ agent }: KnownAgent): boolean => !evacuations.has(agent.agentId) && this.#suitsAll(specs, agent);
    const all = [...agents.byId.values()];
    const group: VolumeGroup = {
      names,
      ownerIds: specs.flatMap(({ sidecar }) => sidecar?.of ?? []),
      residentAgentId:
        specs
          .filter((one) => isResident(one))
          .flatMap(({ id }) => instances.ofApp(id))
          .find(({ reservation }) => reservation)?.agent?.agentId ??
        specs
          .flatMap(({ id }) => this.#state.hostPins.get(id)?.hosts ?? [])
          .flatMap(({ agentId, host }) => agents.byId.get(agentId) ?? all.find(({ agent }) => agent.host === host) ?? [])[0]
          ?.agent.agentId,
      constrained: specs.length > 1 && all.some(suits) ? specs : [],
      amounts: all.length > 1 && all.some((agent) => tasksThatFit(agent, amounts) > 0 && suits(agent)) ? amounts : {},
    };
    for (const name of names) this.#groups.set(name, group);
    return group;
  }
}
