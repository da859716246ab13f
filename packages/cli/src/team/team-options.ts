/** The options of `team add` and `team set`. */
import { type Team, type TeamChange, type TeamPolicy, teamPolicySchema } from "@mesolite/api";
import { type Command, InvalidArgumentError, Option } from "commander";

/** Changes of a quota, in order. An entry without an amount removes the resource, and an empty one removes all. */
type QuotaEdits = readonly (readonly [resource?: string, amount?: number])[];

interface TeamOptions extends Pick<TeamChange, "weight" | "preemptible" | "runAs"> {
  readonly guarantee?: QuotaEdits;
  readonly limit?: QuotaEdits;
}

/** The option of a list is singular, because it is repeated. */
export const policyOptions = Object.entries(teamPolicySchema.fields).map(([member, { shape, annotations }]) => {
  const isList = shape.type === "array";
  const name = (isList ? member.replace(/(?<=ch)es$|s$/, "") : member).replaceAll("_", "-");
  const help = (annotations.description ?? "").replace(/^./, (letter) => letter.toLowerCase()).replace(/\.$/, "");
  return { member: member as keyof TeamPolicy, name, isList, help };
});

export function addTeamOptions(command: Command): Command {
  command
    .option("--guarantee <amounts>", "resources that are kept available for the team, as in cpus=8,mem=16GB", quotaEdits)
    .option("--limit <amounts>", "the most that the team may use, as in cpus=32,gpus=2", quotaEdits)
    .option("--weight <number>", "the team's share of contended resources, relative to others (default: 1)", weightOf)
    .option("--preemptible", "let the master stop the team's tasks to give other roles their share")
    .option("--no-preemptible", "never preempt the team's tasks (default)")
    .option("--run-as <users>", "the Unix users of the team's tasks, the default first (default: nobody)", commaList);
  for (const { member, name, isList, help } of policyOptions) {
    // Paths and Docker parameters can contain commas. Splitting one from an error message would allow more than it names.
    if (isList) command.option(`--${name} <value>`, help, /(hosts|ports)$/.test(member) ? commaList : repeated);
    else command.option(`--${name}`, `allow ${help}`).option(`--no-${name}`, `the opposite of --${name}`);
  }
  return command;
}

/** @param current has the resources and networks that the options do not name */
export function teamChangeOf(
  command: Command,
  current?: Pick<Team, "guarantee" | "limit"> & Partial<Pick<Team, "policy" | "enforcesDiskLimit">>,
): TeamChange {
  const { guarantee, limit, weight, preemptible, runAs } = command.opts<TeamOptions>();
  const policy = policyOptions.flatMap(({ member, name }) => {
    const given = command.getOptionValue(new Option(`--${name}`).attributeName()) as readonly string[] | boolean | undefined;
    const value = member === "networks" && typeof given === "object" ? withKeptNetworks(given, current?.policy?.networks) : given;
    const word = String(value);
    return value === undefined
      ? []
      : [[member, word === "default" ? null : word === "none" || word === "" ? [] : value] as const];
  });
  const newLimit = limit && edited(current?.limit, limit);
  const diskLimit = limit && edited({}, limit)["disk"];
  const isDiskLimitRepeated = diskLimit !== undefined && diskLimit === current?.limit["disk"];
  return {
    guarantee: guarantee && edited(current?.guarantee, guarantee),
    limit: newLimit,
    // A changed limit is enforced without this field.
    enforcesDiskLimit: (isDiskLimitRepeated && !current?.enforcesDiskLimit) || undefined,
    weight,
    preemptible,
    runAs,
    policy: policy.length > 0 ? Object.fromEntries(policy) : undefined,
  };
}

/** Sharing another group's network must not take the host and bridge networks away from the team. */
function withKeptNetworks(
  given: readonly string[],
  current: readonly string[] = ["host", "container/bridge"],
): readonly string[] {
  const isId = (entry: string): boolean => entry.startsWith("/");
  return given.every(isId) ? [...current.filter((entry) => !isId(entry)), ...given] : given;
}

function repeated(value: string, previous: readonly string[] = []): readonly string[] {
  return [...previous, value];
}

export function commaList(value: string, previous: readonly string[] = []): readonly string[] {
  return [...previous, ...value.split(",").map((item) => item.trim())];
}

function weightOf(text: string): number {
  const weight = Number(text);
  if (!(weight > 0 && Number.isFinite(weight))) throw new InvalidArgumentError("Expected a number greater than 0.");
  return weight;
}

/** Also accepts the syntax of `--resources`, as in `cpus:8;mem:1024`. */
function quotaEdits(text: string, previous: QuotaEdits = []): QuotaEdits {
  const edits = text.split(/[,;]/).map((item): QuotaEdits[number] => {
    if (item === "none") return [];
    const [, name, digits, unit] = /^([^=:\s]+)[=:](?:none|(\d{1,15}|\d{0,15}\.\d+)(?:([MGT])i?B?)?)$/i.exec(item.trim()) ?? [];
    if (name === undefined) throw new InvalidArgumentError("Expected amounts such as cpus=8,mem=16GB, or cpus=none, or none.");
    if (unit !== undefined && name !== "mem" && name !== "disk") throw new InvalidArgumentError("Only mem and disk have a unit.");
    return digits === undefined ? [name] : [name, Number(digits) * 1024 ** "MGT".indexOf(unit?.toUpperCase() ?? "M")];
  });
  return [...previous, ...edits];
}

function edited(current: Team["limit"] | undefined, edits: QuotaEdits): Team["limit"] {
  const amounts = new Map(Object.entries(current ?? {}));
  for (const [name, amount] of edits) {
    if (name === undefined) amounts.clear();
    else if (amount === undefined) amounts.delete(name);
    else amounts.set(name, amount);
  }
  return Object.fromEntries(amounts);
}
