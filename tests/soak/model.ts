// What the user of a Compose project expects. This file imports nothing, so it cannot inherit a mistake from the product.

interface MountKind {
  /** Whether all replicas see the same data. */
  readonly isShared: boolean;
  /** The names that identify the data. If one changes, it is unclear whether the user still wants the data. */
  readonly knownBy: readonly ("service" | "source" | "target")[];
}

export const mountKinds = {
  named: { isShared: true, knownBy: ["source"] },
  anonymous: { isShared: false, knownBy: ["service", "target"] },
  /** A `VOLUME` of the image. */
  image: { isShared: false, knownBy: ["service", "target"] },
  perReplica: { isShared: false, knownBy: ["service", "source", "target"] },
  /** A named volume with a directory for each host name, as RabbitMQ has. */
  byHostName: { isShared: false, knownBy: ["service", "source"] },
  /** A relative directory with the project's photos, to which the service adds files. */
  uploads: { isShared: true, knownBy: ["source"] },
  /** A relative directory with code, and a log to which the service appends. */
  sources: { isShared: true, knownBy: ["source"] },
  /** A relative file to which the service appends. */
  file: { isShared: true, knownBy: ["source"] },
  hostPath: { isShared: true, knownBy: ["source"] },
} as const satisfies Record<string, MountKind>;

export type Kind = keyof typeof mountKinds;

export interface Mount {
  /** Stays the same through all edits. */
  readonly id: string;
  kind: Kind;
  source: string;
  target: string;
}

export interface Service {
  /** Stays the same through all edits. `web` has the secret and the variable, and `db` has the tag that moves. */
  readonly id: "web" | "db" | "app";
  name: string;
  replicas: number;
  setting: string;
  mounts: Mount[];
  /** Further Compose keys, which the model ignores. */
  keys?: object;
}

export interface Project {
  name: string;
  services: Service[];
  code: string;
  /** The files in `uploads` that are not in version control. Once they are deployed, they are data. */
  photos: string[];
  /** The version of the image of `db`. */
  image: string;
  variable: { name: string; value: string };
  /** `value` differs from the content of the file after `mesolite secret set`. */
  secret: { name: string; file: string; value: string };
  /** Further Compose services, which are not expected to keep running. */
  otherServices?: object;
}

/** The report of a running container. */
export interface Replica {
  readonly container: string;
  readonly service: string;
  readonly settings: Readonly<Record<string, string>>;
  /** The visible writes, by the ID of the mount. */
  readonly writes: Readonly<Record<string, readonly string[]>>;
}

/** The acknowledged writes, by the ID of the mount. Unless a mount is shared, it has a list for each replica that has ever run. */
export type Ledger = Record<string, string[][]>;

export type Outcome = "succeeded" | "refused" | "failed";

export interface Problem {
  readonly rule: "data" | "settings" | "running" | "unchanged" | "outcome" | "exposure";
  readonly text: string;
}

export function outcomeOf(status: number | null, output: string): Outcome {
  if (status === 0) return "succeeded";
  return status === 1 && output.includes("Nothing was changed") ? "refused" : "failed";
}

/** Returns the mounts that justify a refusal of a change. */
export function mountsAtStake(before: Project, after: Project): string[] {
  const kept = identitiesOf(after);
  return [...identitiesOf(before)].filter(([id, identity]) => kept.get(id) !== identity).map(([id]) => id);
}

/** Returns the deployed photos that a checkout or an earlier release lacks. They also justify a refusal. */
export function photosAtStake(before: Project, after: Project): string[] {
  return before.photos.filter((photo) => !after.photos.includes(photo));
}

/** Returns the writes that are still due after the user has consented to the data loss of a change. */
export function afterConsent(ledger: Ledger, before: Project, after: Project): Ledger {
  const [mounts, photos] = [mountsAtStake(before, after), photosAtStake(before, after)];
  const kept = Object.entries(ledger).filter(([id]) => !mounts.includes(id));
  return Object.fromEntries(
    kept.map(([id, lists]) => [id, lists.map((list) => list.filter((write) => !photos.includes(write)))]),
  );
}

