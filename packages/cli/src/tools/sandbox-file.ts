import { displayUrl } from "@mesolite/net";
import { attempt, masterAt } from "../cluster/request.ts";
import { tasksOf } from "../cluster/master-tasks.ts";
import { type LogFile, logFile } from "../logs/log-file.ts";
import { CommandError } from "../report.ts";
import { leadingMasterUrl } from "./leading-master.ts";

/** The required options of `mesos-cat` and `mesos-tail`. */
export const sandboxFileOptions = {
  master: "host:port, a list of these, zk://… or file://…; default: the current context",
  framework: "framework ID",
  task: "task ID",
  file: "path in the sandbox, such as stdout",
} as const;

export type SandboxFileOptions = Readonly<Record<keyof typeof sandboxFileOptions, string>>;

/**
 * Opens a sandbox file of a running or terminated task.
 * @throws CommandError if the task or file does not exist
 */
export async function sandboxFile(program: string, { master, framework, task, file }: SandboxFileOptions): Promise<LogFile> {
  const url = await leadingMasterUrl(master, { program, timeoutMs: 5_000 });
  const outcome = await attempt(masterAt(url).call({ type: "GET_STATE" }));
  if (outcome.kind !== "found")
    throw new CommandError(outcome.kind === "failed" ? outcome.message : `${displayUrl(url)} is not a Mesos master`);
  const found = tasksOf(outcome.value.response).find(({ id, frameworkId }) => id === task && frameworkId === framework);
  if (!found) throw new CommandError(`Task ${task} of framework ${framework} not found. Run "mesolite ps -a" to list all tasks`);
  const opened = logFile(found, file, { master: url });
  if (!(await opened.exists())) throw new CommandError(`${file}: No such file or directory in the sandbox of ${task}`);
  return opened;
}
