/** Explains why an app stays on, or waits for, the machines that have its host data. */
import { isComposeService, labelOf } from "@mesolite/base";
import { requiredHostsOf } from "../matching/pinned-hosts.ts";
import { mobilityOf } from "../relocation/mobility.ts";
import type { App } from "../runspec/app/app.ts";
import type { PinnedHost } from "../state/host-pins.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { missingHostData, missingHostDataText } from "../volumes/missing-host-data.ts";

interface HostData {
  readonly paths: readonly string[];
  readonly hosts: readonly string[];
  readonly isCompose: boolean;
}

interface WaitsForHostData extends HostData {
  readonly kind: "waitsForHostData";
  readonly why: "drained" | "notOffered" | "doesNotFit" | "missing";
  readonly volumeId?: string;
}

/** The first few machines are enough for the reader. */
const maxHosts = 10;

/** Describes the pin of an app that is not waiting because of it. A pin alone is not a problem. */
export function describeHostData(state: MarathonState, app: App): (HostData & { readonly text: string }) | undefined {
  const facts = factsOf(app, state.hostPins.get(app.id)?.hosts.filter(({ instances }) => instances > 0) ?? []);
  if (facts.hosts.length === 0 || facts.paths.length === 0) return undefined;
  const text = `it stays on ${facts.hosts.join(", ")}, because it writes to ${facts.paths.join(", ")} there. ${releaseText(facts)}`;
  return { ...facts, text };
}

/** Returns a cause if the instances that wait for offers can use only those of certain machines. */
export function hostDataCauses(state: MarathonState, app: App): WaitsForHostData[] {
  const missing = missingHostData(state, app);
  if (missing) return [{ kind: "waitsForHostData", why: "missing", ...missing, isCompose: isComposeService(app) }];
  const hosts = state.instances.unboundOf(app.id).length > 0 ? requiredHostsOf(state, app) : undefined;
  if (!hosts) return [];
  const offers = [...(state.queue.get(app.id)?.stats.lastOffers.values() ?? [])];
  const hasOffered = offers.some(({ offer }) => hosts.some(({ host }) => host === offer.hostname));
  const why = hosts.every(({ agentId }) => state.evacuations.has(agentId)) ? "drained" : hasOffered ? "doesNotFit" : "notOffered";
  return [{ kind: "waitsForHostData", why, ...factsOf(app, hosts) }];
}

export function hostDataWaitText(cause: WaitsForHostData): string {
  const { paths, hosts, why } = cause;
  if (why === "missing") return missingHostDataText(cause);
  const reason = {
    drained: `is drained; "mesolite undrain ${hosts[0]}" returns it to service`,
    notOffered: "offers no resources, so it is down, drained or full",
    doesNotFit: "cannot run another instance",
  }[why];
  const data = paths.join(", ") || "the Docker volumes of its previous container";
  return `waiting for ${hosts.join(" or ")}, which has its data in ${data}. That machine ${reason}. ${releaseText(cause)}`;
}

function factsOf(app: App, hosts: readonly PinnedHost[]): HostData {
  const names = hosts.slice(0, maxHosts).map(({ host }) => host);
  return { paths: mobilityOf(app).hostData, hosts: names, isCompose: isComposeService(app) };
}

function releaseText({ paths, hosts: [host], isCompose }: HostData): string {
  const field = isCompose ? "x-mesolite.constraints" : "its constraints";
  const leave = `To start it elsewhere without that data, add ["hostname", "UNLIKE", "${host}"] to ${field}, or drain the machine with --leave-data`;
  return paths.length === 0
    ? leave
    : `${leave}. If all machines have the same data, set the label ${labelOf("portablePaths")}=${paths.join(",")}`;
}
