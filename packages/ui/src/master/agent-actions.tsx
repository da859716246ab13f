import { useNavigate, useSearch } from "@tanstack/react-router";
import { type ReactNode, useState } from "react";
import type { AgentSearch } from "../shared/drain-links.ts";
import { PlanDialog } from "../shared/plan-dialog.tsx";
import type { Agent } from "./cluster/cluster.ts";
import { DrainDialog } from "./drain-dialog.tsx";
import { useOperatorCalls } from "./operator-call.ts";
import { PermissionButton } from "./permissions.tsx";
import { messages } from "./messages.ts";

type AgentAction = "drain" | "deactivate" | "reactivate";

/**
 * The operator actions for an agent. Each opens a confirmation dialog that describes its effect.
 * @param running the rows of the tasks that run on the agent
 */
export function AgentActions({ agent, running }: { agent: Agent; running: readonly number[] }): ReactNode {
  const { confirm, graceSeconds } = useSearch({ strict: false }) as Partial<Record<keyof AgentSearch, unknown>>;
  const navigate = useNavigate();
  const [clicked, setAct] = useState<AgentAction>();
  // Marathon's UI links to these dialogs for the calls that Marathon may not send.
  const linked = confirm === "drain" || confirm === "reactivate" ? confirm : undefined;
  const linkedGraceSeconds = typeof graceSeconds === "number" ? graceSeconds : undefined;
  const act = clicked ?? linked;
  const close = (): void => {
    setAct(undefined);
    if (confirm !== undefined) void navigate({ to: ".", search: {}, replace: true });
  };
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
          {(agent.state === "deactivated" || agent.state === "drained") && drain}
          {agent.state !== "draining" && (
            <PermissionButton needs={["reactivate_agents"]} look="main" onClick={() => setAct("reactivate")}>
              {messages.reactivate}
            </PermissionButton>
          )}
        </>
      )}
      {act === "drain" ? (
        <DrainDialog
          agent={agent}
          running={running}
          initialGraceSeconds={linkedGraceSeconds}
          isEvacuated={linked === "drain"}
          close={close}
        />
      ) : (
        act && <ConfirmAction key={act} act={act} agent={agent} tasks={running.length} close={close} />
      )}
    </>
  );
}

interface ConfirmActionProps {
  readonly act: Exclude<AgentAction, "drain">;
  readonly agent: Agent;
  readonly tasks: number;
  readonly close: () => void;
}

function ConfirmAction({ act, agent, tasks, close }: ConfirmActionProps): ReactNode {
  const { run: send, isPending, error } = useOperatorCalls(close);
  const agent_id = { value: agent.id };
  const { title, what, call } =
    act === "deactivate"
      ? {
          title: messages.deactivateTitle(agent.host),
          what: messages.deactivateWhat(tasks),
          call: { type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id } },
        }
      : {
          title: messages.reactivateTitle(agent.host),
          what: messages.reactivateWhat,
          call: { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id } },
        };
  return (
    <PlanDialog title={title} confirm={messages[act]} isPending={isPending} error={error} run={() => send([call])} close={close}>
      <div className="form">
        <p>{what}</p>
      </div>
    </PlanDialog>
  );
}
