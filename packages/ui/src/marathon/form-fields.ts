/** An App JSON as somebody writes it: anything may be in it, or missing. */
export type Draft = Readonly<Record<string, unknown>>;

/** A field of the form: a view of one place in the JSON. */
export interface FormField {
  readonly key: string;
  /** A flag reads "" while it is not set. */
  readonly kind: "text" | "number" | "lines" | "flag";
  /** Where it stands in the JSON; errors of the schema below this path belong to it. */
  readonly path: string;
  /** An example, where the usual one of its key would mislead. */
  readonly hint?: string;
  readonly read: (app: Draft) => string;
  /** The JSON with the field changed; everything else in it stays as it is. */
  readonly write: (app: Draft, typed: string) => Draft;
}

export function at(app: unknown, path: string): unknown {
  return path
    .split("/")
    .slice(1)
    .reduce<unknown>((value, name) => (typeof value === "object" && value !== null ? (value as Draft)[name] : undefined), app);
}

/** What stands in a list, whatever somebody has typed there. */
export function listAt(app: unknown, path: string): readonly Draft[] {
  const found = at(app, path);
  if (typeof found !== "object" || found === null) return [];
  return Object.values(found).map((item: unknown) => (typeof item === "object" && item !== null ? (item as Draft) : {}));
}

/** undefined takes the field out, and with it objects that are empty without it. */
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
    // What is no number is kept as it was typed, for the schema to say so.
    write: (app, typed) => set(app, path, typed.trim() === "" ? undefined : Number.isNaN(Number(typed)) ? typed : Number(typed)),
  };
}

/** `NAME=value` a line. A value that is no text is shown as its JSON and kept. */
export function map(key: string, path = `/${key}`, shown: (value: unknown, app: Draft) => string = shownValue): FormField {
  return {
    key,
    kind: "lines",
    path,
    read: (app) =>
      Object.entries((at(app, path) as Draft | undefined) ?? {})
        .map(([name, value]) => `${name}=${shown(value, app)}`)
        .join("\n"),
    write: (app, typed) => {
      const before = new Map(
        Object.values((at(app, path) as Draft | undefined) ?? {}).map((value) => [shown(value, app), value]),
      );
      const entries = linesOf(typed).map((line): [string, unknown] => {
        const cut = line.indexOf("=");
        const value = cut < 0 ? "" : line.slice(cut + 1);
        return [(cut < 0 ? line : line.slice(0, cut)).trim(), before.get(value) ?? value];
      });
      return set(app, path, entries.length === 0 ? undefined : Object.fromEntries(entries));
    },
  };
}

