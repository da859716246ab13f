/**
 * Mesolite's own labels. Those of a definition are a view of its fields, for tasks and clients that have only labels. They are a
 * format of stored data and of the wire, so they never change. New behaviour belongs in a field, not in another label.
 */
type Labels = Readonly<Record<string, string>>;

interface Labelled {
  readonly labels?: Labels | undefined;
}

/** The properties in the labels of an app and its tasks. Most are parts of the app's `compose` field. */
export interface AppProperties {
  readonly composeService?: string | undefined;
  /** The volumes whose size is exactly `composeDefaultVolumeMiB`. See `volumeLimitMiB`. */
  readonly limitedVolumes?: readonly string[] | undefined;
  readonly configDigest?: string | undefined;
  readonly entrypointArgs?: number | undefined;
  readonly imageId?: string | undefined;
  readonly imageHosts?: string | undefined;
  readonly translatesTraefik?: boolean | undefined;
  /** The host paths and Docker volumes that are the same on every machine. Users set this label, so it has no field. */
  readonly portablePaths?: readonly string[] | undefined;
}

/** The fields of a port mapping that its labels repeat. */
interface PortProperties {
  readonly hostProtocol?: string | undefined;
  readonly isKept?: boolean | undefined;
}

type Properties = AppProperties & PortProperties;

interface Format<Value> {
  readonly label: string;
  read(text: string): Value;
  /** Returns undefined if the value needs no label. */
  write(value: Value): string | undefined;
}

const text = (label: string): Format<string> => ({ label, read: String, write: String });
const count = (label: string): Format<number> => ({ label, read: Number, write: (value) => (value ? String(value) : undefined) });
const mark = (label: string): Format<boolean> => ({ label, read: () => true, write: (isSet) => (isSet ? "true" : undefined) });
const list = (label: string, separator: string): Format<readonly string[]> => ({
  label,
  read: (value) => value.split(separator),
  write: (items) => items.join(separator) || undefined,
});

const formats: { readonly [Name in keyof Properties]-?: Format<NonNullable<Properties[Name]>> } = {
  composeService: text("MESOLITE_COMPOSE_SERVICE"),
  limitedVolumes: list("MESOLITE_COMPOSE_LIMITED_VOLUMES", "/"),
  configDigest: text("MESOLITE_COMPOSE_CONFIGS"),
  entrypointArgs: count("MESOLITE_ENTRYPOINT_ARGS"),
  imageId: text("MESOLITE_IMAGE_ID"),
  imageHosts: text("MESOLITE_COMPOSE_IMAGE_HOSTS"),
  translatesTraefik: mark("MESOLITE_COMPOSE_TRAEFIK"),
  portablePaths: list("MESOLITE_PORTABLE_PATHS", ","),
  hostProtocol: text("MESOLITE_PUBLISHED_PROTOCOL"),
  isKept: mark("MESOLITE_COMPOSE_KEPT"),
};

const names = Object.keys(formats) as readonly (keyof Properties)[];
const none: Properties = {};
const derived = new WeakMap<Labels, Properties>();

/** Returns the properties of an app or a port mapping. They are derived once, and never stored. The input may be unvalidated. */
export function propertiesOf(owner: Labelled | null | undefined): Properties {
  const labels = owner?.labels;
  if (!labels) return none;
  const known = derived.get(labels);
  if (known) return known;
  let properties = none;
  for (const name of names) {
    const value = labels[formats[name].label];
    if (typeof value === "string") properties = { ...properties, [name]: formats[name].read(value) };
  }
  if (properties !== none) derived.set(labels, properties);
  return properties;
}

/** Returns the properties of the app to which a task belongs. */
export function taskPropertiesOf(
  labels: readonly { readonly key: string; readonly value?: string | undefined }[] = [],
): AppProperties {
  const own = labels.filter(({ key, value }) => value !== undefined && key.startsWith("MESOLITE_"));
  return propertiesOf({ labels: Object.fromEntries(own.map(({ key, value = "" }) => [key, value])) });
}

