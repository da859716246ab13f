import { Link, getRouteApi } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Problem } from "../shared/problem.tsx";
import { KillInstance } from "./kill-instance.tsx";
import { TaskFiles } from "./task-files.tsx";
import { TerminalLink } from "./terminal-link.tsx";
import { useApp } from "./use-app.ts";
import { messages } from "./messages.ts";

const route = getRouteApi("/apps/$appId/instances/$taskId");

/** Shows an instance's sandbox, opened at its log. The agent id comes from the URL, or else from the running instance. */
export function InstancePage(): ReactNode {
  const { appId, taskId } = route.useParams();
  const { path = "stdout", agent } = route.useSearch();
  const navigate = route.useNavigate();
  const { data: app, error } = useApp(appId);
  const instance = app?.tasks?.find(({ id }) => id === taskId);
  const agentId = agent ?? instance?.slaveId;
  const open = (next: string): void => void navigate({ search: ((now: object) => ({ ...now, path: next })) as never });
  return (
    <>
      <nav className="crumbs">
        <Link to="/">{messages.applications}</Link> /{" "}
        <Link to="/apps/$appId" params={{ appId }}>
          {appId}
        </Link>{" "}
        /
      </nav>
      <TaskFiles taskId={taskId} agentId={agentId} path={path} open={open}>
        {instance && <TerminalLink instance={instance} />}
        {app && instance && <KillInstance app={app} instance={instance} />}
      </TaskFiles>
      <Problem error={agentId ? null : error} what={messages.agentUnknown} />
      {app && !agentId && <p className="muted">{messages.notRunning}</p>}
    </>
  );
}
