// mesos-ps: lists the running tasks of all frameworks and their resource usage, with the columns of Apache Mesos. `mesolite ps`
// shows more.
import { exitOnBrokenPipe, print, writeErr } from "./terminal/print.ts";
import { taskUsages } from "./tools/task-usages.ts";
import { runTool } from "./tools/tool-options.ts";
import { usageTable } from "./tools/usage-table.ts";
import { CommandError } from "./report.ts";

interface Options extends Readonly<Record<string, unknown>> {
  readonly master: string;
  readonly timeout: string;
  readonly verbose?: unknown;
}

exitOnBrokenPipe();
await runTool<Options>(
  {
    name: "mesos-ps",
    about: "Lists the running tasks of all frameworks with their resource usage.",
    required: { master: "host:port, a list of these, zk://… or file://…; default: the current context" },
    add: (command) =>
      command
        .option("--timeout <seconds>", "how long to wait for the master, and for each agent", "5.0")
        .option("--verbose [yes]", "list the agents that do not respond"),
  },
  async ({ master, timeout, verbose }) => {
    const timeoutMs = Number(timeout) * 1_000;
    if (!(timeoutMs > 0)) throw new CommandError(`--timeout: expected a number of seconds, got "${timeout}"`);
    const log = (line: string): void => void (verbose !== undefined && writeErr(`${line}\n`));
    await print(usageTable(await taskUsages(master, { program: "mesos-ps", timeoutMs, log })));
  },
);
