/** The page of all commands: `mesolite` from its command definitions, and the legacy commands from their flag tables or `--help`. */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { aliases, commands, programWith } from "../../packages/cli/src/commands.ts";
import { executeFlags } from "../../packages/cli/src/execute/flags.ts";
import { ownLocalFlags } from "../../packages/cluster/src/local/local-flags.ts";
import { services } from "../../packages/cluster/src/services.ts";
import { flagSections, flagTable } from "./flags.ts";
import { blocks, code, codeBlock, sentence, table } from "./markdown.ts";

type Command = Awaited<ReturnType<typeof programWith>>;
type Option = Command["options"][number];

/** Every command that connects to a cluster has these options, so they are listed only once. */
const connectionOptions = ["--marathon", "--master", "--principal", "--secret", "--token"];

/** The legacy commands that have a section of their own below. All others are described by their `--help`. */
const describedPrograms = ["mesos-master", "mesos-agent", "mesos-execute", "mesos-local"];

export async function cliPage(): Promise<string> {
  const all = await Promise.all(Object.keys(commands).map(defineCommand));
  const connecting = all.find(connects)?.options.filter(({ long = "" }) => connectionOptions.includes(long)) ?? [];
  return blocks(
    "# Command-line reference",
    "`mesolite COMMAND --help` prints the options of a command, and `mesolite --version` prints the version. The [legacy commands](#legacy-commands) have the names and flags of Apache Mesos and Marathon.",
    table(
      ["Command", "Description"],
      all.map((command) => [`[${code(command.name())}](#mesolite-${command.name()})`, sentence(command.description())]),
    ),
    `\`mesolite NAME\` also runs a daemon: ${services.map(({ name }) => `[${code(name)}](${name}-flags.md)`).join(", ")}.`,
    "## Connection options",
    "Commands that connect to a cluster share these options.",
    optionTable(connecting),
    "## Commands",
    ...all.map((command) => commandSection(command, "mesolite")),
    legacyCommands(),
  );
}

async function defineCommand(name: string): Promise<Command> {
  const program = await programWith(name);
  const command = program.commands.find((one) => one.name() === name);
  if (command === undefined) throw new Error(`The entry for "${name}" in commands.ts does not define that command`);
  return command;
}

function connects(command: Command): boolean {
  return connectionOptions.every((name) => command.options.some(({ long }) => long === name));
}

function commandSection(command: Command, parent: string): string {
  const name = `${parent} ${command.name()}`;
  const otherNames = Object.keys(aliases).filter((alias) => `mesolite ${aliases[alias]}` === name);
  const args = command.registeredArguments.filter(({ description }) => description !== "");
  const options = command.options.filter(
    ({ hidden, long = "" }) => !hidden && !(connects(command) && connectionOptions.includes(long)),
  );
  const notes = extraHelp(command);
  return blocks(
    `### ${name}`,
    sentence(command.description()),
    codeBlock(`${name} ${command.usage()}`),
    otherNames.length > 0 && `Aliases: ${otherNames.map(code).join(", ")}.`,
    table(
      ["Argument", "Description"],
      args.map((argument) => [code(argument.name()), sentence(argument.description)]),
    ),
    optionTable(options),
    connects(command) && "This command accepts the [connection options](#connection-options).",
    notes.trim() !== "" && codeBlock(notes),
    ...command.commands.map((child) => commandSection(child, name)),
  );
}

/** Returns the text that `addHelpText` adds, which Commander exposes only by printing it. */
function extraHelp(command: Command): string {
  let printed = "";
  command.configureOutput({
    writeOut: (text) => void (printed += text),
    getOutHelpWidth: () => 80,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return printed.replace(command.helpInformation(), "");
}

function optionTable(options: readonly Option[]): string {
  return table(
    ["Option", "Default", "Description"],
    options.map((option) => {
      const shown = option.defaultValueDescription?.replace(/^"(.*)"$/, "$1") ?? String(option.defaultValue ?? "");
      const description = [
        sentence(option.description),
        option.argChoices && `One of ${option.argChoices.map(code).join(", ")}.`,
        option.envVar && `Environment variable: ${code(option.envVar)}.`,
      ];
      return [code(option.flags), option.mandatory ? "required" : shown && code(shown), description.filter(Boolean).join(" ")];
    }),
  );
}

function legacyCommands(): string {
  const sourceOf = (name: string): string => join(process.cwd(), `packages/cli/src/${name}.ts`);
  const tools = readdirSync(join(process.cwd(), "bin"))
    .filter((name) => name.startsWith("mesos-") && existsSync(sourceOf(name)) && !describedPrograms.includes(name))
    .sort();
  const helpOf = (name: string): string =>
    execFileSync(process.execPath, ["--conditions=source", sourceOf(name), "--help"], { encoding: "utf8", env: {} });
  return blocks(
    "## Legacy commands",
    table(
      ["Command", "Description"],
      [
        ["`mesos-master`, `mesos-master.sh`", "Runs a master. See [Master flags](master-flags.md)."],
        ["`mesos-agent`, `mesos-slave`, `mesos-agent.sh`, `mesos-slave.sh`", "Runs an agent. See [Agent flags](agent-flags.md)."],
        ["`marathon`, `start`", "Runs Marathon. See [Marathon flags](marathon-flags.md)."],
        ["`mesos-daemon.sh`", "Starts a master or an agent in the background. See [Mesos tools](../classic/mesos-tools.md)."],
        [
          "`mesos-start-cluster.sh`, `mesos-stop-cluster.sh`",
          "Starts or stops the daemons of a cluster over SSH. See [Mesos tools](../classic/mesos-tools.md).",
        ],
      ],
    ),
    "### mesos-execute",
    "Registers as a framework, runs one task and prints its status updates. The flag syntax is that of the [master](master-flags.md).",
    codeBlock('mesos-execute --master=127.0.0.1:5050 --name=hello --command="echo hello"'),
    flagSections(executeFlags, "####"),
    "### mesos-local",
    "Runs a master and agents in one process. It is also installed as `mesos-local.sh`. Besides these flags, it accepts most flags of the [master](master-flags.md) and the [agent](agent-flags.md).",
    flagTable(ownLocalFlags).replace(join(tmpdir(), "mesos"), "/tmp/mesos"),
    ...tools.map((name) => blocks(`### ${name}`, codeBlock(helpOf(name)))),
  );
}
