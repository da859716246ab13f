import { join, resolve } from "node:path";
import { releasedFile } from "@mesolite/service";
import type { Command } from "commander";
import { CommandError, report } from "../report.ts";
import { writeOut } from "../terminal/print.ts";
import { listExamples } from "./list-examples.ts";
import { writeExample } from "./write-example.ts";

const more = `
DIR defaults to ./NAME. If one of the example's files already exists there, nothing is written. Follow the README.md in DIR, and run
its commands in that directory:

  mesolite example mpi && cd mpi
`;

export function addExampleCommand(program: Command): void {
  program
    .command("example [name] [dir]")
    .description("Write an example, such as Spark, MPI or Cassandra, to a directory; without a name, list the examples")
    .addHelpText("after", more)
    .action((name: string | undefined, dir: string | undefined) => report(async () => runExample(name, dir)));
}

function runExample(name: string | undefined, dir: string | undefined): void {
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
  writeExample(root, name, directory);
  writeOut(`Wrote the example "${name}" to ${directory}. Continue with ${join(directory, "README.md")}.\n`);
}
