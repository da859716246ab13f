/**
 * Builds the ZooKeeper state of a given release of Mesosphere Marathon. It is written by hand from the format description and
 * shares no code with the importer.
 */

/** A protobuf field: its number, and a string, an integer, bytes, the fields of a nested message, or a double. */
export type Field = readonly [number, string | number | Uint8Array | readonly Field[] | { readonly double: number }];

export function message(...fields: readonly Field[]): Uint8Array {
  return Buffer.concat(
    fields.map(([number, value]) => {
      if (typeof value === "number") return Buffer.concat([varint(number * 8), varint(value)]);
      if (typeof value === "object" && "double" in value) {
        const bytes = Buffer.alloc(8);
        bytes.writeDoubleLE(value.double);
        return Buffer.concat([varint(number * 8 + 1), bytes]);
      }
      const bytes = typeof value === "string" ? Buffer.from(value) : value instanceof Uint8Array ? value : message(...value);
      return Buffer.concat([varint(number * 8 + 2), varint(bytes.length), bytes]);
    }),
  );
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  for (let left = value; ; left = Math.floor(left / 128)) {
    if (left < 128) return Buffer.from([...bytes, left]);
    bytes.push((left % 128) + 128);
  }
}

/** Formats a time like Java's ISO_OFFSET_DATE_TIME, which omits trailing zeros in the fraction. */
export function nodeTime(ms: number): string {
  return new Date(ms).toISOString().replace(/\.?0+Z$/, "Z");
}

export const safePath = (id: string): string => id.split("/").filter(Boolean).join("_");

const storageVersions = {
  "1.4": [1, 4, 9],
  "1.5": [1, 5, 2],
  "1.6": [1, 6, 0],
  "1.7": [17, 0, 0],
  "1.8": [18, 200, 0],
  "1.9": [19, 300, 0],
  "1.11": [110, 100, 0],
} as const;
export type Release = keyof typeof storageVersions;

/** Fields of a ServiceDefinition that every app has. */
export function appFields(
  id: string,
  versionMs: number,
  more: readonly Field[] = [],
  cmd: readonly Field[] = [],
): readonly Field[] {
  const scalar = (name: string, value: number): Field => [
    4,
    [
      [1, name],
      [2, 0],
      [3, [[1, { double: value }]]],
      [6, "*"],
    ],
  ];
  const given = new Set(more.map(([number]) => number));
  const usual: readonly Field[] = [
    [1, id],
    [2, cmd.length > 0 ? cmd : [[3, "sleep 1000"]]],
    [3, 1],
    scalar("cpus", 0.1),
    scalar("mem", 32),
    scalar("disk", 0),
    scalar("gpus", 0),
    [8, ""],
    [11, new Date(versionMs).toISOString()],
    [13, 1000],
    [14, { double: 1.15 }],
    [
      15,
      [
        [1, { double: 1 }],
        [2, { double: 1 }],
      ],
    ],
    [21, 300_000],
    [23, versionMs],
    [24, versionMs],
    [
      32,
      [
        [1, 0],
        [2, 0],
      ],
    ],
    [33, 1],
  ];
  return [...usual.filter(([number]) => !given.has(number)), ...more];
}

interface StoredApp {
  readonly id: string;
  readonly versionMs: number;
  readonly fields: readonly Field[];
}

interface StoredPod {
  readonly id: string;
  readonly versionMs: number;
  /** The pod's definition without its id and version. */
  readonly json: object;
}

export interface OldTaskOptions {
  readonly appId: string;
  readonly versionMs: number;
  readonly agentId?: string;
  readonly host?: string;
  readonly hostPorts?: readonly number[];
  readonly condition?: string;
  readonly goal?: string;
  /** The container path and UUID of a resident task's volume. */
  readonly volume?: readonly [string, string];
  readonly reservationState?: string;
  readonly incarnation?: number;
  /** Names of a pod's containers, each of which is a task. */
  readonly containers?: readonly string[];
}

export class OldMarathon {
  /** The nodes, by path relative to `state`. */
  readonly nodes = new Map<string, Uint8Array>();
  readonly #release: Release;
  #uuids = 0;

  constructor(release: Release, frameworkId = "framework-1") {
    this.#release = release;
    this.put("framework-id", "id", message([1, frameworkId]));
    const [major, minor, patch] = storageVersions[release];
    const version = message([1, major], [2, minor], [3, patch], [4, 1]);
    this.nodes.set(
      "internal:storage:version",
      message([1, "internal:storage:version"], [2, "cf2c2c3a-0a3c-4b9a-8e8e-0d6c7f3f5a11"], [3, version], [4, 0]),
    );
  }

