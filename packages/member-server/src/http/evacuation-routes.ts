/** The routes with which `mesolite leave` moves Marathon's instances off a machine. An agent machine may not do that directly. */
import type { Evacuation, MachineEvacuation } from "@mesolite/api";
import { type AgentSummary, ClientError, otherAgentsOf } from "@mesolite/client";
import { machinePrincipal } from "@mesolite/membership";
import { type HttpRequest, jsonResponse } from "@mesolite/net";
import { ClusterError } from "../cluster-error.ts";
import type { MemberContext } from "../member-context.ts";
import { booleanParameter, type Caller, type Routes } from "./route.ts";

interface ReservedDisk {
  readonly persistence?: object;
  readonly source?: Readonly<Partial<Record<"path" | "mount", { readonly root?: string }>>>;
}

type AgentWithReservations = AgentSummary & {
  readonly reserved_resources_full?: Readonly<Record<string, readonly { readonly disk?: ReservedDisk }[]>>;
};

type Step = (
  agent: AgentSummary,
  all: readonly AgentSummary[],
  context: MemberContext,
  request: HttpRequest,
) => Promise<Evacuation>;

const start: Step = async ({ id }, all, context, request) => {
  const dryRun = booleanParameter(request, "dryRun");
  const { evacuations } = context.marathon();
  // The removal of the machine marks its agent as gone. Until then, the instances whose volumes do not move keep running.
  const drain = {
    lastStep: "evacuate",
    keepResident: true,
    moveVolumes: booleanParameter(request, "moveVolumes") || undefined,
    leaveData: booleanParameter(request, "leaveData"),
  } as const;
  const plan = (await evacuations.put(id, drain, { dryRun: true })).body;
  if (plan.step) return dryRun ? plan : (await evacuations.put(id, drain)).body;
  // During an upgrade, the leading Marathon may be unable to call the master.
  if (!dryRun) await context.master().call({ type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id: { value: id } } });
  return (await evacuations.put(id, { ...drain, whileDeactivated: true, otherAgents: otherAgentsOf(all, id) }, { dryRun })).body;
};

const read: Step = ({ id }, _, context) => context.marathon().evacuations.get(id);

export const evacuationRoutes = {
  startEvacuation: (...args) => perform(start, ...args),
  getEvacuation: (...args) => perform(read, ...args),
} satisfies Routes;

async function perform(step: Step, request: HttpRequest, caller: Caller, context: MemberContext) {
  const name = request.params.name ?? "";
  if (caller.role !== "admin" && caller.principal !== machinePrincipal(name))
    throw new ClusterError("forbidden", "Only administrators may evacuate other machines");
  const machine = context.store.current.machines.find((one) => one.name === name);
  if (!machine) throw new ClusterError("machineNotFound", `The cluster has no machine named ${name.slice(0, 100)}`);
  try {
    const { slaves, recovered_slaves: recovered = [] } = await context.master().agents();
    if (recovered.some(({ id }) => id === machine.agentId))
      throw new ClusterError("unavailable", `The agent of ${name} has not reregistered with the new leader yet`);
    const agents = slaves.filter(({ pid }) => pid?.endsWith(`@${machine.ip}:${machine.ports.agent}`));
    const agent = agents.find(({ active }) => active) ?? agents.at(-1);
    const response: MachineEvacuation = {
      evacuation: agent && (await step(agent, slaves, context, request)),
      volumeDisks: agent && volumeDisksOf(agent),
    };
    return jsonResponse(response);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (step === read && error.status === 404) throw new ClusterError("notFound", `The evacuation of ${name} was cancelled`);
    throw new ClusterError(error.isTransient ? "unavailable" : "conflict", `Cannot evacuate ${name}: ${error.message}`);
  }
}

function volumeDisksOf({ reserved_resources_full: reserved = {} }: AgentWithReservations): string[] {
  const roots = Object.values(reserved)
    .flat()
    .flatMap(({ disk }) => (disk?.persistence && (disk.source?.mount ?? disk.source?.path)?.root) ?? []);
  return [...new Set(roots)];
}