/** A rollback leaves data where it is, so a volume that has got a name keeps it, and so must the file. */
export function withVolumeNames(rolledBack: Project, before: Project): Project {
  const named = before.services.flatMap(({ mounts }) => mounts).filter(({ kind }) => kind === "named");
  const project = structuredClone(rolledBack);
  for (const mount of project.services.flatMap(({ mounts }) => mounts)) {
    const source = named.find(({ id }) => id === mount.id)?.source;
    if (source !== undefined && mount.kind !== "named") Object.assign(mount, { kind: "named", source });
  }
  return project;
}

export function withPhotos(ledger: Ledger, { photos }: Project): Ledger {
  return { ...ledger, uploads: [[...new Set([...(ledger["uploads"]?.[0] ?? []), ...photos])]] };
}

function identitiesOf({ name, services }: Project): Map<string, string> {
  return new Map(
    services.flatMap((service) =>
      service.mounts.map((mount): [string, string] => {
        const names = { ...mount, service: service.name };
        return [mount.id, [name, mount.kind, ...mountKinds[mount.kind].knownBy.map((key) => names[key])].join()];
      }),
    ),
  );
}

export function recordWrite(ledger: Ledger, mount: Mount, writer: Replica, write: string): void {
  const lists = (ledger[mount.id] ??= []);
  const own = mountKinds[mount.kind].isShared ? lists[0] : lists.find((list) => sees(writer, mount, list));
  if (own) own.push(write);
  else lists.push([write]);
}

/** Checks that exactly this project runs, and that each service sees its writes. */
export function problemsOf(project: Project, ledger: Ledger, replicas: readonly Replica[]): Problem[] {
  const unwanted = replicas.filter(({ service }) => !project.services.some(({ name }) => name === service));
  return [
    ...unwanted.map(({ service }): Problem => ({ rule: "running", text: `${service} runs, but is not in the project` })),
    ...project.services.flatMap((service): Problem[] => {
      const own = replicas.filter((replica) => replica.service === service.name);
      if (own.length !== service.replicas)
        return [{ rule: "running", text: `${service.name} has ${own.length} replicas instead of ${service.replicas}` }];
      return [
        ...service.mounts.flatMap((mount) => lostWrites(mount, ledger[mount.id] ?? [], own)),
        ...own.flatMap((replica) => wrongSettings(settingsOf(project, service), replica)),
      ];
    }),
  ];
}

export function stoppedReplicas(before: readonly Replica[], after: readonly Replica[]): Problem[] {
  return before
    .filter(({ container }) => !after.some((replica) => replica.container === container))
    .map(({ service }) => ({ rule: "unchanged", text: `a container of ${service} was stopped` }));
}

export function exposedValues({ variable, secret }: Project, output: string): Problem[] {
  return [variable, secret]
    .filter(({ value }) => output.includes(value))
    .map(({ name }) => ({ rule: "exposure", text: `the command printed the value of ${name}` }));
}

function settingsOf({ code, image, variable, secret }: Project, { id, setting, mounts }: Service): Record<string, string> {
  return {
    setting,
    ...(id === "web" && { code, variable: variable.value, secret: secret.value }),
    ...(id === "db" && { image }),
    ...(mounts.some(({ kind }) => kind === "sources") && { code }),
  };
}

function wrongSettings(wanted: Record<string, string>, { service, settings }: Replica): Problem[] {
  return Object.entries(wanted)
    .filter(([key, value]) => settings[key] !== value)
    .map(([key, value]) => ({ rule: "settings", text: `${service} has the ${key} "${settings[key]}" instead of "${value}"` }));
}

/** The writes of a replica that was scaled away are due again when the service is scaled up. */
function lostWrites(mount: Mount, lists: readonly string[][], replicas: readonly Replica[]): Problem[] {
  const { isShared } = mountKinds[mount.kind];
  const isVisible = (writes: readonly string[]): boolean =>
    replicas[isShared ? "every" : "some"]((replica) => sees(replica, mount, writes));
  const due = isShared ? lists.length : Math.min(lists.length, replicas.length);
  if (lists.filter(isVisible).length >= due) return [];
  const lost = lists.flat().filter((write) => !isVisible([write]));
  const what = `${lost.length} of ${lists.flat().length} writes (${lost.slice(0, 3).join(" ")})`;
  return [{ rule: "data", text: `${replicas[0]?.service} does not see ${what} in its ${mount.kind} mount ${mount.target}` }];
}

function sees(replica: Replica, { id }: Mount, writes: readonly string[]): boolean {
  return writes.every((write) => replica.writes[id]?.includes(write));
}
