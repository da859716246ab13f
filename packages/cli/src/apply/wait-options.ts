import { type Command, InvalidArgumentError, Option } from "commander";
import { typedDurationMs } from "../terminal/parse-duration.ts";

/** Options of commands that change apps and wait for the deployment. */
export interface WaitOptions {
  readonly force?: true;
  readonly wait: boolean;
  /** In milliseconds. */
  readonly timeout?: number;
}

export function addForceOption(command: Command): Command {
  return command.option("--force", "cancel any deployment in progress for these apps");
}

export function addWaitOptions(command: Command): Command {
  return command
    .option("--no-wait", "exit as soon as Marathon has accepted the request")
    .addOption(
      new Option(
        "--timeout <duration>",
        "exit with an error if the deployment takes longer than this; the deployment is not cancelled",
      )
        .default(600_000, "10mins")
        .argParser(toMs),
    );
}

export function toMs(text: string): number {
  const parsed = typedDurationMs(text);
  if (!parsed.ok) throw new InvalidArgumentError(`${parsed.error}.`);
  return parsed.value;
}
