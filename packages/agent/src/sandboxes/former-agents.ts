import { agentIdOf, type AgentState, type GcEntry } from "../state/agent-state.ts";
import type { AgentDirectory } from "../state/event.ts";
import { executorsOf } from "../state/framework-record.ts";
import { sandboxOf } from "../state/sandbox-path.ts";
import { log, type Turn } from "../state/turn.ts";

/**
 * Directories of agents that had this work directory before: this one under another id, or a C++ agent whose place it takes. Nobody
 * else would ever remove them. They stay as long as a sandbox does, and at least as long as a sandbox in them.
 */
export function onAgentDirectoriesFound(turn: Turn, directories: readonly AgentDirectory[]): void {
  const { state } = turn;
  const kept = sandboxesInUse(state);
  const own = `${state.config.workDir}/slaves/${agentIdOf(state) ?? ""}`;
  const former = directories.filter(({ path }) => path !== own && !kept.some((one) => one.startsWith(`${path}/`)));
  if (former.length === 0) return;
  log(turn, "info", `Scheduled ${former.length} directories of previous agents for garbage collection`);
  const found: GcEntry[] = former.map(({ path, modifiedAtMs }) => ({ path, completedAtMs: modifiedAtMs, removing: false }));
  const all = [...state.gc.values(), ...found].sort((a, b) => a.completedAtMs - b.completedAtMs);
  state.gc.clear(); // It is read in the order of completion.
  for (const entry of all) state.gc.set(entry.path, entry);
}

function sandboxesInUse({ config, gc, frameworks }: AgentState): readonly string[] {
  const runs = [...frameworks.values()].flatMap(executorsOf);
  return [...gc.keys(), ...runs.map((run) => sandboxOf(run, config.workDir))];
}
