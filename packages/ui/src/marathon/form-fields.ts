import { originsOf } from "../shared/merge-edit.ts";
import { autoscaleMessages } from "./autoscale/messages.ts";

/** The JSON of an app while the user edits it. Any field may be invalid or missing. */
export type Draft = Readonly<Record<string, unknown>>;

/** A form field that reads and writes one location in the JSON. */
export interface FormField {
  readonly key: string;
  /** The kind of input. For a "flag" field, `read` returns "" if the flag is not set. */
  readonly kind: "text" | "number" | "lines" | "flag";
  /** The location in the JSON. Schema errors at or below this path belong to the field. */
  readonly path: string;
  /** An example value, for fields where the default hint for the key would be misleading. */
  readonly hint?: string;
  readonly read: (app: Draft) => string;
  /** Returns the JSON with this field changed and everything else preserved. */
  readonly write: (app: Draft, typed: string) => Draft;
}

export function at(app: unknown, path: string): unknown {
  return path
    .split("/")
    .slice(1)
    .reduce<unknown>((value, name) => (typeof value === "object" && value !== null ? (value as Draft)[name] : undefined), app);
}

/** Returns the items of a list as objects, tolerating any value that the user may have entered. */
export function listAt(app: unknown, path: string): readonly Draft[] {
  const found = at(app, path);
  if (typeof found !== "object" || found === null) return [];
  return Object.values(found).map((item: unknown) => (typeof item === "object" && item !== null ? (item as Draft) : {}));
}

/** A value of undefined removes the field, along with any parent objects that become empty. */
function put(app: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  if (name === undefined) return value;
  if (Array.isArray(app)) return app.map((item, i) => (String(i) === name ? (put(item, rest, value) ?? {}) : (item as unknown)));
  const object = typeof app === "object" && app !== null ? (app as Draft) : {};
  const next = put(object[name], rest, value);
  const others = Object.entries(object).filter(([key]) => key !== name);
  if (next === undefined) return others.length === 0 ? undefined : Object.fromEntries(others);
  return { ...object, [name]: next };
}

export function set(app: Draft, path: string, value: unknown): Draft {
  return (put(app, path.split("/").slice(1), value) ?? {}) as Draft;
}

export function text(key: string, path: string): FormField {
  return {
    key,
    kind: "text",
    path,
    read: (app) => String(at(app, path) ?? ""),
    write: (app, typed) => set(app, path, typed === "" ? undefined : typed),
  };
}

export function number(key: string, path = `/${key}`): FormField {
  return {
    key,
    kind: "number",
    path,
    read: (app) => String(at(app, path) ?? ""),
    write: (app, typed) => set(app, path, typed.trim() === "" ? undefined : numberOf(typed)),
  };
}

/** Non-numeric input is stored verbatim, so that schema validation reports it. */
export function numberOf(typed: string): number | string {
  return Number.isFinite(Number(typed)) ? Number(typed) : typed;
}

/**
 * Converts the texts of a list's items back to items. An item whose text is unchanged stays exactly as it is.
 * @param parse receives the item that the text replaces, so that it can keep what the text does not show
 */
export function editedItems<Item>(
  before: readonly Item[],
  typed: readonly string[],
  show: (item: Item) => string,
  parse: (text: string, former: Item | undefined) => Item,
): Item[] {
  const shown = before.map(show);
  return originsOf(shown, typed).map((origin, i) => {
    const [text = "", former] = [typed[i], before[origin]];
    return former !== undefined && text === shown[origin] ? former : parse(text, former);
  });
}

export function setList(app: Draft, path: string, items: readonly unknown[]): Draft {
  return set(app, path, items.length === 0 ? undefined : items);
}

export function linesOf(typed: string): string[] {
  return typed.split("\n").filter((line) => line.trim() !== "");
}

export function wordsOf(typed: string): string[] {
  return typed.match(/[^\s,]+/g) ?? [];
}

/** Shows text that would not survive on one line as a JSON string. @param special what else needs the quotes */
export function quoted(value: string, special?: RegExp): string {
  return /[\r\n]/.test(value) || unquoted(value) !== value || special?.test(value) ? JSON.stringify(value) : value;
}

export function unquoted(shown: string): string {
  try {
    return shown.startsWith('"') ? (JSON.parse(shown) as string) : shown;
  } catch {
    return shown; // The quote is part of the text.
  }
}

type Entry = readonly [name: string, value: unknown];

function entriesAt(app: Draft, path: string): Entry[] {
  return Object.entries((at(app, path) as Draft | undefined) ?? {});
}

