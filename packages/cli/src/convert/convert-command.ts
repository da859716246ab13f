import type { Command } from "commander";
import { stringify } from "yaml";
import { readDefinitions } from "../apply/read-definitions.ts";
import { addProjectOptions, type ProjectOptions } from "../compose/project-options.ts";
import { CommandError, report } from "../report.ts";
import { print, writeErr } from "../terminal/print.ts";

interface ConvertOptions extends ProjectOptions {
  readonly file?: readonly string[];
  readonly json?: true;
  readonly clusterNetwork?: true;
}

export function addConvertCommand(program: Command): void {
  const command = program
    .command("convert")
    .argument(
      "[file...]",
      "a Compose file, followed by its override files; - reads standard input. The default is the project of the current directory",
    )
    .description("Print the definitions that apply creates from a Compose file")
    .option("-f, --file <file...>", "same as the positional argument")
    .option("--json", "print JSON instead of YAML")
    .option("--cluster-network", "use the cluster network, as apply does on a cluster that has one");
  addProjectOptions(command)
    .addHelpText(
      "after",
      `
This command does not contact a cluster, so the output lacks the volumes that the images declare.
Without --cluster-network, the output uses host ports and ignores "networks".
Each unsupported key is reported with its line on standard error.

Examples
  mesolite convert
  mesolite convert --cluster-network compose.yaml compose.prod.yaml > shop.yaml`,
    )
    .action((files: readonly string[], options: ConvertOptions) =>
      report(() => convert([...files, ...(options.file ?? [])], options)),
    );
}

async function convert(files: readonly string[], options: ConvertOptions): Promise<void> {
  const { json, clusterNetwork } = options;
  const projects = (await readDefinitions(files, options, clusterNetwork ? "cluster" : "bridge")).map(({ file, project }) => {
    if (!project) throw new CommandError(`${file} is not a Compose file: it has no top-level key "services"`);
    return project;
  });
  for (const { name } of projects.flatMap(({ secrets }) => secrets))
    writeErr(`The output does not contain the value of the secret ${name}. Store it with "mesolite secret set ${name}"\n`);
  for (const name of new Set(
    projects.flatMap(({ images }) => [...images.values()].flatMap((one) => (one.build ? one.name : []))),
  ))
    writeErr(`The output needs the image ${name}. Build it with Docker Compose, and run "mesolite image push ${name}"\n`);
  const groups = projects.map(({ group }) => group);
  if (json) await print(`${JSON.stringify(groups.length === 1 ? groups[0] : groups, undefined, 2)}\n`);
  else await print(groups.map((group) => stringify(group, { lineWidth: 0 })).join("---\n"));
}
