import { join, resolve } from "node:path";
import { releasedFile } from "@mesolite/service";
import { type Command, InvalidArgumentError } from "commander";
import { addAddresses, targetOf } from "../cluster/addresses.ts";
import { attempt } from "../cluster/request.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { CommandError, report } from "../report.ts";
import { writeErr, writeOut } from "../terminal/print.ts";
import { listExamples } from "./list-examples.ts";
import { writeExample } from "./write-example.ts";

const more = `
DIR defaults to ./NAME. If one of the example's files already exists there, nothing is written. Follow the README.md in DIR, and run
its commands in that directory:

  mesolite example mpi && cd mpi
`;

export function addExampleCommand(program: Command): void {
  const command = program
    .command("example [name] [dir]")
    .description("Write an example, such as Spark, MPI or Cassandra, to a directory; without a name, list the examples")
    .option("--group <id>", "the group for the example's apps and files; default: your first group, or /", parseGroup);
  addAddresses(command)
    .addHelpText("after", more)
    .action((name: string | undefined, dir: string | undefined) => report(() => runExample(command, name, dir)));
}

function parseGroup(text: string): string {
  if (!/^\/$|^(\/[a-z0-9][a-z0-9.-]*)+$/.test(text)) throw new InvalidArgumentError("Expected a group ID, such as /data.");
  return text;
}

/** Returns the first group of the user that is logged in. Without a login, no server is contacted. */
async function ownGroup(command: Command): Promise<string> {
  const { selected, clusterApi } = targetOf(command);
  if (!selected && !clusterApi.includes("@")) return "/";
  const outcome = await attempt(clusterClientOf(command).whoami());
  if (outcome.kind === "failed") writeErr(`Warning: your group is unknown, so you may need --group. ${outcome.message}\n`);
  return (outcome.kind === "found" ? outcome.value.groups[0] : undefined) ?? "/";
}

async function runExample(command: Command, name: string | undefined, dir: string | undefined): Promise<void> {
  const root = resolve(releasedFile("../examples"), "..");
  const examples = listExamples(root);
  if (name === undefined) {
    const width = Math.max(...examples.map((example) => example.name.length));
    for (const example of examples) writeOut(`${example.name.padEnd(width)}  ${example.description}\n`);
    return writeOut(`\nRun "mesolite example NAME [DIR]" to write one to a directory.\n`);
  }
  const names = examples.map((example) => example.name);
  if (!names.includes(name)) throw new CommandError(`There is no example "${name}". The examples are ${names.join(", ")}.`);
  const directory = dir ?? name;
  const group = command.opts<{ group?: string }>().group ?? (await ownGroup(command));
  writeExample(root, name, directory, group);
  const forGroup = group === "/" ? "" : ` for the group ${group}`;
  writeOut(`Wrote the example "${name}"${forGroup} to ${directory}. Continue with ${join(directory, "README.md")}.\n`);
}