function shownValue(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

const secretWord = "secret:";

/**
 * Variables of what is run. Where a value would stand, `secret:shop/db` names a secret, for which the JSON has an entry of its own.
 * @param secrets where these entries stand
 */
export function environment(path = "/env", secrets = "/secrets"): FormField {
  const sourceOf = (app: Draft, value: unknown): unknown => at(app, `${secrets}/${String(at(value, "/secret"))}/source`);
  const variables = map("env", path, (value, app) => {
    const source = sourceOf(app, value);
    return typeof source === "string" ? secretWord + source : shownValue(value);
  });
  const entriesOf = (app: Draft): [string, unknown][] => Object.entries((at(app, path) as Draft | undefined) ?? {});
  return {
    ...variables,
    write: (app, typed) => {
      const before = entriesOf(app).map(([, value]) => value);
      let changed = variables.write(app, typed);
      for (const [name, value] of entriesOf(changed)) {
        if (typeof value !== "string" || !value.startsWith(secretWord) || before.includes(value)) continue;
        const source = value.slice(secretWord.length).trim();
        const key = freeKey(at(changed, secrets), name, source);
        changed = set(changed, `${path}/${name}`, { secret: key });
        changed = set(changed, `${secrets}/${key}`, { source });
      }
      const text = JSON.stringify(changed);
      for (const value of before) {
        const key = at(value, "/secret");
        const isUsed = typeof key !== "string" || text.includes(`"secret":${JSON.stringify(key)}`);
        if (!isUsed) changed = set(changed, `${secrets}/${key}`, undefined);
      }
      return changed;
    },
  };
}

/** The containers of a pod share their entries: `DB`, or `DB-2` where another secret has that. */
function freeKey(entries: unknown, name: string, source: string): string {
  for (let n = 1; ; n++) {
    const key = n === 1 ? name : `${name}-${n}`;
    const taken = at(entries, `/${key}/source`);
    if (taken === undefined || taken === source) return key;
  }
}

function linesOf(typed: string): string[] {
  return typed.split("\n").filter((line) => line.trim() !== "");
}

const image: FormField = {
  ...text("image", "/container/docker/image"),
  write: (app, typed) => {
    const named = set(app, "/container/docker/image", typed === "" ? undefined : typed);
    if (typed === "") return at(named, "/container/docker") === undefined ? set(named, "/container", undefined) : named;
    return at(named, "/container/type") === undefined ? set(named, "/container/type", "DOCKER") : named;
  },
};

/** Ports that the program in a container listens on; Mesos chooses the host's. They need a network between the two. */
const containerPorts: FormField = {
  key: "containerPorts",
  kind: "text",
  path: "/container/portMappings",
  read: (app) =>
    listAt(app, "/container/portMappings")
      .map((port) => String(port["containerPort"] ?? 0))
      .join(", "),
  write: (app, typed) => {
    const before = listAt(app, "/container/portMappings");
    const ports = typed.split(/[\s,]+/).filter((port) => port !== "");
    if (ports.length === 0) return set(set(app, "/container/portMappings", undefined), "/networks", undefined);
    const mapped = ports.map((port, i) => ({
      ...(before[i] ?? { hostPort: 0 }),
      containerPort: Number.isNaN(Number(port)) ? port : Number(port),
    }));
    const bridged = at(app, "/networks/0/mode") === undefined ? set(app, "/networks", [{ mode: "container/bridge" }]) : app;
    return set(bridged, "/container/portMappings", mapped);
  },
};

type Parts = readonly string[];
const asParts = (constraint: unknown): Parts => (Array.isArray(constraint) ? (constraint as Parts) : [String(constraint)]);

/** `rack UNLIKE r4` a line. @param partsOf, packed how the JSON has one, and back: an app's are lists of their parts */
export function constraints(
  path = "/constraints",
  partsOf: (constraint: Draft) => Parts = asParts,
  packed: (parts: Parts) => unknown = asParts,
): FormField {
  return {
    key: "constraints",
    kind: "lines",
    path,
    read: (app) =>
      listAt(app, path)
        .map((one) => partsOf(one).join(" "))
        .join("\n"),
    write: (app, typed) => {
      const lines = linesOf(typed).map((line) => {
        const [field = "", operator, ...value] = line.trim().split(/\s+/);
        return packed([field, ...(operator === undefined ? [] : [operator]), ...(value.length === 0 ? [] : [value.join(" ")])]);
      });
      return set(app, path, lines.length === 0 ? undefined : lines);
    },
  };
}

/** In place of a number of instances: the agents decide. */
const onEveryAgent: FormField = {
  key: "onEveryAgent",
  kind: "flag",
  path: "/onEveryAgent",
  read: (app) => (at(app, "/onEveryAgent") === true ? "set" : ""),
  write: (app, typed) =>
    typed === "" ? set(app, "/onEveryAgent", undefined) : set(set(app, "/instances", undefined), "/onEveryAgent", true),
};

/** Where the fewest instances are, by these fields of agents, the next one starts. */
const spread: FormField = {
  key: "spread",
  kind: "text",
  path: "/spread",
  read: (app) => ((at(app, "/spread") as readonly unknown[] | undefined) ?? []).join(", "),
  write: (app, typed) => {
    const fields = typed.split(/[\s,]+/).filter((field) => field !== "");
    return set(app, "/spread", fields.length === 0 ? undefined : fields);
  },
};

/** The path that an HTTP check asks for. Checks of other kinds stay as they are in the JSON. */
const healthPath: FormField = {
  key: "healthPath",
  kind: "text",
  path: "/healthChecks",
  read: (app) => String(at(app, "/healthChecks/0/path") ?? ""),
  write: (app, typed) => {
    if (typed === "") return set(app, "/healthChecks", undefined);
    if (at(app, "/healthChecks/0") !== undefined) return set(app, "/healthChecks/0/path", typed);
    return set(app, "/healthChecks", [{ protocol: "HTTP", path: typed, portIndex: 0 }]);
  },
};

/** Fields that stand together, in the order of their page; `amounts` stand side by side. */
export interface FormPart {
  readonly title?: string;
  readonly basics: readonly FormField[];
  readonly amounts: readonly FormField[];
  readonly rest: readonly FormField[];
  /** The JSON without what this part shows, where it may be missing. */
  readonly remove?: (app: Draft) => Draft;
}

export interface Form {
  readonly partsOf: (app: Draft) => readonly FormPart[];
  /** The JSON with one more of the parts that may be many. */
  readonly add?: { readonly text: string; readonly to: (app: Draft) => Draft };
}

const appFields: FormPart = {
  basics: [text("id", "/id"), text("cmd", "/cmd"), image, containerPorts],
  amounts: [number("cpus"), number("mem"), number("disk"), number("gpus"), number("instances")],
  rest: [onEveryAgent, environment(), map("labels"), constraints(), spread, healthPath],
};

export const appForm: Form = { partsOf: () => [appFields] };

export function fieldsOf(parts: readonly FormPart[]): readonly FormField[] {
  return parts.flatMap(({ basics, amounts, rest }) => [...basics, ...amounts, ...rest]);
}

/** What the server finds wrong, by the paths of the fields that it stands in; what has none belongs to the JSON. */
export function errorsByField(
  fields: readonly FormField[],
  details: readonly { readonly path: string; readonly errors: readonly string[] }[],
): { readonly fields: ReadonlyMap<string, string>; readonly others: readonly string[] } {
  const found = new Map<string, string>();
  const others: string[] = [];
  for (const { path, errors } of details) {
    const plain = path.replace(/\((\d+)\)/g, "/$1");
    const field = fields.find((candidate) => plain === candidate.path || plain.startsWith(`${candidate.path}/`));
    const told = errors.join("; ");
    if (field) found.set(field.path, [found.get(field.path), told].filter(Boolean).join("; "));
    else others.push(`${path}: ${told}`);
  }
  return { fields: found, others };
}
