// mesos-resolve: prints `IP:port` of the leading master, with the arguments and exit statuses of Apache Mesos.
import { flag, parseStoutFlags } from "@mesolite/runtime";
import { mesosVersion } from "@mesolite/runtime/mesos-version";
import { CommandError, report } from "./report.ts";
import { leadingMaster } from "./tools/leading-master.ts";
import { surviveOutputErrors, writeErr, writeOut } from "./terminal/print.ts";

const program = "mesos-resolve";

const specs = [
  flag("help", "bool", "false", "Print this help and exit"),
  flag("version", "bool", "false", "Print the version and exit"),
  flag("timeout", "duration", "5secs", "How long to wait for a leading master"),
  flag("verbose", "bool", "false", "Log ZooKeeper connection events"),
];

const usage = `Usage: ${program} [options] MASTER

Prints IP:port of the leading master. MASTER is host:port, zk://host1:2181,host2:2181/mesos, or file://PATH of a file that contains one of these.`;

surviveOutputErrors();
await report(async () => {
  const argv = process.argv.slice(2);
  const parsed = parseStoutFlags({ program, specs, argv, env: {}, readFile: () => "", version: `mesos ${mesosVersion}` });
  if (parsed.kind === "refused") throw new CommandError(parsed.message, parsed.exitCode);
  if (parsed.kind === "print") return writeOut(parsed.text.replace(/^Usage: .*/, usage));
  const { flags } = parsed;
  const [master, ...more] = argv.filter((word) => !word.startsWith("--"));
  if (master === undefined || more.length > 0)
    throw new CommandError(
      `${program} expects exactly one master, got ${more.length + (master === undefined ? 0 : 1)}\n\n${usage}`,
    );
  const log = flags.verbose ? (line: string) => writeErr(`${line}\n`) : undefined;
  const found = await leadingMaster(master, { program, timeoutMs: flags.timeout, ...(log && { log }) });
  writeOut(`${found}\n`, () => process.exit(0)); // An open ZooKeeper session would keep the process alive.
});
