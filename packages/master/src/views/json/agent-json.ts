import { quote, quoteAll, resourcesJson, visibleResources, seesEverything, seesResource, type Viewer } from "@mesolite/http-api";
import { isUnreserved, reservationsByRole, type Resource, toEndpoint, formatRanges, formatSet } from "@mesolite/resources";
import { type AgentInfo, type Attribute, DomainInfo, DrainInfo, jsonDouble, Resource as ResourceCodec } from "@mesolite/wire";
import { advertisedInfo } from "../../state/agent-markers.ts";
import { drainInfo } from "../../state/agent.ts";
import { type AgentDrain, type AgentRecord, isActive } from "../../state/index.ts";

// Caches each record's JSON. This is safe because a record is replaced whenever the agent changes.
const members = new WeakMap<AgentRecord, string>();

/**
 * Returns the fields of an agent's object in `/state`, `/slaves` and `/state-summary`, without braces. All viewers see the
 * totals, but reservations are shown only for roles that the viewer may see.
 */
export function agentMembers(agent: AgentRecord, viewer: Viewer): string {
  if (!viewer.seesAll && !agent.total.every((resource) => seesResource(viewer, resource)))
    return writeAgentMembers(agent, viewer);
  const known = members.get(agent);
  if (known !== undefined) return known;
  const json = writeAgentMembers(agent, seesEverything);
  members.set(agent, json);
  return json;
}

function writeAgentMembers(agent: AgentRecord, viewer: Viewer): string {
  let json = `${agentInfoMembers(advertisedInfo(agent, { isImageAware: false }), agent.id)},"pid":${quote(agent.pid)},"registered_time":${seconds(agent.registeredAtMs)}`;
  if (agent.reregisteredAtMs !== undefined) json += `,"reregistered_time":${seconds(agent.reregisteredAtMs)}`;
  json += `,"resources":${resourcesJson(agent.total)},"used_resources":${resourcesJson(agent.used)}`;
  json += `,"offered_resources":${resourcesJson(agent.offered)}`;
  const reserved = [...reservationsByRole(visibleResources(viewer, agent.total))].map(
    ([role, held]) => `${quote(role)}:${resourcesJson(held)}`,
  );
  json += `,"reserved_resources":{${reserved.join(",")}}`;
  json += `,"unreserved_resources":${resourcesJson(agent.total.filter(isUnreserved))}`;
  json += `,"active":${isActive(agent)},"deactivated":${agent.deactivated},"version":${quote(agent.version)}`;
  if (agent.missingSinceMs !== undefined) json += `,"missing_since":${seconds(agent.missingSinceMs)}`;
  return `${json},"capabilities":${quoteAll(agent.capabilities)}${drainMembers(agent.drain)}`;
}

function drainMembers(drain: AgentDrain | undefined): string {
  const info = drainInfo(drain);
  if (info === undefined) return "";
  const since = drain?.startedAtMs === undefined ? "" : `,"estimated_drain_start_time_seconds":${seconds(drain.startedAtMs)}`;
  return `,"drain_info":${DrainInfo.toJsonText(info)}${since}`;
}

/** Formats epoch milliseconds as seconds, printed as a double. */
export function seconds(ms: number): string {
  return jsonDouble(ms / 1000);
}

/** Returns the fields common to registered and recovered agents. */
export function agentInfoMembers(info: AgentInfo, id: string): string {
  const attributes = (info.attributes ?? []).map((attribute) => `${quote(attribute.name)}:${attributeJson(attribute)}`);
  let json = `"id":${quote(id)},"hostname":${quote(info.hostname)},"port":${info.port ?? 5051}`;
  json += `,"attributes":{${attributes.join(",")}}`;
  if (info.domain !== undefined) json += `,"domain":${DomainInfo.toJsonText(info.domain)}`;
  return json;
}

function attributeJson(attribute: Attribute): string {
  if (attribute.scalar !== undefined) return jsonDouble(attribute.scalar.value);
  if (attribute.ranges !== undefined) return quote(formatRanges(attribute.ranges.range ?? []));
  if (attribute.set !== undefined) return quote(formatSet(attribute.set.item ?? []));
  return quote(attribute.text?.value ?? "");
}

/** Returns the fields of `/slaves?view=reservations`. */
export function agentReservationMembers(agent: AgentRecord, viewer: Viewer): string {
  return `${agentInfoMembers(advertisedInfo(agent), agent.id)},"pid":${quote(agent.pid)},"active":${isActive(agent)},"resources":${resourcesJson(agent.total)},${reservedInFull(agent, viewer)}`;
}

function reservedInFull(agent: AgentRecord, viewer: Viewer): string {
  const reserved = [...reservationsByRole(visibleResources(viewer, agent.total))].map(
    ([role, held]) => `${quote(role)}:${wholeResources(held)}`,
  );
  return `"reserved_resources_full":{${reserved.join(",")}}`;
}

/** Returns the fields that only `/slaves` has, with full resource objects instead of totals. */
export function agentFullMembers(agent: AgentRecord, viewer: Viewer): string {
  return (
    reservedInFull(agent, viewer) +
    `,"unreserved_resources_full":${wholeResources(agent.total.filter(isUnreserved))}` +
    `,"used_resources_full":${wholeResources(visibleResources(viewer, agent.used))},"offered_resources_full":${wholeResources(visibleResources(viewer, agent.offered))}`
  );
}

function wholeResources(resources: readonly Resource[]): string {
  return `[${toEndpoint(resources).map(ResourceCodec.toJsonText).join(",")}]`;
}
