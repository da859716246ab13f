/** The location of a task's file, as the UI's URLs express it. */
export interface SandboxLocation {
  readonly frameworkId: string;
  readonly executorId: string;
  /** "latest", or the container id of an earlier run. */
  readonly run: string;
  /** The path relative to the sandbox. "" is the sandbox itself. */
  readonly path: string;
}

/**
 * Parses the path in an Apache Mesos web UI link, `#/agents/ID/browse?path=…`. That path is absolute on the agent's disk:
 * `/var/lib/mesos/slaves/ID/frameworks/F/executors/E/runs/C/stdout`.
 */
export function parseSandboxPath(diskPath: string): SandboxLocation | undefined {
  const found = /\/frameworks\/([^/]+)\/executors\/([^/]+)\/runs\/([^/]+)\/?(.*)$/.exec(diskPath);
  if (!found) return undefined;
  const [, frameworkId = "", executorId = "", run = "", path = ""] = found;
  return { frameworkId, executorId, run, path };
}
