import type { Addresses } from "./addresses.ts";
import { agentSilenceMs, askAgents } from "./query-agents.ts";
import { agentAt, bestEffort, masterAt, optional } from "./request.ts";
import { agentUrl } from "./credentials.ts";
import type { ContainerId, Task } from "./task.ts";

export interface AloneContainers {
  /** In the words of tasks: they have no framework, and their name is their id. */
  readonly tasks: readonly Task[];
  /** Hosts of agents that did not answer. */
  readonly silent: readonly string[];
}

/** What operators run beside all tasks. Only agents know it: each is asked. @throws CommandError when the master does not tell which there are */
export async function aloneContainers({ master }: Pick<Addresses, "master">): Promise<AloneContainers> {
  const registered = await optional(masterAt(master).call({ type: "GET_AGENTS" }));
  const agents = (registered?.response.get_agents?.agents ?? []).filter(({ active }) => active);
  const found = await askAgents(agents, async ({ agent_info: { id, hostname: host }, pid = "" }) => {
    const agentAddress = pid.replace(/^.*@/, "");
    const agent = agentAt(agentUrl(master, agentAddress), agentSilenceMs);
    const result = await bestEffort(agent.call({ type: "GET_CONTAINERS", get_containers: { show_standalone: true } }));
    if (!result) return undefined;
    const containers = result.response.get_containers?.containers ?? [];
    const alone = containers.filter(({ framework_id, container_id }) => !framework_id && !container_id.parent);
    return alone.map(({ container_id }) => taskOf(container_id, { host, agentAddress, agentId: id?.value ?? "" }));
  });
  return {
    tasks: found.flatMap((tasks) => tasks ?? []),
    silent: agents.filter((_, i) => found[i] === undefined).map(({ agent_info }) => agent_info.hostname),
  };
}

function taskOf(container: ContainerId, place: Pick<Task, "host" | "agentAddress" | "agentId">): Task {
  const id = container.value;
  return {
    ...place,
    id,
    app: id,
    framework: "-",
    frameworkId: "",
    executorId: "",
    container,
    ports: [],
    state: "running",
    hasEnded: false,
    sinceMs: 0,
  };
}
