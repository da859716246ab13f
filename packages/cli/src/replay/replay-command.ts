import { type Command, Option } from "commander";
import { report } from "../report.ts";
import { replay, type ReplayOptions } from "./replay.ts";
import { writeOut } from "../terminal/print.ts";

export function addReplayCommand(program: Command): void {
  program
    .command("replay")
    .argument("<dir>", "the directory that `mesos-master --record=DIR` wrote to")
    .description("Replay a master's recording, to check that it reaches the same state or to inspect its state at a given time")
    .addOption(
      new Option(
        "--until <time>",
        "stop at this time and print the state, such as 2026-11-22T17:30:05Z, or +90s after the start",
      ),
    )
    .addOption(
      new Option(
        "--recording <name>",
        "the recording to replay, if the master made several (one each time it became the leader); default: the newest",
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
