import { setTimeout as sleep } from "node:timers/promises";
import { isPrivateRange, parseRange } from "@mesolite/base";
import { services } from "@mesolite/cluster/services";
import { defaultUpOptions, maxUpAgents, portOptionOf, startAllInOne, type UpOptions, type UpPorts } from "@mesolite/cluster/up";
import { InvalidArgumentError, Option, type Command } from "commander";
import { ignoreHangup } from "../daemon/ignore-hangup.ts";
import { showProcessName } from "../daemon/program-name.ts";
import { report } from "../report.ts";
import { contextNote, shutdownMessage, startupMessage } from "./messages.ts";
import { writeErr, writeOut } from "../terminal/print.ts";

type Typed = Pick<UpOptions, "dir" | keyof UpPorts | "agents" | "networkIsolation" | "networkRange"> & {
  readonly resources?: string;
  readonly attributes?: string;
  readonly cgroups_root?: string;
};

const optionalServices = services.filter(({ up }) => up.optional);

const moreHelp = `
You can add any flag of a daemon as --name=value; see "mesolite DAEMON --help". The daemons are ${services.map(({ name }) => name).join(", ")}.
A flag is passed to every daemon that supports it. To pass it to one daemon only, use --DAEMON.NAME. That form is required for a
flag of ${optionalServices.map(({ name }) => name).join(" or ")} whose name has another meaning for the master, an agent or Marathon.
"up" sets the directories and ports itself. If a default port of ${optionalServices.map(({ name }) => name).join(" or ")} is in use, "up" takes the next free one.

  mesolite up --resources="cpus:4;mem:4096" --attributes=rack:a
  mesolite up -- --offer_timeout=5secs --max_instances_per_offer=20
  mesolite up -- --marathon.logging_level=debug --proxy.https_port=9443
`;

/** Adds `up` and `down`. */
export function addUpCommands(program: Command): void {
  const up = program
    .command("up")
    .usage("[options] [--] [daemon flags]")
    .description(
      "Run a whole cluster on this machine: a master, agents, Marathon, DNS and a load balancer in one process, on 127.0.0.1",
    )
    .addHelpText("after", moreHelp)
    // Accept the daemons' flags. The `--` before them is optional, because npm removes the first `--` from the arguments.
    .allowUnknownOption()
    .allowExcessArguments();
  for (const option of [...options, ...agentOptions]) up.addOption(option);
  up.action((typed: Typed) => {
    const names = services.map(({ name }) => name);
    const disabled = names.filter((name) => up.getOptionValue(name) === false);
    const explicitPorts = names.filter((name) => up.getOptionValueSource(`${name}Port`) !== "default");
    return report(() => runUp({ ...defaultUpOptions, ...typed, disabled, explicitPorts, flags: flagsOf(typed, up.args) }));
  });
  const down = program.command("down").description("Stop the tasks that are still running after `up` has exited");
  down.addOption(options[0] as Option);
  down.action((typed: Pick<Typed, "dir">) => report(() => runDown({ ...defaultUpOptions, ...typed })));
}

const options: readonly Option[] = [
  new Option("--dir <path>", "directory for the cluster's state and logs").default(defaultUpOptions.dir).env("MESOLITE_DIR"),
  ...services.map(({ name, up }) =>
    portOption(`${portOptionOf(name)} <port>`, up.portHelp, up.defaultPort, `MESOLITE_${name.toUpperCase()}_PORT`),
  ),
  ...optionalServices.map(({ name }) =>
    new Option(`--no-${name}`, `do not run "mesolite ${name}"`).env(`MESOLITE_NO_${name.toUpperCase()}`),
  ),
  new Option("--agents <count>", "number of agents on this machine, at 127.0.0.1, 127.0.0.2 and so on")
    .default(defaultUpOptions.agents)
    .env("MESOLITE_AGENTS")
    .argParser(wholeNumber(1, maxUpAgents)),
  new Option(
    "--network-isolation <state>",
    "whether containers are reachable only from their networks; remembered, and on in a new cluster",
  ).choices(["on", "off"]),
  new Option("--network-range <cidr>", "addresses of containers; remembered, and by default a free /22").argParser(subnet),
];

/** Agent flags that are common enough to be listed in the help. */
const agentOptions: readonly Option[] = [
  new Option("--resources <list>", "resources of each agent, such as cpus:4;mem:4096; default: an equal share of the machine"),
  new Option("--attributes <list>", "attributes of the agents, such as rack:a;ssd:yes"),
  new Option("--cgroups_root <name>", "parent cgroup for the resource limits of tasks"),
];

function flagsOf(typed: Typed, rest: readonly string[]): readonly string[] {
  const own = (["resources", "attributes", "cgroups_root"] as const).flatMap((name) =>
    typed[name] === undefined ? [] : [`--agent.${name}=${typed[name]}`],
  );
  return [...own, ...rest.filter((word) => word !== "--")];
}

function portOption(flags: string, help: string, defaultPort: number, env: string): Option {
  return new Option(flags, help).default(defaultPort).env(env).argParser(wholeNumber(1, 65_535));
}

function wholeNumber(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\s*\d+\s*$/.test(text) || value < min || value > max)
      throw new InvalidArgumentError(`Expected a whole number from ${min} to ${max}.`);
    return value;
  };
}

function subnet(text: string): string {
  const range = parseRange(text);
  if (!range || range.size < 256 || range.size > 1024 || !isPrivateRange(range))
    throw new InvalidArgumentError("Expected a private IPv4 range from /22 to /24, such as 10.50.0.0/22.");
  return text;
}

const startGraceMs = 1_000;

async function runUp(options: UpOptions): Promise<void> {
  ignoreHangup((line) => writeErr(`  ${line}\n`));
  showProcessName("mesolite");
  process.on("SIGUSR1", () => {}); // Without a handler, SIGUSR1 makes Node open its debugger to every user of the machine.
  const signal = new Promise<"SIGINT" | "SIGTERM">((resolve) => {
    for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, resolve);
  });
  const startedMs = performance.now();
  const starting = startAllInOne(options, (line) => writeErr(`  ${line}\n`));
  // After a signal, wait briefly so that a startup that is nearly complete can finish and shut down cleanly. A startup that hangs
  // is abandoned, and the next `mesolite up` recovers its state.
  const cluster = await Promise.race([starting, signal.then((name) => sleep(startGraceMs, name))]);
  if (typeof cluster === "string") return process.exit(cluster === "SIGINT" ? 130 : 143);
  writeOut(startupMessage(cluster, options, performance.now() - startedMs) + contextNote());
  await signal;
  writeOut(shutdownMessage(await cluster.stop(), options.dir));
  process.exit(0);
}

async function runDown(options: UpOptions): Promise<void> {
  if ((await import("../service-id.ts")).isInProject())
    writeErr(
      '"down" is about the local cluster of "mesolite up". For the project in this directory, use "mesolite stop" or "mesolite remove -r PROJECT"\n',
    );
  const { endTasks } = await import("@mesolite/cluster/stop-tasks");
  const ended = await endTasks(options);
  writeOut(ended === 1 ? "Stopped 1 task.\n" : `Stopped ${ended} tasks.\n`);
  process.exit(0);
}
