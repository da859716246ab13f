/**
 * Connects machines with the master's agents. The master forgets the address of an unreachable agent, so the cluster state records
 * each machine's agent ID while the agent is alive.
 */
import { ok } from "@mesolite/base";
import { type AgentList, ClientError } from "@mesolite/client";
import { finishReturn, forgetAgent, nextReturnStep, recordAgentIds } from "@mesolite/membership";
import type { MemberContext } from "../member-context.ts";

const timeoutMs = 3_000;

export async function refreshAgentIds(context: MemberContext, signal?: AbortSignal): Promise<void> {
  const query = { view: "reservations" };
  const { slaves, recovered_slaves: recovered = [] } = await context
    .master(timeoutMs)
    .connection.get<AgentList>("/slaves", { query, signal });
  // If a machine has had several agents, the active one comes last and wins.
  const agents = [...recovered, ...slaves.filter(({ active }) => !active), ...slaves.filter(({ active }) => active)];
  // Every agent has the name of its machine as an attribute. The operator may have changed its host name.
  const ids = new Map(agents.map(({ id, attributes }) => [String(attributes?.["machine"]), id]));
  const { store } = context;
  if (recordAgentIds(store.current, ids) !== store.current) await store.change((state) => ok(recordAgentIds(state, ids)));
}

/** Marks the agents of removed machines as gone. Every master does so, which is harmless, so that the work survives any crash. */
export async function markAgentsGone(context: MemberContext, signal: AbortSignal): Promise<void> {
  for (const value of context.store.current.goneAgentIds ?? []) {
    try {
      await context.master(timeoutMs).call({ type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id: { value } } }, { signal });
    } catch (error) {
      if (!(error instanceof ClientError && error.status === 404)) throw error;
    }
    // `mesolite leave` cannot delete its evacuation, because the machine's password is already revoked. A leftover one is harmless.
    await context
      .marathon(timeoutMs)
      .evacuations.remove(value, { signal })
      .catch(() => {});
    await context.store.change((state) => ok(forgetAgent(state, "goneAgentIds", value)));
  }
}

/** Drains the agents of lost masters. Otherwise the master would take their absence for a partition, and replace nothing. */
export async function drainLostAgents(context: MemberContext, signal: AbortSignal): Promise<void> {
  for (const value of context.store.current.lostAgentIds ?? []) {
    try {
      await context.master(timeoutMs).call({ type: "DRAIN_AGENT", drain_agent: { agent_id: { value } } }, { signal });
    } catch (error) {
      // The master responds with 400 if it does not know the agent.
      if (!(error instanceof ClientError && error.status === 400)) throw error;
    }
    await context.store.change((state) => ok(forgetAgent(state, "lostAgentIds", value)));
  }
}

/** Undoes the drain of masters that have returned, so that their instances with persistent volumes start again. */
export async function reactivateReturnedAgents(context: MemberContext, signal: AbortSignal): Promise<void> {
  // The state is read before the agents, so that a drain which the state no longer lists shows in the agent.
  const state = context.store.current;
  for (const value of state.returnedAgentIds ?? []) {
    const master = context.master(timeoutMs);
    const { slaves } = await master.connection.get<AgentList>("/slaves", { query: { slave_id: value }, signal });
    const agent = slaves.find(({ id }) => id === value);
    const condition = agent && { isDeactivated: agent.deactivated === true, isDraining: agent.drain_info?.state === "DRAINING" };
    const step = nextReturnStep(state, value, condition);
    if (step === "reactivate")
      await master.call({ type: "REACTIVATE_AGENT", reactivate_agent: { agent_id: { value } } }, { signal });
    if (step !== "wait") await context.store.change((latest) => ok(finishReturn(latest, value, condition)));
  }
}