function setEntries(app: Draft, path: string, entries: readonly Entry[]): Draft {
  return set(app, path, entries.length === 0 ? undefined : Object.fromEntries(entries));
}

function lineOf(name: string, shown: string): string {
  return `${quoted(name, /=|^["\s]|\s$/)}=${shown}`;
}

function splitLine(line: string): readonly [name: string, shown: string] {
  const [, name = "", shown = ""] = /^\s*("(?:[^"\\]|\\.)*"(?==)|[^=]*)=?(.*)$/s.exec(line) ?? [];
  return [unquoted(name.trim()), shown];
}

function shownValue(value: unknown, special?: RegExp): string {
  return typeof value === "string" ? quoted(value, special) : JSON.stringify(value);
}

/** Converts lines of `NAME=value` to entries. A value that is not a string is preserved, also under a new name. */
function editedEntries(
  before: readonly Entry[],
  typed: string,
  show: (value: unknown) => string,
  parse: (shown: string, name: string) => unknown,
): Entry[] {
  return editedItems<Entry>(
    before,
    linesOf(typed),
    ([name, value]) => lineOf(name, show(value)),
    (line, former) => {
      const [name, shown] = splitLine(line);
      return [name, former && show(former[1]) === shown ? former[1] : parse(shown, name)];
    },
  );
}

/** A field with one `NAME=value` per line. */
export function map(key: string, path = `/${key}`): FormField {
  return {
    key,
    kind: "lines",
    path,
    read: (app) =>
      entriesAt(app, path)
        .map(([name, value]) => lineOf(name, shownValue(value)))
        .join("\n"),
    write: (app, typed) => setEntries(app, path, editedEntries(entriesAt(app, path), typed, shownValue, unquoted)),
  };
}

const secretPrefix = "secret:";

/**
 * The field for environment variables. A value such as `secret:shop/db` refers to a secret, which has a separate entry in the
 * JSON.
 * @param secrets the JSON path of those entries
 */
export function environment(path = "/env", secrets = "/secrets"): FormField {
  const show = (app: Draft, value: unknown): string => {
    const source = at(new Map(entriesAt(app, secrets)).get(at(value, "/secret") as string), "/source");
    return typeof source === "string" ? secretPrefix + source : shownValue(value, new RegExp(`^${secretPrefix}`));
  };
  return {
    key: "env",
    kind: "lines",
    path,
    read: (app) =>
      entriesAt(app, path)
        .map(([name, value]) => lineOf(name, show(app, value)))
        .join("\n"),
    write: (app, typed) => {
      const [before, sources] = [entriesAt(app, path), new Map(entriesAt(app, secrets))];
      const parse = (shown: string, name: string): unknown => {
        if (!shown.startsWith(secretPrefix)) return unquoted(shown);
        const source = shown.slice(secretPrefix.length).trim();
        const key = freeKey(sources, name, source);
        if (!sources.has(key)) sources.set(key, { source });
        return { secret: key };
      };
      const changed = setEntries(
        app,
        path,
        editedEntries(before, typed, (value) => show(app, value), parse),
      );
      const json = JSON.stringify(changed);
      for (const [, value] of before) {
        const key = at(value, "/secret");
        if (typeof key === "string" && !json.includes(`"secret":${JSON.stringify(key)}`)) sources.delete(key);
      }
      return sources.size + entriesAt(app, secrets).length === 0 ? changed : setEntries(changed, secrets, [...sources]);
    },
  };
}

/**
 * Picks the key of a secret entry: `DB`, or `DB-2` if another secret already uses `DB`. Conflicts are possible because all
 * containers of a pod share one set of entries.
 */
function freeKey(sources: ReadonlyMap<string, unknown>, name: string, source: string): string {
  for (let n = 1; ; n++) {
    const key = n === 1 ? name : `${name}-${n}`;
    if (!sources.has(key) || at(sources.get(key), "/source") === source) return key;
  }
}

const image: FormField = {
  ...text("image", "/container/docker/image"),
  write: (app, typed) => {
    if (typed !== "") {
      const named = set(app, "/container/docker/image", typed);
      return at(named, "/container/type") === undefined ? set(named, "/container/type", "DOCKER") : named;
    }
    // The container stays for its volumes and ports.
    const rest = set(set(app, "/container/docker", undefined), "/container/type", undefined);
    return rest["container"] === undefined ? rest : set(rest, "/container/type", "MESOS");
  },
};

const portsPath = "/container/portMappings";
const showPort = (port: Draft): string => String(port["containerPort"] ?? 0);

