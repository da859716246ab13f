import type { VariableChange } from "@mesolite/api";
import type { ClientError } from "@mesolite/client";
import { variablesOfFile } from "@mesolite/compose";
import type { Command } from "commander";
import { textOf } from "../apply/definition-files.ts";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { problemText } from "../cluster/error-text.ts";
import { bestEffort, ifAvailable, marathonAt, required } from "../cluster/request.ts";
import { currentOutline, resolveProject } from "../compose/resolve-service.ts";
import { CommandError, report } from "../report.ts";
import { addListingOptions, type ListingOptions, showListing, table } from "../terminal/listing.ts";
import { print, writeErr } from "../terminal/print.ts";
import { addEarlierValueCommands } from "./earlier-values.ts";
import { readValue } from "./read-value.ts";

type Options = Addresses & ListingOptions & { readonly projectName?: string; readonly raw?: boolean };

export function addEnvCommand(program: Command): void {
  const env = program
    .command("env")
    .usage(
      "[list] | set NAME[=VALUE]... | get NAME | unset NAME... | import [FILE] | history | restore NAME... | destroy NAME...",
    )
    .description("Manage the variables that the cluster stores for a Compose project, in place of its .env file");
  const add = (
    usage: string,
    description: string,
    run: (id: string, words: readonly string[], options: Options) => Promise<void>,
  ): Command => {
    const command = addAddresses(env.command(usage, { isDefault: usage === "list" }).description(description));
    return command
      .option(
        "-p, --project-name <name>",
        "use this project instead of that of the directory; 'shop-pr-*' stands for all that start so",
      )
      .action(() => report(async () => run(await resolveProject(command.opts()), command.args, command.opts())));
  };
  addListingOptions(add("list", "list the variables, without their values", list));
  add("set <variables...>", "set NAME from a prompt or standard input, or set NAME=VALUE", set);
  add("get <name>", "print a value", get);
  add("unset <names...>", "delete variables", (id, unset, options) => store(id, { unset }, options)).alias("remove");
  add("import [file]", "set all variables of an env file; the default is .env, and - reads standard input", importFile).option(
    "--raw",
    'keep quotes, "#" and "$" in values; the default if the project reads the file with "format: raw"',
  );
  addEarlierValueCommands(add);
}

function rejectionText({ code, body }: ClientError): string {
  return code === "routeNotFound" ? "Apache Marathon cannot store variables" : problemText(body);
}

function list(id: string, _words: unknown, options: Options): Promise<void> {
  return showListing(options, async () => {
    const { variables } = await required(marathonAt(options.marathon).projects.variables(id), rejectionText);
    const rows = variables.map(({ name, owner, changedAt, changedBy = "-" }) => [
      name,
      owner,
      changedAt.slice(0, 16).replace("T", " "),
      changedBy,
    ]);
    return {
      json: variables,
      text: (width) => table(["VARIABLE", "PROJECT", "SET (UTC)", "BY"], rows, width),
      empty: `${id} has no stored variables. Add some with "mesolite env set NAME" or "mesolite env import .env"`,
    };
  });
}

async function get(id: string, [name]: readonly string[], { marathon }: Options): Promise<void> {
  const { variables } = await required(marathonAt(marathon).projects.variables(id, { values: true }), rejectionText);
  const variable = variables.find((one) => one.name === name);
  if (variable?.value === undefined)
    throw new CommandError(variable ? `Only a deployer of ${id} can read its variables` : `${id} has no variable ${name}`);
  await print(Buffer.from(`${variable.value}\n`));
}

async function set(id: string, words: readonly string[], options: Options): Promise<void> {
  const [name = ""] = words;
  if (words.every((word) => word.includes("=")))
    return store(id, { set: Object.fromEntries(words.map((word) => word.split(/=(.*)/s, 2) as [string, string])) }, options);
  if (words.length > 1) throw new CommandError("Write NAME=VALUE, or give one NAME and enter its value. Nothing was stored");
  const value = (await readValue(name, undefined)).toString();
  if (value === "") throw new CommandError(`The input is empty, so nothing was stored. For an empty value, write ${name}=`);
  await store(id, { set: { [name]: value } }, options);
}

async function importFile(id: string, [file = ".env"]: readonly string[], options: Options): Promise<void> {
  const outline = currentOutline(undefined, await ifAvailable(marathonAt(options.marathon).projects.get(id)));
  const isRaw = options.raw ?? (outline.ok && outline.value?.isRawEnvFile(file) === true);
  const read = variablesOfFile(file, textOf(file), process.env, isRaw);
  if (!read.ok) throw new CommandError(`${read.error}\nNothing was stored`);
  const local = [...read.value.keys()].filter((name) => /^COMPOSE_(?!PROFILES$)/.test(name));
  if (local.length > 0) writeErr(`Not stored, because apply needs them to find the project: ${local.join(", ")}\n`);
  if (read.value.size === local.length) throw new CommandError(`${file} has no variables to store`);
  return store(id, { set: Object.fromEntries([...read.value].filter(([name]) => !local.includes(name))) }, options);
}

async function store(id: string, change: VariableChange, { marathon }: Options): Promise<void> {
  const { projects } = marathonAt(marathon);
  const [, deployed] = await Promise.all([
    required(projects.changeVariables(id, change), rejectionText),
    bestEffort(projects.list()),
  ]);
  const isNew = !id.endsWith("*") && deployed?.every((project) => project.id !== id);
  const done = change.set ? `Stored ${Object.keys(change.set).join(", ")} for` : `Deleted ${change.unset?.join(", ")} from`;
  await print(`${done} ${id}${isNew ? ", which is not deployed yet" : ". This takes effect with its next apply"}\n`);
  if (change.unset) writeErr(`To undo this within a week: mesolite env restore ${change.unset.join(" ")} -p '${id}'\n`);
}
