import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { hashOf } from "../shared/hash-of.ts";
import { pageAt } from "../shared/rail.ts";
import { info } from "./api.ts";
import type { Instance } from "./app.ts";
import { executorOf } from "./instance-name.ts";
import { messages } from "./messages.ts";

/**
 * Opens a shell in an instance. The master serves the terminal, because a shell needs the user's own permissions on the agent, and
 * Marathon never forwards its users' passwords.
 */
export function TerminalLink({ instance: { id, slaveId } }: { instance: Instance }): ReactNode {
  const { frameworkId, marathon_config: config } = useQuery(info).data ?? {};
  const masterUrl = config?.["mesos_leader_ui_url"];
  if (typeof masterUrl !== "string" || !frameworkId || slaveId === undefined) return null;
  const page = hashOf(
    "/agents/$agentId/frameworks/$frameworkId/executors/$executorId",
    { agentId: slaveId, frameworkId, executorId: executorOf(id).id },
    { task: id, tab: "terminal" },
  );
  return (
    <a className="btn writes" href={pageAt(masterUrl, page)}>
      {messages.terminal}
    </a>
  );
}
