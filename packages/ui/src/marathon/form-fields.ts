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
    // Non-numeric input is stored verbatim, so that schema validation reports it.
    write: (app, typed) => set(app, path, typed.trim() === "" ? undefined : Number.isNaN(Number(typed)) ? typed : Number(typed)),
  };
}

/** A field with one `NAME=value` per line. A non-string value is shown as JSON and preserved. */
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

const secretPrefix = "secret:";

/**
 * The field for environment variables. A value such as `secret:shop/db` refers to a secret, which has a separate entry in the
 * JSON.
 * @param secrets the JSON path of those entries
 */
export function environment(path = "/env", secrets = "/secrets"): FormField {
  const sourceOf = (app: Draft, value: unknown): unknown => at(app, `${secrets}/${String(at(value, "/secret"))}/source`);
  const variables = map("env", path, (value, app) => {
    const source = sourceOf(app, value);
    return typeof source === "string" ? secretPrefix + source : shownValue(value);
  });
  const entriesOf = (app: Draft): [string, unknown][] => Object.entries((at(app, path) as Draft | undefined) ?? {});
  return {
    ...variables,
    write: (app, typed) => {
      const before = entriesOf(app).map(([, value]) => value);
      let changed = variables.write(app, typed);
      for (const [name, value] of entriesOf(changed)) {
        if (typeof value !== "string" || !value.startsWith(secretPrefix) || before.includes(value)) continue;
        const source = value.slice(secretPrefix.length).trim();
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

/**
 * Picks the key of a secret entry: `DB`, or `DB-2` if another secret already uses `DB`. Conflicts are possible because all
 * containers of a pod share one set of entries.
 */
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

/**
 * The field for the ports that the program listens on inside the container. Mesos assigns the host ports. Port mappings require a
 * bridge network, so one is added if no network is set.
 */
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
    const isOnNetwork = at(app, "/networks/0/mode") === "container";
    if (ports.length === 0)
      return set(isOnNetwork ? app : set(app, "/networks", undefined), "/container/portMappings", undefined);
    const mapped = ports.map((port, i) => ({
      ...(before[i] ?? (isOnNetwork ? {} : { hostPort: 0 })),
      containerPort: Number.isNaN(Number(port)) ? port : Number(port),
    }));
    const bridged = at(app, "/networks/0/mode") === undefined ? set(app, "/networks", [{ mode: "container/bridge" }]) : app;
    return set(bridged, "/container/portMappings", mapped);
  },
};

/** The field for the names of container networks. Joining one removes the host ports, which would be open to everyone. */
const networks: FormField = {
  key: "networks",
  kind: "text",
  path: "/networks",
  read: (app) =>
    listAt(app, "/networks")
      .flatMap(({ mode, name = "default" }) => (mode === "container" ? String(name) : []))
      .join(", "),
  write: (app, typed) => {
    const before = listAt(app, "/networks").filter(({ mode }) => mode === "container");
    const joined = (typed.match(/[^\s,]+/g) ?? []).map((name, i) => ({ ...before[i], mode: "container", name }));
    const ports = listAt(app, "/container/portMappings");
    if (joined.length === 0) return set(app, "/networks", ports.length > 0 ? [{ mode: "container/bridge" }] : undefined);
    const changed = set(set(app, "/portDefinitions", undefined), "/networks", joined);
    if (before.length > 0 || ports.length === 0) return changed;
    return set(
      changed,
      "/container/portMappings",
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
  write: (app, typed) => {
    const fields = typed.split(/[\s,]+/).filter((field) => field !== "");
    return set(app, "/spread", fields.length === 0 ? undefined : fields);
  },
};

/** The path of the HTTP health check. Other kinds of checks are left unchanged in the JSON. */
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

const appFields: FormPart = {
  basics: [text("id", "/id"), text("cmd", "/cmd"), image, containerPorts],
  amounts: [number("cpus"), number("mem"), number("disk"), number("gpus"), number("instances")],
  rest: [onEveryAgent, networks, environment(), map("labels"), constraints(), spread, healthPath, autoscale],
};

export const appForm: Form = { partsOf: (app) => withAutoscalePart(appFields, app) };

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
