import type { TaskInfo } from "@mesolite/wire";
import { virtualMs } from "./virtual-time.ts";

/** The label whose value is a task's script. */
export const scriptLabel = "mesolite.test";

const expected = `expected "run", "finish TIME", "fail TIME CODE", "oom TIME", "stubborn" or "hang"`;

/**
 * Returns the script that a task follows on the simulated machine. The script comes from the first of these that applies:
 * `chosen`, the task's label, or a simple command (`sleep 5`, `sleep 5; exit 3`, `exit 1`, `true`, `false`). If none applies, the
 * task runs until it is killed.
 * @throws TypeError if the script is invalid
 */
export function scriptOfTask(task: TaskInfo | undefined, chosen: string | undefined): readonly string[] {
  const label = task?.labels?.labels?.find(({ key }) => key === scriptLabel)?.value;
  const script = chosen ?? label;
  return script === undefined ? scriptOfCommand(task?.command?.value ?? "") : parse(script, task);
}

function parse(script: string, task: TaskInfo | undefined): readonly string[] {
  const [kind = "", after, code, ...rest] = script.trim().split(/\s+/);
  const given = [after, code].filter((word) => word !== undefined).length + rest.length;
  if (given !== argumentCounts[kind] || (code !== undefined && !/^\d{1,3}$/.test(code)))
    throw new TypeError(`task ${task?.task_id.value}: script "${script}": ${expected}`);
  return [kind, ...(after === undefined ? [] : [String(virtualMs(after))]), ...(code === undefined ? [] : [code])];
}

const argumentCounts: Readonly<Record<string, number>> = { run: 0, finish: 1, fail: 2, oom: 1, stubborn: 0, hang: 0 };

function scriptOfCommand(command: string): readonly string[] {
  if (command === "true") return ["finish", "0"];
  if (command === "false") return ["fail", "0", "1"];
  const match = /^(?:(?:exec )?sleep (\d+(?:\.\d+)?))?(?:\s*(?:;|&&)\s*)?(?:exit (\d{1,3}))?$/.exec(command.trim());
  if (!match || (match[1] === undefined && match[2] === undefined)) return ["run"];
  const ms = String(Number(match[1] ?? 0) * 1_000);
  const code = match[2] ?? "0";
  return code === "0" ? ["finish", ms] : ["fail", ms, code];
}
