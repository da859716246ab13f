import { type AgentState, resolveFilesPath } from "@mesolite/agent";
import { Violation } from "../violation.ts";

/** Checks that a client can find and read each sandbox that the agent keeps, without information from the master. */
export function checkSandboxesListed(name: string, state: AgentState): void {
  for (const { path, key, summary } of state.gc.values()) {
    // An entry without a key is the whole directory of a former agent.
    if (key === undefined) continue;
    if (summary === undefined) throw new Violation("sandboxes", `${name} keeps ${path} without a summary of its tasks`);
    const latest = path.replace(/^.*(\/frameworks\/[^/]+\/executors\/[^/]+\/runs\/)[^/]+$/, "$1latest");
    if (resolveFilesPath(state, latest) === undefined)
      throw new Violation("sandboxes", `${name} keeps ${path}, but does not resolve ${latest}`);
  }
}
