import { Link, getRouteApi } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { TaskFiles } from "../task-files.tsx";
import { messages } from "./messages.ts";

const route = getRouteApi("/jobs/$jobId/tasks/$taskId");

/** Shows the output of a run and the other files in its sandbox. */
export function JobTaskPage(): ReactNode {
  const { jobId, taskId } = route.useParams();
  const { path = "stdout", agent } = route.useSearch();
  const navigate = route.useNavigate();
  return (
    <>
      <nav className="crumbs">
        <Link to="/jobs">{messages.jobs}</Link> /{" "}
        <Link to="/jobs/$jobId" params={{ jobId }}>
          {jobId}
        </Link>{" "}
        /
      </nav>
      <TaskFiles
        taskId={taskId}
        agentId={agent}
        path={path}
        open={(next) => void navigate({ search: ((now: object) => ({ ...now, path: next })) as never })}
      />
    </>
  );
}
