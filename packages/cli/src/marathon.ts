// Entry point of `marathon` and its legacy name `bin/start`. Without arguments, it reads its flags from the files that
// Mesosphere's package used.
import { basename } from "node:path";
import { marathonService } from "@mesolite/marathon-server/service";
import { runDaemon } from "./daemon/run-daemon.ts";
import { marathonSettings } from "./settings/marathon-settings.ts";
import { readSettings } from "./settings/read-settings.ts";
import { writeErr } from "./terminal/print.ts";

// The packaged launcher accepted --no-logger to disable syslog. This program never writes to syslog.
const args = process.argv.slice(2).filter((argument) => !/^--no[-_]logger$/.test(argument));
process.argv.splice(2, Infinity, ...args);
// Guides written for Upstart tell users to run `start mesos-master`. This program is also installed as `start`, so detect that
// mistake and print the right command.
if (
  basename(process.argv[1] ?? "") === "start" &&
  /^(mesos-(master|slave|agent)|marathon|zookeeper|docker)$/.test(args[0] ?? "")
) {
  writeErr(`On this system, "start" is the Marathon launcher. To start the service, run: systemctl start ${args[0]}\n`);
  process.exit(112);
}
await runDaemon(marathonService, args.length === 0 ? readSettings(marathonSettings) : undefined);
