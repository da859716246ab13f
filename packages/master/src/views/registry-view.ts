import { arrayParts, quote, type Viewer } from "@mesolite/http-api";
import { toPreRefinement } from "@mesolite/resources";
import { type AgentInfo, DrainInfo, MachineInfo, maintenance, MasterInfo, quota, WeightInfo } from "@mesolite/wire";
import { agentInfoText, visibleAgentInfo } from "../snapshots/agent-message.ts";
import { drainInfo } from "../state/agent.ts";
import type { AgentDrain, MasterState } from "../state/index.ts";
import type { ApiContext } from "./context.ts";
import { visibleSchedule, visibleWeights } from "./settings.ts";

// GET /registrar(1)/registry: the state that the next leader would recover. It has the shape of Mesos's single registry message,
// although Mesolite stores separate keys. Empty lists are omitted.

export function registryParts(context: ApiContext): Generator<string, void, undefined> {
  const { state } = context;
  const lists = registryLists(context);
  return (function* () {
    yield `{"master":{"info":${MasterInfo.toJsonText(state.masterInfo)}}`;
    for (const [open, items, close] of lists) {
      if (items.length === 0) continue;
      yield `,${open}`;
      yield* arrayParts(items, (write) => write());
      yield close;
    }
    yield "}";
  })();
}

/** A list's opening text, its lazily serialized items and its closing text. */
type RegistryList = readonly [open: string, items: readonly (() => string)[], close: string];

function registryLists(context: ApiContext): readonly RegistryList[] {
  const { state, viewer } = context;
  const admitted = [...state.agents.values(), ...state.recoveredAgents.values()];
  const agents = admitted.map(
    (agent) => () =>
      `{"deactivated":${agent.deactivated}${drainMember(agent.drain)},"info":${agentInfoText(preRefinementInfo(agent.info, viewer))}}`,
  );
  const unreachable = [...state.unreachableAgents.values()].map(
    (agent) => () =>
      `{"deactivated":${agent.deactivated}${drainMember(agent.drain)},${identity(agent.id, agent.unreachableSinceMs)}}`,
  );
  const gone = [...state.goneAgents.values()].map((agent) => () => `{${identity(agent.id, agent.goneSinceMs)}}`);
  const quotas = [...state.quotas.values()]
    .filter(({ role }) => viewer.may("get_quotas", role))
    .map((config) => () => quota.QuotaConfig.toJsonText(config));
  const weights = visibleWeights(context).map((info) => () => `{"info":${WeightInfo.toJsonText(info)}}`);
  const known = viewer.may("get_maintenance_schedules") ? [...state.machines.values()] : [];
  const machines = known.map(
    ({ id, mode, unavailability }) =>
      () =>
        `{"info":${MachineInfo.toJsonText({ id, mode, unavailability })}}`,
  );
  const schedule = visibleSchedule(context);
  const schedules = schedule.windows ? [() => maintenance.Schedule.toJsonText(schedule)] : [];
  return [
    ['"machines":{"machines":', machines, "}"],
    ['"schedules":', schedules, ""],
    ['"minimum_capabilities":', minimumCapabilities(state).map((name) => () => `{"capability":"${name}"}`), ""],
    ['"quota_configs":', quotas, ""],
    ['"slaves":{"slaves":', agents, "}"],
    ['"unreachable":{"slaves":', unreachable, "}"],
    ['"gone":{"slaves":', gone, "}"],
    ['"weights":', weights, ""],
  ];
}

function drainMember(drain: AgentDrain | undefined): string {
  const info = drainInfo(drain);
  return info === undefined ? "" : `,"drain_info":${DrainInfo.toJsonText(info)}`;
}

/** The registry shows resources in pre-refinement format whenever that format can represent them. */
function preRefinementInfo(info: AgentInfo, viewer: Viewer): AgentInfo {
  const { resources = [] } = visibleAgentInfo(viewer, info);
  return { ...info, resources: toPreRefinement(resources) ?? resources };
}

function identity(id: string, sinceMs: number): string {
  return `"id":{"value":${quote(id)}},"timestamp":{"nanoseconds":${sinceMs * 1e6}}`;
}

/** Returns the capabilities that the next leader needs in order to recover this registry. */
function minimumCapabilities(state: MasterState): string[] {
  const needed: string[] = [];
  const deactivated = [...state.agents.values(), ...state.recoveredAgents.values(), ...state.unreachableAgents.values()];
  if (deactivated.some((agent) => agent.deactivated)) needed.push("AGENT_DRAINING");
  if (state.quotas.size > 0) needed.push("QUOTA_V2");
  return needed;
}
