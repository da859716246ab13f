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

/** The limit of `otherAgents` in Marathon's API. */
const maxOtherAgents = 1_000;
/** The default of `mesolite drain --job-timeout`. */
const jobTimeoutSeconds = 60;

type Step = (agent: AgentSummary, all: readonly AgentSummary[], context: MemberContext, dryRun: boolean) => Promise<Evacuation>;

const start: Step = async ({ id }, all, context, dryRun) => {
  if (!dryRun) await context.master().call({ type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id: { value: id } } });
  const others = otherAgentsOf(all, id);
  const otherAgents = others.length <= maxOtherAgents ? others : undefined;
  // Instances with persistent volumes keep running until the removal marks the agent as gone, which starts them elsewhere.
  const request = { jobTimeoutSeconds, keepResident: true, whileDeactivated: true, otherAgents };
  return (await context.marathon().evacuations.put(id, request, { dryRun })).body;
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
      evacuation: agent && (await step(agent, slaves, context, booleanParameter(request, "dryRun"))),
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