/**
 * The field for the ports that the program listens on inside the container. Mesos assigns the host ports. Port mappings require a
 * bridge network, so one is added if no network is set.
 */
const containerPorts: FormField = {
  key: "containerPorts",
  kind: "text",
  path: portsPath,
  read: (app) => listAt(app, portsPath).map(showPort).join(", "),
  write: (app, typed) => {
    const mode = at(app, "/networks/0/mode");
    const ports = editedItems(listAt(app, portsPath), wordsOf(typed), showPort, (port, former) => ({
      ...(former ?? (mode === "container" ? {} : { hostPort: 0 })),
      containerPort: numberOf(port),
    }));
    const needsBridge = mode === undefined && ports.length > 0;
    return setList(needsBridge ? set(app, "/networks", [{ mode: "container/bridge" }]) : app, portsPath, ports);
  },
};

const joinedNetworks = (app: Draft): readonly Draft[] => listAt(app, "/networks").filter(({ mode }) => mode === "container");
const showNetwork = ({ name = "default" }: Draft): string => String(name);

/** The field for the names of container networks, on which an app cannot have `portDefinitions`. */
const networks: FormField = {
  key: "networks",
  kind: "text",
  path: "/networks",
  read: (app) => joinedNetworks(app).map(showNetwork).join(", "),
  write: (app, typed) => {
    const before = joinedNetworks(app);
    const joined = editedItems(before, wordsOf(typed), showNetwork, (name, former) => ({ ...former, mode: "container", name }));
    if (joined.length > 0) return set(set(app, "/portDefinitions", undefined), "/networks", joined);
    if (before.length === 0) return app;
    return setList(app, "/networks", listAt(app, portsPath).length > 0 ? [{ mode: "container/bridge" }] : []);
  },
};

/** A new app that joins a network loses the host ports that `containerPorts` has added, because they are open to everyone. */
const networksOfNewApp: FormField = {
  ...networks,
  write: (app, typed) => {
    const [changed, ports] = [networks.write(app, typed), listAt(app, portsPath)];
    if (joinedNetworks(app).length > 0 || joinedNetworks(changed).length === 0 || ports.length === 0) return changed;
    return set(
      changed,
      portsPath,
      ports.map((port) => set(port, "/hostPort", undefined)),
    );
  },
};

type Parts = readonly string[];
const asParts = (constraint: unknown): Parts => (Array.isArray(constraint) ? (constraint as Parts) : [String(constraint)]);

/**
 * A field with one constraint per line, such as `rack UNLIKE r4`.
 * @param partsOf converts a constraint from its JSON form to a list of parts. An app's constraints already have that form
 * @param packed converts the parts back to the JSON form
 */
export function constraints(
  path = "/constraints",
  partsOf: (constraint: Draft) => Parts = asParts,
  packed: (parts: Parts) => unknown = asParts,
): FormField {
  const show = (constraint: unknown): string =>
    partsOf(constraint as Draft)
      .map((part) => quoted(String(part), /^\s|\s$|^$/))
      .join(" ");
  const parse = (line: string): unknown => {
    const [, ...parts] = /^(\S+)(?:\s+(\S+))?(?:\s+(.+))?$/s.exec(line.trim()) ?? [];
    return packed(parts.filter((part) => part !== undefined).map(unquoted));
  };
  return {
    key: "constraints",
    kind: "lines",
    path,
    read: (app) => listAt(app, path).map(show).join("\n"),
    write: (app, typed) => setList(app, path, editedItems<unknown>(listAt(app, path), linesOf(typed), show, parse)),
  };
}

/** The `onEveryAgent` field, which is used instead of an instance count: the app runs one instance on every matching agent. */
const onEveryAgent: FormField = {
  key: "onEveryAgent",
  kind: "flag",
  path: "/onEveryAgent",
  read: (app) => (at(app, "/onEveryAgent") === true ? "set" : ""),
  write: (app, typed) =>
    typed === "" ? set(app, "/onEveryAgent", undefined) : set(set(app, "/instances", undefined), "/onEveryAgent", true),
};

/**
 * The field for the agent attributes over which instances are spread. Each new instance is placed at the attribute value, such as
 * a rack, that has the fewest instances.
 */
const spread: FormField = {
  key: "spread",
  kind: "text",
  path: "/spread",
  read: (app) => ((at(app, "/spread") as readonly unknown[] | undefined) ?? []).join(", "),
  write: (app, typed) => setList(app, "/spread", wordsOf(typed)),
};

const isHttpCheck = ({ protocol = "HTTP" }: Draft): boolean => /HTTPS?$/i.test(String(protocol));

