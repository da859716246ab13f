import {
  buildMembers,
  flagsObject,
  quote,
  quoteAll,
  resourcesJson,
  visibleResources,
  seesEverything,
  type Viewer,
} from "@mesolite/http-api";
import { attributeValue, isUnreserved, reservationsByRole, type Resource, toEndpoint } from "@mesolite/resources";
import { type Attribute, DomainInfo, DrainConfig, jsonDouble, Resource as ResourceCodec } from "@mesolite/wire";
import { executorResources } from "../../containers/command-executor-info.ts";
import { agentCapabilities } from "../../registration/registration.ts";
import { totalOf } from "../../resources/checkpoint.ts";
import type { AgentState } from "../../state/agent-state.ts";
import { isOpen } from "../../state/executor-table.ts";
import type { ApiContext } from "../context.ts";
import type { ViewOptions, ShownExecutor } from "../executor-view.ts";
import { frameworkParts } from "../json/framework-json.ts";
import { gpusJson } from "../json/gpus-json.ts";
import { type FrameworkSnapshot, snapshotAgent } from "../snapshot.ts";

/** Serializes GET /state in chunks. The snapshot is taken when this is called, so the chunks can be consumed later. */
export function stateParts(context: ApiContext): Generator<string, void, undefined> {
  const snapshot = snapshotAgent(context.state, context.viewer);
  const head = stateHead(context);
  return (function* () {
    yield head;
    yield ',"frameworks":[';
    yield* listParts(snapshot.frameworks, snapshot);
    yield '],"completed_frameworks":[';
    yield* listParts(snapshot.completedFrameworks, snapshot);
    yield "]}";
  })();
}

function* listParts(frameworks: readonly FrameworkSnapshot[], viewOptions: ViewOptions): Generator<string, void, undefined> {
  for (const [index, framework] of frameworks.entries()) {
    if (index > 0) yield ",";
    yield* frameworkParts(framework, viewOptions);
  }
}

function stateHead(context: ApiContext): string {
  const { state, build, flags, viewer } = context;
  let json = `{${buildMembers(build)},"start_time":${jsonDouble(state.startedAtMs / 1000)}`;
  json += `,"id":${quote(state.info.id?.value ?? "")},"pid":${quote(state.pid)},"hostname":${quote(state.info.hostname)}`;
  json += `,"capabilities":${quoteAll(agentCapabilities.map(({ type }) => type))}`;
  if (state.info.domain !== undefined) json += `,"domain":${DomainInfo.toJsonText(state.info.domain)}`;
  if (state.drain !== undefined) {
    json += `,"drain_config":${DrainConfig.toJsonText(state.drain.config)}`;
    json += `,"estimated_drain_start_time_seconds":${jsonDouble(state.drain.startedAtMs / 1000)}`;
  }
  json += resourceMembers([...totalOf(state), ...state.oversubscription.estimate], allocated(state), viewer);
  json += `,"resource_providers":[],"attributes":{${(state.info.attributes ?? []).map(attributeMember).join(",")}}`;
  if (state.gpus.length > 0) json += `,"gpus":${gpusJson(state, viewer)}`;
  const master = context.masterHostname ?? hostOf(state);
  if (master !== undefined) json += `,"master_hostname":${quote(master)}`;
  if (!viewer.may("view_flags")) return json;
  for (const name of ["log_dir", "external_log_file"]) {
    const value = flags.get(name);
    if (value !== undefined) json += `,"${name}":${quote(value)}`;
  }
  return `${json},"flags":${flagsObject(flags)}`;
}

function hostOf({ masterPid }: AgentState): string | undefined {
  return masterPid?.slice(masterPid.indexOf("@") + 1, masterPid.lastIndexOf(":"));
}

/**
 * Returns the resources allocated to tasks and executors. This includes the executor overhead that is reported for each command
 * task.
 */
export function allocated(state: AgentState): readonly Resource[] {
  return snapshotAgent(state, seesEverything).frameworks.flatMap(({ executors }) => executors.flatMap(heldBy));
}

function heldBy(shown: ShownExecutor): readonly Resource[] {
  if ("executor" in shown) {
    const own = isOpen(shown.executor) ? (shown.executor.info.resources ?? []) : [];
    return [...own, ...shown.tasks.filter(isOpen).flatMap(({ task }) => task.info.resources ?? [])];
  }
  return isOpen(shown) ? [...executorResources(shown.task.info), ...(shown.task.info.resources ?? [])] : [];
}

/** The totals are visible to all callers. Reservations are listed only for roles that the viewer may see. */
function resourceMembers(total: readonly Resource[], used: readonly Resource[], viewer: Viewer): string {
  const whole = (resources: readonly Resource[]): string => `[${toEndpoint(resources).map(ResourceCodec.toJsonText).join(",")}]`;
  const byRole = (resources: readonly Resource[], write: (held: readonly Resource[]) => string): string =>
    `{${[...reservationsByRole(visibleResources(viewer, resources))].map(([role, held]) => `${quote(role)}:${write(held)}`).join(",")}}`;
  const sums = (resources: readonly Resource[]): string => resourcesJson(resources);
  return (
    `,"resources":${sums(total)},"reserved_resources":${byRole(total, sums)},"unreserved_resources":${sums(total.filter(isUnreserved))}` +
    `,"reserved_resources_full":${byRole(total, whole)},"unreserved_resources_full":${whole(total.filter(isUnreserved))}` +
    `,"reserved_resources_allocated":${byRole(used, sums)},"unreserved_resources_allocated":${sums(used.filter(isUnreserved))}`
  );
}

function attributeMember(attribute: Attribute): string {
  const value = attributeValue(attribute);
  return `${quote(attribute.name)}:${typeof value === "number" ? jsonDouble(value) : quote(value)}`;
}
