// Entry point of `mesos-execute`. It runs on import.
import { ownUser } from "@mesolite/net";
import { readTextFile } from "@mesolite/runtime";
import { watchMasters } from "./cluster/watch-masters.ts";
import { mesosExecute } from "./execute/mesos-execute.ts";
import { surviveOutputErrors, writeErr, writeOut } from "./terminal/print.ts";
import { report } from "./report.ts";
import { followLeader, masterGroup } from "./tools/tool-master.ts";

const exitCodes = { SIGINT: 130, SIGTERM: 143 } as const;

/** The exit status that a shell reports for SIGPIPE, as in `mesos-execute … | head -1`. */
const brokenPipe = 141;

function onInterrupt(handler: (exitCode: number) => void): () => void {
  const listener = (signal: NodeJS.Signals): void => handler(exitCodes[signal as keyof typeof exitCodes]);
  process.on("SIGINT", listener).on("SIGTERM", listener);
  process.stdout.once("error", () => handler(brokenPipe));
  return () => process.off("SIGINT", listener).off("SIGTERM", listener);
}

surviveOutputErrors();
await report(async () =>
  process.exit(
    await mesosExecute({
      argv: process.argv.slice(2),
      env: process.env,
      readFile: readTextFile,
      user: ownUser(),
      watchMasters: (url) => watchMasters("mesos-execute", "master", url, (line) => writeErr(`${line}\n`)),
      groupOf: (master) => {
        const url = masterGroup(master);
        return url === undefined ? undefined : { url, locator: followLeader(url) };
      },
      io: {
        out: (line) => writeOut(`${line}\n`),
        err: (line) => writeErr(`${line}\n`),
        onInterrupt,
      },
    }),
  ),
);
