import { agentIdOf, type AgentState, type GcEntry } from "../state/agent-state.ts";
import type { AgentDirectory } from "../state/event.ts";
import { executorsOf } from "../state/framework-record.ts";
import { sandboxOf } from "../state/sandbox-path.ts";
import { log, type Turn } from "../state/turn.ts";

/**
 * Schedules garbage collection for the directories that previous agents left in this work directory, because nothing else would
 * remove them. A previous agent is either this agent under an earlier ID or an Apache Mesos agent that it replaced. Each
 * directory is kept as long as a sandbox would be, and at least as long as any sandbox inside it.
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
  state.gc.clear(); // Rebuild the map, because its entries must stay sorted by completion time.
  for (const entry of all) state.gc.set(entry.path, entry);
}

function sandboxesInUse({ config, gc, frameworks }: AgentState): readonly string[] {
  const runs = [...frameworks.values()].flatMap(executorsOf);
  return [...gc.keys(), ...runs.map((run) => sandboxOf(run, config.workDir))];
}
