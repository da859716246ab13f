import { type Command, InvalidArgumentError, Option } from "commander";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import type { ConsentOptions } from "../plan/objections.ts";

/** Options of commands that change apps and wait for the deployment. */
export interface WaitOptions extends ConsentOptions {
  readonly force?: true;
  readonly wait: boolean;
  /** In milliseconds. */
  readonly timeout?: number;
}

export function addForceOption(command: Command): Command {
  return command.option("--force", "cancel any deployment in progress for these apps");
}

export function addConsentOptions(command: Command): Command {
  return command
    .option("--accept-data-loss", "proceed even if a service would lose files or no longer see its data")
    .option(
      "--accept-other-values",
      "proceed even if secrets or variables would get other values than the project's current ones",
    )
    .option("--accept-open-access", "proceed even if a route would lose an access rule");
}

export function addOrphansOption(command: Command): Command {
  return command.option("--remove-orphans", "remove the services that other Compose files or directories have deployed");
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
