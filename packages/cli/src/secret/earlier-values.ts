/** The subcommands `history`, `restore` and `destroy`, which `secret` and `env` share. */
import type { EarlierValue } from "@mesolite/api";
import type { Command } from "commander";
import type { Addresses } from "../cluster/addresses.ts";
import { marathonAt, required } from "../cluster/request.ts";
import { problemText } from "../cluster/error-text.ts";
import { addListingOptions, type ListingOptions, showListing, table } from "../terminal/listing.ts";
import { print } from "../terminal/print.ts";

type Options = Addresses & ListingOptions & { readonly to?: string; readonly only?: string };

/** `project` is undefined for secrets. */
type Run = (project: string | undefined, names: readonly string[], options: Options) => Promise<void>;

export function addEarlierValueCommands(add: (usage: string, description: string, run: Run) => Command): void {
  addListingOptions(add("history [names...]", "list when and by whom values were replaced or deleted in the last week", history));
  add("restore <names...>", "return to the previous value, also after a deletion", restore).option(
    "--to <version>",
    "return to this version from the history",
  );
  add("destroy <names...>", "destroy the earlier values now, for example after a leak; the current value stays", destroy).option(
    "--only <version>",
    "destroy only this version from the history",
  );
}

const reasons: Readonly<Record<EarlierValue["reason"], string>> = {
  replaced: "replaced",
  deleted: "deleted",
  discarded: "its release did not succeed",
  backup: "from a restored backup",
};

const history: Run = (project, names, options) =>
  showListing(options, async () => {
    const all = await request(marathonAt(options.marathon).earlierValues.list({ project }));
    const values = all.filter(({ name }) => names.length === 0 || names.includes(name));
    const rows = values.map(({ name, version, changedBy = "-", endedAt, endedBy = "-", reason, isDestroyed }) => [
      name,
      version,
      changedBy,
      endedAt.slice(0, 16).replace("T", " "),
      endedBy,
      isDestroyed ? "destroyed" : reasons[reason],
    ]);
    return {
      json: values,
      text: (width) => table([project ? "VARIABLE" : "SECRET", "VERSION", "SET BY", "ENDED (UTC)", "BY", "STATUS"], rows, width),
      empty: "No such value was replaced or deleted in the last week",
    };
  });

const restore: Run = async (project, names, { marathon, to: version }) => {
  const { body } = await request(marathonAt(marathon).earlierValues.restore({ project, names, version }));
  for (const value of body.values) await print(`${value.name} has the value of ${value.version} again\n`);
  if (version === undefined)
    await print('A second restore would undo this one. For an older value, pass its version from "history" to --to\n');
  await print(
    project
      ? `This takes effect with the next apply of ${project}\n`
      : 'Running tasks keep their value until you restart them or apply their project. "mesolite secret" lists them\n',
  );
};

const destroy: Run = async (project, names, { marathon, only: version }) => {
  const { body } = await request(marathonAt(marathon).earlierValues.destroy({ project, names, version }));
  for (const value of body.values) await print(`Destroyed the version ${value.version} of ${value.name}\n`);
};

function request<T>(response: Promise<T>): Promise<T> {
  return required(response, ({ body }) => problemText(body));
}
