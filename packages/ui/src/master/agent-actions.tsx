import { NumberInput } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { PlanDialog } from "../shared/plan-dialog.tsx";
import type { Agent } from "./cluster/cluster.ts";
import { type OperatorCall, useOperatorCalls } from "./operator-call.ts";
import { PermissionButton } from "./permissions.tsx";
import { messages } from "./messages.ts";

type AgentAction = "drain" | "deactivate" | "reactivate";

/** The operator actions for an agent. Each opens a confirmation dialog that describes its effect. */
export function AgentActions({ agent, tasks }: { agent: Agent; tasks: number }): ReactNode {
  const [act, setAct] = useState<AgentAction>();
  const isOffered = agent.state === "active" || agent.state === "disconnected";
  const drain = (
    <PermissionButton needs={["drain_agents"]} onClick={() => setAct("drain")}>
      {messages.drain}
    </PermissionButton>
  );
  return (
    <>
      {isOffered ? (
        <>
          <PermissionButton needs={["deactivate_agents"]} onClick={() => setAct("deactivate")}>
            {messages.deactivate}
          </PermissionButton>
          {drain}
        </>
      ) : (
        <>
          {agent.state === "deactivated" && drain}
          {agent.state !== "draining" && (
            <PermissionButton needs={["reactivate_agents"]} look="main" onClick={() => setAct("reactivate")}>
              {messages.reactivate}
            </PermissionButton>
          )}
        </>
      )}
      {act && <ConfirmAction key={act} act={act} agent={agent} tasks={tasks} close={() => setAct(undefined)} />}
    </>
  );
}

interface ConfirmActionProps {
  readonly act: AgentAction;
  readonly agent: Agent;
  readonly tasks: number;
  readonly close: () => void;
}

function ConfirmAction({ act, agent, tasks, close }: ConfirmActionProps): ReactNode {
  const [grace, setGrace] = useState<number | string>("");
  const { mutate, isPending, error } = useOperatorCalls(close);
  const { title, what, confirm } = texts(act, agent.host, tasks);
  return (
    <PlanDialog
      title={title}
      confirm={confirm}
      isDanger={act === "drain" && tasks > 0}
      isPending={isPending}
      error={error}
      run={() => mutate([callOf(act, agent.id, grace)])}
      close={close}
    >
      <div className="form">
        <p>{what}</p>
        {act === "drain" && tasks > 0 && (
          <NumberInput label={messages.grace} placeholder={messages.graceDefault} min={0} value={grace} onChange={setGrace} />
        )}
      </div>
    </PlanDialog>
  );
}

function texts(
  act: AgentAction,
  host: string,
  tasks: number,
): { readonly title: string; readonly what: string; readonly confirm: string } {
  switch (act) {
    case "drain":
      return { title: messages.drainTitle(host), what: messages.drainWhat(tasks), confirm: messages.drain };
    case "deactivate":
      return { title: messages.deactivateTitle(host), what: messages.deactivateWhat(tasks), confirm: messages.deactivate };
    case "reactivate":
      return { title: messages.reactivateTitle(host), what: messages.reactivateWhat, confirm: messages.reactivate };
  }
}

function callOf(act: AgentAction, id: string, grace: number | string): OperatorCall {
  const agent_id = { value: id };
  if (act === "deactivate") return { type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id } };
  if (act === "reactivate") return { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id } };
  const max_grace_period = typeof grace === "number" ? { max_grace_period: { seconds: grace } } : {};
  return { type: "DRAIN_AGENT", drain_agent: { agent_id, ...max_grace_period } };
}
