import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useMemo } from "react";
import { Button } from "../shared/button.tsx";
import { FileBrowser } from "../shared/file-browser.tsx";
import { sandboxFiles, sandboxPath } from "../shared/sandbox.ts";
import { info } from "./api.ts";
import { executorOf, instanceName } from "./instance-name.ts";
import { messages } from "./messages.ts";

interface Props {
  readonly taskId: string;
  /** The agent that the task ran on. Undefined until it is known. */
  readonly agentId: string | undefined;
  readonly path: string;
  readonly open: (path: string) => void;
  /** Additional actions for the task. */
  readonly children?: ReactNode;
}

/** The sandbox of one of Marathon's tasks. */
export function TaskFiles({ taskId, agentId, path, open, children }: Props): ReactNode {
  const frameworkId = useQuery(info).data?.frameworkId;
  const executor = executorOf(taskId);
  const files = useMemo(() => sandboxFiles("../", agentId ?? ""), [agentId]);
  return (
    <>
      <div className="bar">
        <h1 title={taskId}>{instanceName(taskId)}</h1>
        <span className="push" />
        {["stdout", "stderr", ""].map((file) => (
          <Button key={file} aria-pressed={path === file} onClick={() => open(file)}>
            {file === "" ? messages.allFiles : file}
          </Button>
        ))}
        {children}
      </div>
      {agentId && frameworkId && (
        <FileBrowser files={files} root={sandboxPath(frameworkId, executor.id) + executor.directory} path={path} open={open} />
      )}
    </>
  );
}
