/** The flag page of each service. */
import { services } from "../../packages/cluster/src/services.ts";
import type { FlagSpec, FlagTable, FlagType } from "../../packages/runtime/src/index.ts";
import type { Service } from "../../packages/service/src/define-service.ts";
import { blocks, code, codeBlock, sentence, table } from "./markdown.ts";

const types: Readonly<Record<FlagType, { readonly name: string; readonly syntax?: string }>> = {
  string: { name: "string" },
  bool: { name: "boolean" },
  toggle: { name: "toggle", syntax: "is enabled with `--NAME` and disabled with `--disable_NAME`" },
  int: { name: "integer" },
  double: { name: "number" },
  duration: { name: "duration", syntax: "is a number followed by `ns`, `us`, `ms`, `secs`, `mins`, `hrs`, `days` or `weeks`" },
  bytes: { name: "size", syntax: "is a whole number followed by `B`, `KB`, `MB`, `GB` or `TB`, where 1 KB is 1,024 bytes" },
  path: { name: "path" },
  address: { name: "URL" },
  content: { name: "text or file", syntax: "is given inline, or as the absolute path of a file that contains the text" },
  list: { name: "list", syntax: "is separated by commas" },
};

const mesosSyntax = `Write a flag as \`--NAME=VALUE\`. A boolean flag is enabled with \`--NAME\` and disabled with \`--no-NAME\`. Every flag can also be
set with an environment variable: \`MESOS_WORK_DIR\` sets \`--work_dir\`. The command line overrides the environment. An unknown flag or an
invalid value makes the program exit with status 1.`;

const marathonSyntax = `Write a flag as \`--NAME VALUE\` or \`--NAME=VALUE\`. A boolean flag takes no value. Every flag can also be set with an
environment variable: \`MARATHON_HTTP_PORT\` sets \`--http_port\`. The command line overrides the environment. An unknown flag or an invalid
value makes Marathon exit with status 112.`;

export const flagPages = Object.fromEntries(services.map((service) => [`${service.name}-flags.md`, () => flagsPage(service)]));

function flagsPage({ name: service, title, up, reference, flagSyntax, flags }: Service): string {
  const typeNotes = Object.entries(types)
    .filter(([type, { syntax: note }]) => note !== undefined && flags.some((spec) => spec.type === type))
    .map(([, { name, syntax: note }]) => `- A value of type *${name}* ${note}.`);
  return blocks(
    `# ${up.optional ? title : service.charAt(0).toUpperCase() + service.slice(1)} flags`,
    reference.intro,
    codeBlock(reference.example),
    flagSyntax === "marathon"
      ? marathonSyntax
      : `${mesosSyntax}${up.optional ? "" : " The endpoint `/flags` returns the values in use."}`,
    [...typeNotes, "- Except for paths and URLs, a value of the form `file:///PATH` is read from that file."].join("\n"),
    flagSections(flags, "##"),
  );
}

/** Returns the tables of the effective, ignored and rejected flags. @param heading the heading level, such as `##` */
export function flagSections(flags: FlagTable, heading: string): string {
  const section = (title: string, intro: string, rows: FlagTable): string | false =>
    rows.length > 0 && blocks(`${heading} ${title}`, intro, flagTable(rows));
  const accepted = flags.filter((spec) => !spec.rejected);
  return blocks(
    section(
      "Effective flags",
      "",
      accepted.filter((spec) => spec.effect === "yes"),
    ),
    section(
      "Ignored flags",
      "These flags are accepted so that existing configurations keep working, but they have no effect. Setting one logs a warning.",
      accepted.filter((spec) => spec.effect !== "yes"),
    ),
    section(
      "Rejected flags",
      "The program refuses to start if one of these flags is used.",
      flags.filter((spec) => spec.rejected),
    ),
  );
}

export function flagTable(flags: FlagTable): string {
  const sorted = [...flags].sort((a, b) => (a.name < b.name ? -1 : 1));
  const defaultOf = (spec: FlagSpec): string => (spec.required ? "required" : spec.default ? code(spec.default) : "");
  return table(
    ["Flag", "Type", "Default", "Description"],
    sorted.map((spec) => [code(`--${spec.name}`), types[spec.type].name, defaultOf(spec), descriptionOf(spec)]),
  );
}

function descriptionOf({ help, meaning, instead, alias = [], extraEnv }: FlagSpec): string {
  return [
    sentence(help),
    meaning && sentence(`Must be ${meaning.expected}`),
    instead && sentence(`No effect: ${instead}`),
    extraEnv && `Also read from ${code(extraEnv)}.`,
    ...alias.map((name) => `Deprecated name: ${code(`--${name}`)}.`),
  ]
    .filter(Boolean)
    .join(" ");
}
