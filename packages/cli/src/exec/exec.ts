import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { openRemoteSession, type RemoteSession, type SessionProblem } from "@mesolite/net";
import type { Addresses } from "../cluster/addresses.ts";
import { aloneContainers } from "../cluster/standalone-containers.ts";
import { unauthenticatedText } from "../cluster/request.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { agentUrl } from "../cluster/credentials.ts";
import { print } from "../terminal/print.ts";
import { shortId, type Task } from "../cluster/task.ts";
import { targetOf } from "../logs/find-tasks.ts";
import { CommandError } from "../report.ts";
import { runningTask } from "./running-task.ts";

export interface ExecOptions extends Addresses {
  readonly interactive?: true;
  readonly tty?: true;
}

/** `mesolite exec`: ends the program with the command's exit status. @throws CommandError */
export async function exec(name: string, words: readonly string[], options: ExecOptions): Promise<void> {
  const [value] = words;
  if (value === undefined) throw new CommandError(`Specify a command. To open a shell: mesolite exec -it ${name} -- sh`);
  if (options.tty && options.interactive && !process.stdin.isTTY)
    throw new CommandError("-t requires standard input to be a terminal. Use -i without -t");
  const { tasks, problem, hidden } = await clusterTasks(options);
  // Agents are asked only where nobody else knows the name: it may be a container that stands alone.
  const isTask = problem !== undefined || targetOf(tasks, name) !== undefined;
  const task = runningTask(isTask ? tasks : (await aloneContainers(options)).tasks, name);
  if (typeof task === "string") throw new CommandError(hidden === undefined ? task : `${task}. ${hidden}`);
  const { container, agentAddress } = task;
  if (!container || agentAddress === undefined)
    throw new CommandError(problem ?? `The master does not report a container for task ${shortId(task)}`);
  const { TERM = "xterm" } = process.env;
  const opened = await openRemoteSession(agentUrl(options.master, agentAddress), randomUUID(), container, {
    command: {
      shell: false,
      value,
      arguments: words,
      ...(options.tty && { environment: { variables: [{ name: "TERM", value: TERM }] } }),
    },
    terminal: options.tty && windowSize(),
  });
  if (!opened.ok) throw new CommandError(problemText(task, agentAddress, opened.error));
  const status = await talk(opened.value, options, agentAddress);
  process.exit(status); // Whoever types is not waited for.
}

function windowSize(): { readonly rows: number; readonly columns: number } {
  const { isTTY, rows, columns } = process.stdout;
  return isTTY ? { rows, columns } : { rows: 0, columns: 0 };
}

/** @returns the command's exit status. @throws CommandError when the connection breaks before it ends */
async function talk(session: RemoteSession, { interactive, tty }: ExecOptions, agentAddress: string): Promise<number> {
  const { stdin, stdout } = process;
  const isRaw = interactive === true && tty === true;
  const resize = (): void => session.resize(windowSize());
  if (isRaw) giveKeysAway();
  if (tty) stdout.on("resize", resize);
  try {
    if (interactive) void passOn(session);
    else session.endInput();
    for await (const { stream, bytes } of session.output) await print(bytes, process[stream]);
  } catch (error) {
    throw new CommandError(
      `\nLost the connection to the agent at ${agentAddress} (${(error as Error).message}), which terminated the command`,
    );
  } finally {
    stdout.off("resize", resize);
    if (isRaw) stdin.setRawMode(false);
  }
  const status = await session.status;
  if (status === undefined) throw new CommandError("The command exited, but the agent did not report its exit status");
  return status;
}

/** Keys, Ctrl-C too, are for the command's terminal, which also echoes them. */
function giveKeysAway(): void {
  process.stdin.setRawMode(true);
  // Node leaves it to the terminal to begin a line anew at each line feed, which moves editors' cursors. `setRawMode(false)` undoes both.
  spawnSync("stty", ["-opost"], { stdio: ["inherit", "ignore", "ignore"] });
}

async function passOn(session: RemoteSession): Promise<void> {
  for await (const chunk of process.stdin) await session.write(chunk as Buffer);
  session.endInput();
}

function problemText(task: Task, agentAddress: string, problem: SessionProblem): string {
  const name = shortId(task);
  if (problem.kind === "unreachable")
    return `${name} runs on ${task.host}, but the agent at ${agentAddress} is unreachable from this machine: ${problem.message}`;
  if (problem.status === 404) return `${name} has just terminated: its container no longer exists`;
  if (problem.status === 401) return unauthenticatedText(`The agent at ${agentAddress}`, "--master", problem.message);
  if (problem.status === 403) return `The agent at ${agentAddress} denied permission to run the command: ${problem.message}`;
  return `The agent at ${agentAddress} could not run the command in ${name}: ${problem.message}`;
}
