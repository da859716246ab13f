/**
 * Determines the open file limit for tasks. Node raises its own soft limit to the hard limit at startup, and child processes
 * would inherit that. Programs that close or preallocate every possible descriptor would then take minutes, or gigabytes of
 * memory.
 */
import { readFileSync } from "node:fs";
import { readProcess } from "./process-table.ts";

/** Set by the shell wrapper that starts the agent, before Node runs. */
const limitVariable = "MESOLITE_OPEN_FILES";

interface Limits {
  readonly soft: number;
  readonly hard: number;
}

/**
 * Returns the soft limit that this process was started with, as an argument for `ulimit -Sn`. Returns undefined if the original
 * limit is unknown or equals the current limit.
 */
export function originalOpenFiles(env: NodeJS.ProcessEnv = process.env): string | undefined {
  const given = env[limitVariable];
  if (given !== undefined && /^(\d+|unlimited)$/.test(given)) return given;
  const limits: Limits[] = [];
  for (let pid: number | undefined = process.pid; pid !== undefined && pid > 0; pid = readProcess(pid)?.parent) {
    const found = limitsOf(pid);
    if (!found) break;
    limits.push(found);
  }
  const soft = inheritedSoft(limits);
  return soft === undefined ? undefined : String(soft);
}

/**
 * Infers the original soft limit, before any Node process (such as npm) raised it. `limits` lists the limits of this process and
 * its ancestors, nearest first. The search stops at the first ancestor with a different hard limit, because that suggests that
 * the limits were set explicitly at that point. The lowest soft limit found before that ancestor is taken as the original.
 */
export function inheritedSoft(limits: readonly Limits[]): number | undefined {
  const [own] = limits;
  if (!own) return undefined;
  const end = limits.findIndex(({ hard }) => hard !== own.hard);
  const lowest = Math.min(...limits.slice(0, end < 0 ? undefined : end).map(({ soft }) => soft));
  return lowest < own.soft ? lowest : undefined;
}

function limitsOf(pid: number): Limits | undefined {
  try {
    const [, soft, hard] = /^Max open files\s+(\S+)\s+(\S+)/m.exec(readFileSync(`/proc/${pid}/limits`, "latin1")) ?? [];
    return { soft: numberOf(soft), hard: numberOf(hard) };
  } catch {
    return undefined;
  }
}

function numberOf(text: string | undefined): number {
  return text === "unlimited" ? Infinity : Number(text);
}
