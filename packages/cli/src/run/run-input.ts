import { setTimeout as sleep } from "node:timers/promises";
import { RemoteInput } from "@mesolite/net";
import type { Addresses } from "../cluster/addresses.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { agentUrl } from "../cluster/credentials.ts";
import { enterRawMode, windowSize } from "../exec/exec.ts";
import { accessProblemText } from "../exec/remote-task.ts";

/** A command that exits also ends its input. This is how long Marathon may take to report the exit. */
const exitReportMs = 5_000;

/**
 * Sends standard input to a running task.
 * @param onInput called when the task is likely to print something
 * @returns why the task has not received all input. That matters only if the task is still running by then.
 */
export async function forwardInput(
  taskId: string,
  addresses: Addresses,
  isTerminal: boolean,
  onInput: () => void,
): Promise<string | undefined> {
  const { tasks, problem: lookupProblem } = await clusterTasks(addresses);
  const task = tasks.find(({ id }) => id === taskId);
  if (!task?.container || task.agentAddress === undefined)
    return sleep(exitReportMs, lookupProblem ?? "Cannot send the input, because the master does not report the container");
  const { stdin, stdout } = process;
  const input = new RemoteInput(
    { origin: agentUrl(addresses.master, task.agentAddress), authorization: undefined },
    task.container,
  );
  if (isTerminal) {
    const resize = (): void => input.resize(windowSize());
    enterRawMode();
    stdout.on("resize", resize);
    resize();
  }
  let isSent = false;
  const send = async (): Promise<void> => {
    for await (const chunk of stdin) {
      await input.write(chunk as Buffer);
      onInput();
    }
    input.endInput();
    isSent = true;
  };
  const problem = await Promise.race([input.ended, send().then(() => input.ended)]);
  input.close();
  if (isTerminal) stdin.setRawMode(false);
  // The command may work for hours after it has read everything, and does not need the connection for that.
  if (!problem || (isSent && problem.kind === "unreachable")) return undefined;
  return sleep(exitReportMs, accessProblemText(task, "send the input", problem));
}