  get isBefore18(): boolean {
    return ["1.4", "1.5", "1.6", "1.7"].includes(this.#release);
  }

  put(category: string, id: string, bytes: Uint8Array, version?: string): void {
    const path = `${category}/${bucketOf(id)}/${id}`;
    this.nodes.set(version === undefined ? path : `${path}/${version}`, bytes);
  }

  /** Stores a root group that has these apps and pods in their parent groups, and stores their definitions. */
  root(versionMs: number, apps: readonly (StoredApp | StoredPod)[], more: readonly Field[] = []): void {
    for (const app of apps) {
      const { id, versionMs: ownMs } = app;
      const isPod = "json" in app;
      const json = (): string => JSON.stringify({ id, version: new Date(ownMs).toISOString(), ...(isPod ? app.json : {}) });
      const bytes = isPod ? Buffer.from(json()) : message(...app.fields);
      this.put(isPod ? "pods" : "apps", safePath(id), bytes, nodeTime(ownMs));
      this.put(isPod ? "pods" : "apps", safePath(id), bytes);
    }
    const groupsIn = (parent: string): string[] => {
      const all = apps.flatMap(({ id }) => {
        const parts = id.split("/").slice(1, -1);
        return parts.map((_, i) => `/${parts.slice(0, i + 1).join("/")}`);
      });
      return [...new Set(all)].filter((id) => (id.slice(0, id.lastIndexOf("/")) || "/") === parent);
    };
    const group = (id: string): readonly Field[] => [
      [1, safePath(id)],
      [2, nodeTime(versionMs)],
      ...apps
        .filter((app) => (app.id.slice(0, app.id.lastIndexOf("/")) || "/") === id)
        .map((app): Field => [
          "json" in app ? 7 : 6,
          [
            [1, safePath(app.id)],
            [2, nodeTime(app.versionMs)],
          ],
        ]),
      ...groupsIn(id).map((child): Field => [4, group(child)]),
      ...(this.#release >= "1.9" || this.#release === "1.11" ? [[9, 0] as Field] : []),
    ];
    const bytes = message(...group("/"), ...more);
    this.put("group", "root", bytes);
    this.put("group", "root", bytes, nodeTime(versionMs));
  }

  /**
   * Stores an instance with one task, using the release's format and ids.
   * @returns the task's id
   */
  task(options: OldTaskOptions): string {
    return this.tasks(options)[0] ?? "";
  }

  /**
   * Stores an instance with all of its tasks. A pod instance has one task per container.
   * @returns the tasks' ids
   */
  tasks(options: OldTaskOptions): string[] {
    const uuid = `${(++this.#uuids).toString(16).padStart(8, "0")}-7714-11e7-a55c-5ecf1c4671f6`;
    const { incarnation = 1, volume, containers, hostPorts = [], agentId = "agent-0", host = "host-0" } = options;
    const safe = safePath(options.appId);
    const instanceId = `${safe}.${this.isBefore18 && !containers ? "marathon" : "instance"}-${uuid}`;
    const suffix = this.isBefore18 ? "" : `.${incarnation}`;
    const oldId = volume ? `${safe}.${uuid}.${incarnation}` : `${safe}.${uuid}`;
    const appTaskId = this.isBefore18 ? oldId : `${instanceId}._app${suffix}`;
    const taskIds = containers?.map((name) => `${instanceId}.${name}${suffix}`) ?? [appTaskId];
    const { condition = "Running" } = options;
    const word = this.#release === "1.4" ? { str: condition.toLowerCase() } : condition;
    const at = new Date(options.versionMs).toISOString();
    const reservation = volume && {
      volumeIds: [
        { runSpecId: options.appId, containerPath: volume[0], uuid: volume[1], persistenceId: `${safe}#${volume.join("#")}` },
      ],
      state: { name: options.reservationState ?? "launched", timeout: null },
      ...(this.isBefore18 ? {} : { id: instanceId }),
    };
    const isOfTask = this.#release === "1.4" || this.#release === "1.5";
    const hasGoal = !["1.4", "1.5", "1.6"].includes(this.#release);
    const taskOf = (taskId: string, i: number): object => ({
      taskId,
      runSpecVersion: at,
      status: {
        stagedAt: at,
        startedAt: at,
        mesosStatus: base64(message([1, [[1, taskId]]], [2, 1], [4, "it runs"], [5, [[1, agentId]]])),
        condition: word,
        networkInfo: { hostName: host, hostPorts: containers ? hostPorts.slice(i, i + 1) : hostPorts, ipAddresses: [] },
      },
      ...(isOfTask && reservation ? { reservation } : {}),
    });
    const instance = {
      instanceId: { idString: instanceId },
      agentInfo: { host, agentId, attributes: [base64(message([1, "rack"], [2, 3], [5, [[1, "north"]]]))] },
      tasksMap: Object.fromEntries(taskIds.map((taskId, i) => [taskId, taskOf(taskId, i)])),
      runSpecVersion: at,
      state: { condition: word, since: at, activeSince: at, ...(hasGoal ? { goal: options.goal ?? "Running" } : {}) },
      ...(!isOfTask && reservation ? { reservation } : {}),
      ...(hasGoal ? {} : { unreachableStrategy: { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 } }),
      ...(this.#release >= "1.9" || this.#release === "1.11" ? { role: "*" } : {}),
    };
    this.put("instance", instanceId, Buffer.from(JSON.stringify(instance)));
    return taskIds;
  }

  deployment(id: string, fromMs: number, toMs: number): void {
    this.put("deployment", id, message([1, id], [2, new Date(toMs).toISOString()], [6, nodeTime(fromMs)], [7, nodeTime(toMs)]));
  }
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("base64");
}

/** The absolute value of Java's String.hashCode modulo 16, in hexadecimal. */
export function bucketOf(id: string): string {
  let hash = 0;
  for (let i = 0; i < id.length; i++) hash = (Math.imul(31, hash) + id.charCodeAt(i)) | 0;
  return Math.abs(hash % 16).toString(16);
}
