import { type Command, Option } from "commander";
import { find, findApp } from "../change/find-app.ts";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { problemText } from "../cluster/error-text.ts";
import { fromMarathon, ifAvailable, marathonAt, required } from "../cluster/request.ts";
import { CommandError, report } from "../report.ts";
import { print } from "../terminal/print.ts";
import { appDefinitionOf, groupDefinitionOf, jobDefinitionOf, podDefinitionOf } from "./definition-of.ts";

interface Options extends Addresses {
  readonly yaml?: true;
  readonly version?: string;
}

export function addGetCommand(program: Command): void {
  addAddresses(program.command("get"))
    .argument("<id>", "the ID of an app, pod, group or job; / is the group that contains all apps and pods")
    .description("Print the definition of an app, pod, group or job in the form that apply accepts")
    .option("--json", "print JSON, which is the default")
    .addOption(new Option("--yaml", "print YAML").conflicts("json"))
    .option("--version <version>", 'print this version of an app or pod; "mesolite versions APP" lists them')
    .action((name: string, options: Options) =>
      report(async () => {
        const { marathon, version, yaml } = options;
        const definition = await (version === undefined
          ? currentDefinition(name, marathon)
          : storedVersion(name, version, marathon));
        await print(yaml ? (await import("./yaml-text.ts")).yamlText(definition) : `${JSON.stringify(definition, null, 2)}\n`);
      }),
    );
}

async function currentDefinition(name: string, marathon: string): Promise<object> {
  const client = marathonAt(marathon);
  if (name === "/") return groupDefinitionOf(await fromMarathon(marathon, client.groups.get("/")));
  // A job comes first, because a leading slash can still select an app with the same name.
  const job = /^[^/]+$/.test(name) ? await ifAvailable(client.jobs.get(name)) : undefined;
  if (job) return jobDefinitionOf(job);
  const found = await find(name, marathon);
  if (!found)
    throw new CommandError(`No app, pod, group or job is named ${name}. Run "mesolite apps" or "mesolite job" to list them`);
  if (found.kind === "groups") return groupDefinitionOf(found.definition);
  return found.kind === "apps" ? appDefinitionOf(found.definition) : podDefinitionOf(found.definition);
}

async function storedVersion(name: string, version: string, marathon: string): Promise<object> {
  const { kind, id } = await findApp(name, marathon);
  const { apps, pods } = marathonAt(marathon);
  return required(
    kind === "apps" ? apps.version(id, version).then(appDefinitionOf) : pods.version(id, version).then(podDefinitionOf),
    ({ body }) => `${problemText(body).replace(/\.$/, "")}. Run "mesolite versions ${id}" to list the versions`,
  );
}
