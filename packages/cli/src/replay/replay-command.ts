import { type Command, Option } from "commander";
import { report } from "../report.ts";
import { replay, type ReplayOptions } from "./replay.ts";
import { writeOut } from "../terminal/print.ts";

export function addReplayCommand(program: Command): void {
  program
    .command("replay")
    .argument("<dir>", "the directory that `mesos-master --record=DIR` wrote to")
    .description("Replay a master's recording to verify the recorded state, or to inspect the state at a given time")
    .addOption(
      new Option(
        "--until <time>",
        "stop the replay at this time and print the state; for example 2026-11-22T17:30:05Z, or +90s for 90 seconds after the start",
      ),
    )
    .addOption(
      new Option(
        "--recording <name>",
        "the recording to replay (default: the newest); a master starts a new recording each time it becomes the leader",
      ),
    )
    .action((dir: string, options: ReplayOptions) =>
      report(async () => {
        const { text, exitStatus } = replay(dir, options);
        writeOut(text);
        process.exitCode = exitStatus;
      }),
    );
}
