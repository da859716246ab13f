/** Runs the commands of the Docker parameter `after-start`, each of which is an entry of an app's `afterStart` as JSON. */
import { type ContainerSpec, err, errorMessage, oneLine, ok, type Result } from "@mesolite/base";
import { within } from "../deadline.ts";
import { exitText } from "../probe/command-result.ts";
import type { SessionOutput } from "../sessions/session.ts";
import { execToEnd } from "./docker-probe.ts";
import type { Engine } from "./engine.ts";

interface StartCommand {
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly workdir?: string;
  readonly user?: string | undefined;
  readonly privileged?: boolean;
}

/** Long enough to load a database. A command that never exits would otherwise keep its task from starting forever. */
const timeoutMs = 3_600_000;

/** The engine checks the types of the other fields. */
export function parseStartCommand(json: string): StartCommand | undefined {
  try {
    const command = JSON.parse(json) as StartCommand;
    return Array.isArray(command.args) && command.args.length > 0 ? command : undefined;
  } catch {
    return undefined;
  }
}

/** The user of a command is the parameter `exec-user` before it, which a policy can remove. */
export function startCommandsOf({ docker }: ContainerSpec): readonly StartCommand[] {
  return (docker?.parameters ?? []).flatMap(({ key, value }, i, all) => {
    const command = key === "after-start" ? parseStartCommand(value) : undefined;
    return command ? { ...command, user: all[i - 1]?.key === "exec-user" ? all[i - 1]?.value : undefined } : [];
  });
}

/** The error names a command by its number, because its arguments may contain a password. */
export async function runAfterStart(
  engine: Engine,
  container: string,
  commands: readonly StartCommand[],
  cancel: AbortSignal,
  keep: (output: SessionOutput) => Promise<void>,
): Promise<Result<undefined>> {
  for (const [i, { args: Cmd, env, workdir: WorkingDir, user: User, privileged: Privileged }] of commands.entries()) {
    const Env = Object.entries(env ?? {}).map((pair) => pair.join("="));
    const body = { Cmd, Env, WorkingDir, User, Privileged };
    const problem = await within(timeoutMs, (signal) => execToEnd(engine, container, body, signal, keep), cancel).then(
      (result) => (result.exitCode === 0 ? undefined : exitText(result.exitCode, result.output)),
      (error: unknown) => `failed: ${oneLine(errorMessage(error))}`,
    );
    if (cancel.aborted) return err("the container was killed during its commands after the start");
    if (problem !== undefined) return err(`command ${i + 1} after the start (post_start, afterStart) ${problem}`);
  }
  return ok(undefined);
}
