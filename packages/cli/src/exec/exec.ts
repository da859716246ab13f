import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { errorMessage } from "@mesolite/base/error-message";
import { machineName } from "@mesolite/client";
import { openRemoteSession, type RemoteSession, type SessionProblem } from "@mesolite/net";
import type { Addresses } from "../cluster/addresses.ts";
import { standaloneContainers } from "../cluster/standalone-containers.ts";
import { unauthenticatedText } from "../cluster/request.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { agentUrl } from "../cluster/credentials.ts";
import { tasksForName } from "../logs/tasks-for-name.ts";
import { print } from "../terminal/print.ts";
import { shortId, type Task } from "../cluster/task.ts";
import { targetOf } from "../logs/find-tasks.ts";
import { CommandError } from "../report.ts";
import { runningTask } from "./running-task.ts";

export interface ExecOptions extends Addresses {
  readonly any?: true;
  readonly interactive?: true;
  readonly tty?: true;
}

/**
 * Runs `mesolite exec`, and exits with the command's exit status.
 * @throws CommandError
 */
export async function exec(name: string, argv: readonly string[], options: ExecOptions): Promise<void> {
  const [value] = argv;
  if (value === undefined) throw new CommandError(`Specify a command. To open a shell: mesolite exec -it ${name} -- sh`);
  if (options.tty && options.interactive && !process.stdin.isTTY)
    throw new CommandError("-t requires standard input to be a terminal. Use -i without -t");
  const { tasks: listed, problem, hidden } = await clusterTasks(options);
  const tasks = await tasksForName(listed, name, options);
  // If no task matches the name, it may be the ID of a standalone container. The agents are queried only in that case.
  const isTask = problem !== undefined || targetOf(tasks, name) !== undefined;
  const task = runningTask(isTask ? tasks : (await standaloneContainers(options)).tasks, name, options.any);
  if (typeof task === "string") throw new CommandError(hidden === undefined ? task : `${task}. ${hidden}`);
  const { container, agentAddress } = task;
  if (!container || agentAddress === undefined)
    throw new CommandError(problem ?? `The master does not report a container for task ${shortId(task)}`);
  const { TERM = "xterm" } = process.env;
  const opened = await openRemoteSession(agentUrl(options.master, agentAddress), randomUUID(), container, {
    command: {
      shell: false,
      value,
      arguments: argv,
      ...(options.tty && { environment: { variables: [{ name: "TERM", value: TERM }] } }),
    },
    terminal: options.tty && windowSize(),
  });
  if (!opened.ok) throw new CommandError(problemText(task, agentAddress, opened.error));
  const status = await relay(opened.value, options, agentAddress);
  process.exit(status); // Exit without waiting for stdin to close.
}

export function windowSize(): { readonly rows: number; readonly columns: number } {
  const { isTTY, rows, columns } = process.stdout;
  return isTTY ? { rows, columns } : { rows: 0, columns: 0 };
}

/**
 * Relays the session's input and output.
 * @returns the command's exit status
 * @throws CommandError if the connection is lost before the command exits
 */
async function relay(session: RemoteSession, { interactive, tty }: ExecOptions, agentAddress: string): Promise<number> {
  const { stdin, stdout } = process;
  const isRaw = interactive === true && tty === true;
  const resize = (): void => session.resize(windowSize());
  if (isRaw) enterRawMode();
  if (tty) stdout.on("resize", resize);
  try {
    if (interactive) void forwardInput(session);
    else session.endInput();
    for await (const { stream, bytes } of session.output) await print(bytes, process[stream]);
  } catch (error) {
    throw new CommandError(
      `\nLost the connection to the agent at ${agentAddress} (${errorMessage(error)}). The command is killed when its connection closes`,
    );
  } finally {
    stdout.off("resize", resize);
    if (isRaw) stdin.setRawMode(false);
  }
  const status = await session.status;
  if (status === undefined) throw new CommandError("The command exited, but the agent did not report its exit status");
  return status;
}

/** Passes all keys, including Ctrl-C, to the remote terminal, which also echoes them. */
export function enterRawMode(): void {
  process.stdin.setRawMode(true);
  // Node's raw mode still adds a carriage return to each line feed, which misplaces the cursor in editors, so disable that with
  // `stty`. `setRawMode(false)` later undoes both changes.
  if (process.platform !== "win32") spawnSync("stty", ["-opost"], { stdio: ["inherit", "ignore", "ignore"] });
}

async function forwardInput(session: RemoteSession): Promise<void> {
  for await (const chunk of process.stdin) await session.write(chunk as Buffer);
  session.endInput();
}

function problemText(task: Task, agentAddress: string, problem: SessionProblem): string {
  const name = shortId(task);
  if (problem.kind === "unreachable")
    return `${name} runs on ${machineName(task.host)}, but the agent at ${agentAddress} is unreachable from this machine: ${problem.message}`;
  if (problem.status === 404) return `${name} has just terminated: its container no longer exists`;
  if (problem.status === 401) return unauthenticatedText(`The agent at ${agentAddress}`, "--master", problem.message);
  if (problem.status === 403) return `The agent at ${agentAddress} denied permission to run the command: ${problem.message}`;
  return `The agent at ${agentAddress} could not run the command in ${name}: ${problem.message}`;
}