/** The path of the first HTTP health check. All other checks are left unchanged. */
const healthPath: FormField = {
  key: "healthPath",
  kind: "text",
  path: "/healthChecks",
  read: (app) => String(listAt(app, "/healthChecks").find(isHttpCheck)?.["path"] ?? ""),
  write: (app, typed) => {
    const checks = listAt(app, "/healthChecks");
    const own = checks.find(isHttpCheck);
    const edited = typed === "" ? [] : [{ ...(own ?? { protocol: "HTTP", portIndex: 0 }), path: typed }];
    return setList(app, "/healthChecks", checks.toSpliced(own ? checks.indexOf(own) : checks.length, 1, ...edited));
  },
};

/** A group of fields in display order. The `amounts` are laid out side by side. */
export interface FormPart {
  readonly title?: string;
  readonly basics: readonly FormField[];
  readonly amounts: readonly FormField[];
  readonly rest: readonly FormField[];
  /** Returns the JSON without this part. Present only if the part can be removed. */
  readonly remove?: (app: Draft) => Draft;
}

export interface Form {
  readonly partsOf: (app: Draft) => readonly FormPart[];
  /** Adds one more of a repeatable part, such as a container, to the JSON. */
  readonly add?: { readonly text: string; readonly to: (app: Draft) => Draft };
}

/** Adds or removes `autoscale`. The other fields of `autoscale` appear once it is set. */
export const autoscale: FormField = {
  key: "autoscale",
  kind: "flag",
  path: "/autoscale",
  read: (app) => (at(app, "/autoscale") ? "set" : ""),
  write: (app, typed) => {
    if (typed === "") return set(app, "/autoscale", undefined);
    // The minimum is the present count, so that enabling autoscaling does not remove instances by surprise.
    const minInstances = Number(at(app, "/instances") ?? at(app, "/scaling/instances")) || 1;
    return set(app, "/autoscale", at(app, "/autoscale") ?? { minInstances, maxInstances: 4 * minInstances, cpuPercent: 70 });
  },
};

const autoscaleFields = [
  "minInstances",
  "maxInstances",
  "cpuPercent",
  "memPercent",
  "requestsPerSecond",
  "tolerancePercent",
  "scaleDownDelaySeconds",
].map((name) => number(name, `/autoscale/${name}`));

/** Returns the main part of a form, followed by the autoscaling settings if the definition has any. */
export function withAutoscalePart(main: FormPart, app: Draft): readonly FormPart[] {
  if (!at(app, "/autoscale")) return [main];
  const amounts = main.amounts.map((field) => (field.key === "instances" ? { ...field, key: "initialInstances" } : field));
  return [
    { ...main, amounts },
    { title: autoscaleMessages.title, basics: [], amounts: autoscaleFields, rest: [] },
  ];
}

function appFormWith(networksField: FormField): Form {
  const fields: FormPart = {
    basics: [text("id", "/id"), text("cmd", "/cmd"), image, containerPorts],
    amounts: [number("cpus"), number("mem"), number("disk"), number("gpus"), number("instances")],
    rest: [onEveryAgent, networksField, environment(), map("labels"), constraints(), spread, healthPath, autoscale],
  };
  return { partsOf: (app) => withAutoscalePart(fields, app) };
}

export const appForm = appFormWith(networks);
export const newAppForm = appFormWith(networksOfNewApp);

export function fieldsOf(parts: readonly FormPart[]): readonly FormField[] {
  return parts.flatMap(({ basics, amounts, rest }) => [...basics, ...amounts, ...rest]);
}

/** Assigns the server's validation errors to form fields by path. Errors that match no field are shown with the JSON. */
export function errorsByField(
  fields: readonly FormField[],
  details: readonly { readonly path: string; readonly errors: readonly string[] }[],
): { readonly fields: ReadonlyMap<string, string>; readonly others: readonly string[] } {
  const found = new Map<string, Set<string>>();
  const others: string[] = [];
  for (const { path, errors } of details) {
    const plain = path.replace(/\((\d+)\)/g, "/$1");
    const field = fields.find((one) => plain === one.path) ?? fields.find((one) => plain.startsWith(`${one.path}/`));
    // An error can repeat, as for an invalid ID that also makes the ID of its group invalid.
    if (field) found.set(field.path, new Set([...(found.get(field.path) ?? []), ...errors]));
    else others.push(`${path}: ${errors.join("; ")}`);
  }
  return { fields: new Map([...found].map(([path, errors]) => [path, [...errors].join("; ")])), others };
}