/** Whether a label of a definition encodes a property, and so is no text of the user. */
export function isOwnLabel(key: string): boolean {
  return names.some((name) => formats[name].label === key);
}

/** The placeholder for a value that may come from a variable of a Compose project. */
export const hiddenValue = "(hidden)";

export function isComposeService(app: { readonly compose?: unknown } | null | undefined): boolean {
  return app?.compose !== undefined;
}

/** Returns `labels` with the given properties. A property that is present but undefined removes its label. */
export function labelsWith(properties: Properties, labels: Labels = {}): Labels {
  const result = { ...labels };
  for (const name of Object.keys(properties) as (keyof Properties)[]) {
    const format: Format<unknown> = formats[name];
    const value = properties[name] === undefined ? undefined : format.write(properties[name]);
    if (value === undefined) delete result[format.label];
    else result[format.label] = value;
  }
  return result;
}

/** Returns the label of a property, for selectors and messages. */
export function labelOf(name: keyof Properties): string {
  return formats[name].label;
}

/** Whether a path in a definition, such as `/labels/MESOLITE_IMAGE_ID`, is a label that only repeats a field. */
export function isViewPath(path: string): boolean {
  return names.some((name) => name !== "portablePaths" && path.endsWith(`/labels/${labelOf(name)}`));
}

// The labels below are not part of a definition. Daemons add them to tasks, statuses and frameworks, where Mesos has no field.

/** Holds a task's `BeforeKill` as JSON. */
export const beforeKillLabel = "MESOLITE_BEFORE_KILL";

/** Names, in a task's status, a directory in which data accumulates outside volumes. An empty value withdraws the report. */
export const layerDataLabel = "MESOLITE_LAYER_DATA";

/** Lists, in a task's status, the IDs of its GPUs. */
export const gpuIdsLabel = "MESOLITE_GPU_IDS";

/** Lists, in a task's status, the indexes of its GPUs. */
export const gpuIndexesLabel = "MESOLITE_GPU_INDEXES";

/** The name of a task label. If its value is `true`, setuid programs and file capabilities in the task's image have no effect. */
export const noNewPrivilegesLabel = "MESOLITE_NO_NEW_PRIVILEGES";

/** The task label with the ports that are behind access rules at its launch, such as `31080/tcp 31081/tcp`. */
export const restrictedPortsLabel = "MESOLITE_RESTRICTED_PORTS";

/**
 * The name of a task label. Its value is a JSON object that maps the path of a persistent volume in the sandbox (for a pod, in the
 * executor's sandbox) to the volume's `copyImage`, or to "imageVolumes" if that field is set.
 */
export const copyImageLabel = "MESOLITE_COPY_IMAGE";

/** A task label. Its JSON value maps a container path to `uri`, `earlier`, `terms`, `uid` and, in a persistent volume, the sandbox `path` to mount. */
export const uploadsLabel = "MESOLITE_FILES";

/** Marks a task of a job. The value is an integer, and lower priorities give way first. */
export const jobPriorityLabel = "MESOLITE_JOB_PRIORITY";

/** The tasks of a framework and role that have the same value are preempted together. */
export const gangLabel = "MESOLITE_GANG";

/**
 * The name of a task label that a policy adds. It counts only without a value, which the labels of an app always have. It enables
 * `containerUserLabel`, and extends `noNewPrivilegesLabel` to tasks without an image.
 */
export const confinedLabel = "MESOLITE_CONFINED";

/** The name of a task label that a policy with `private_tmp` adds. */
export const privateTmpLabel = "MESOLITE_PRIVATE_TMP";

/** The name of a task label that sets the user inside the container. An empty value selects the image's own user. */
export const containerUserLabel = "MESOLITE_CONTAINER_USER";

/** The label of a framework that holds the role of its team. Only the master sets it. */
export const teamLabel = "MESOLITE_TEAM";
