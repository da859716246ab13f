import { NumberInput } from "@mantine/core";
import { otherAgentsOf } from "@mesolite/client";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { evacuationUrl } from "../shared/drain-links.ts";
import { PlanDialog } from "../shared/plan-dialog.tsx";
import { master } from "./client.ts";
import type { Agent } from "./cluster/cluster.ts";
import { marathonOf } from "./cluster/marathon-of.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { messages } from "./messages.ts";
import { useOperatorCalls } from "./operator-call.ts";

/** The other agents are passed to Marathon's UI in a URL. In a larger cluster, every instance is assumed to be able to move. */
const maxAgentsInUrl = 100;

interface Props {
  readonly agent: Agent;
  /** The rows of the tasks that run on the agent. */
  readonly running: readonly number[];
  readonly initialGraceSeconds: number | undefined;
  readonly close: () => void;
}

/** Drains an agent. If Marathon has tasks there, the dialog leads to Marathon's UI, which moves them first. */
export function DrainDialog({ agent, running, initialGraceSeconds, close }: Props): ReactNode {
  const { cluster } = useCluster();
  const [grace, setGrace] = useState<number | string>(initialGraceSeconds ?? "");
  const [skipsEvacuation, setSkipsEvacuation] = useState(false);
  const graceSeconds = typeof grace === "number" ? grace : undefined;
  const marathon = marathonOf(cluster);
  const marathonTasks = running.filter((row) => cluster.tasks.frameworkId[row] === marathon?.id).length;
  const canEvacuate = marathon !== undefined && marathonTasks > 0 && evacuationUrl(marathon.webUi, agent.id, {}) !== undefined;
  const evacuates = canEvacuate && !skipsEvacuation;
  const agent_id = { value: agent.id };
  const drain = useOperatorCalls(close);
  const openEvacuation = useMutation({
    mutationFn: async () => {
      const list = cluster.agents.size <= maxAgentsInUrl ? await master.agents() : undefined;
      const otherAgents = list && otherAgentsOf([...list.slaves, ...(list.recovered_slaves ?? [])], agent.id);
      await master.call({ type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id } });
      return evacuationUrl(marathon?.webUi ?? "", agent.id, { host: agent.host, graceSeconds, otherAgents });
    },
    onSuccess: (url) => url !== undefined && location.assign(url),
  });
  const run = (): void => {
    if (evacuates) return openEvacuation.mutate();
    const max_grace_period = graceSeconds === undefined ? undefined : { seconds: graceSeconds };
    drain.mutate([{ type: "DRAIN_AGENT", drain_agent: { agent_id, max_grace_period } }]);
  };
  const { isPending, error } = evacuates ? openEvacuation : drain;
  return (
    <PlanDialog
      title={messages.drainTitle(agent.host)}
      confirm={evacuates ? messages.continueInMarathon : messages.drain}
      isDanger={!evacuates && running.length > 0}
      isPending={isPending}
      error={error}
      run={run}
      close={close}
    >
      <div className="form">
        <p>{evacuates ? messages.evacuateWhat(marathonTasks) : messages.drainWhat(running.length)}</p>
        {running.length > 0 && (
          <NumberInput
            label={messages.grace}
            placeholder={messages.graceDefault}
            min={0}
            allowDecimal={false}
            value={grace}
            onChange={setGrace}
          />
        )}
        {canEvacuate && (
          <label className="check">
            <input
              type="checkbox"
              checked={skipsEvacuation}
              onChange={(event) => setSkipsEvacuation(event.currentTarget.checked)}
            />
            {messages.skipEvacuation}
          </label>
        )}
      </div>
    </PlanDialog>
  );
}
