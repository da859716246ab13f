import { type Command, InvalidArgumentError, Option } from "commander";
import { typedDurationMs } from "../terminal/parse-duration.ts";

/** Of commands that change apps and wait until it is done. */
export interface WaitOptions {
  readonly force?: true;
  readonly wait: boolean;
  /** In milliseconds. */
  readonly timeout?: number;
}

export function addForceOption(command: Command): Command {
  return command.option("--force", "also while another deployment changes them: that one is given up");
}

export function addWaitOptions(command: Command): Command {
  return command
    .option("--no-wait", "end as soon as Marathon has accepted it")
    .addOption(
      new Option("--timeout <duration>", "wait no longer, and fail; the deployment goes on")
        .default(600_000, "10mins")
        .argParser(toMs),
    );
}

function toMs(text: string): number {
  const parsed = typedDurationMs(text);
  if (!parsed.ok) throw new InvalidArgumentError(`${parsed.error}.`);
  return parsed.value;
}
