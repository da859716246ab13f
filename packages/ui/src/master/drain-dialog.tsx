import { NumberInput } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { evacuationUrl } from "../shared/drain-links.ts";
import { PlanDialog } from "../shared/plan-dialog.tsx";
import type { Agent } from "./cluster/cluster.ts";
import { marathonOf } from "./cluster/marathon-of.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { messages } from "./messages.ts";
import { useOperatorCalls } from "./operator-call.ts";

interface Props {
  readonly agent: Agent;
  /** The rows of the tasks that run on the agent. */
  readonly running: readonly number[];
  readonly initialGraceSeconds: number | undefined;
  /** Marathon has evacuated the agent, but may not drain it. */
  readonly isEvacuated: boolean;
  readonly close: () => void;
}

/** Drains an agent. In a cluster with Marathon, the dialog leads to the plan in Marathon's UI. */
export function DrainDialog({ agent, running, initialGraceSeconds, isEvacuated, close }: Props): ReactNode {
  const { cluster } = useCluster();
  const [grace, setGrace] = useState<number | string>(initialGraceSeconds ?? "");
  const [skipsEvacuation, setSkipsEvacuation] = useState(false);
  const graceSeconds = typeof grace === "number" ? grace : undefined;
  const marathon = marathonOf(cluster);
  const marathonTasks = running.filter((row) => cluster.tasks.frameworkId[row] === marathon?.id).length;
  const planUrl = marathon && evacuationUrl(marathon.webUi, agent.id, { host: agent.host, graceSeconds });
  const canEvacuate = planUrl !== undefined && !isEvacuated;
  const evacuates = canEvacuate && !skipsEvacuation;
  const agent_id = { value: agent.id };
  const drain = useOperatorCalls(close);
  const run = (): void => {
    if (evacuates) return location.assign(planUrl);
    const max_grace_period = graceSeconds === undefined ? undefined : { seconds: graceSeconds };
    drain.run([{ type: "DRAIN_AGENT", drain_agent: { agent_id, max_grace_period } }]);
  };
  const { isPending, error } = drain;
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
