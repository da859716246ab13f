/**
 * Measures what each team with a disk limit stores on this machine: its volumes, and the sandboxes and writable layers of its
 * running tasks. The master adds up the machines. Above the limit, the guard stops the team's writers, and deletes nothing.
 */
import { type ContainerSpec, formatBytes, storageLimitExceeded, storageWarningShare } from "@mesolite/base";
import type { Containerizer, ContainerThrottled } from "@mesolite/containers";
import type { AppPolicy } from "@mesolite/http-api";
import type { MeasuredStore } from "../disk-guard/find-fillers.ts";
import { measurePaths, measureStores } from "../disk-guard/measure-stores.ts";
import { type EvictableContainers, type GuardedContainer, writableVolumesOf } from "../eviction/evictable-containers.ts";
import { type Baseline, findWriters, toleranceOf } from "./find-writers.ts";

export interface StorageGuardOptions {
  readonly containers: Pick<EvictableContainers, "running" | "evict" | "storage">;
  readonly policyOf: (role: string) => AppPolicy | undefined;
  readonly roleOf: (containerId: string) => string | undefined;
  readonly volumes: () => readonly { readonly role: string; readonly path: string }[];
  /** What a team stores on the other machines. */
  readonly elsewhereMiB: (team: string) => number;
  readonly onMeasured: (storedMiB: Readonly<Record<string, number>>) => void;
  readonly warn: (message: string) => void;
}

interface Team {
  readonly name: string;
  readonly limitBytes: number;
  readonly isEnforced: boolean;
  readonly containers: GuardedContainer[];
  readonly volumePaths: string[];
}

interface Watch {
  readonly limitBytes: number;
  storedBytes: number;
  dueAtMs: number;
  baseline?: Baseline;
  /** How often each writer has enlarged a volume since the team was within its limit. */
  readonly strikes: Map<string, number>;
}

const mib = 2 ** 20;
/** A team is measured again before a writer of this speed could have used up its limit. */
const fastWriterBytesPerMs = (200 * mib) / 1000;
const [minIntervalMs, maxIntervalMs] = [1_000, 60_000];
/** The pause after a measurement, as a multiple of its duration. */
const idlePerCost = 19;
/** Only a transfer changes a volume that no task uses. */
const idleVolumeTtlMs = 600_000;
/** Each start lets a writer add a little, so the same command does not start more often than this. */
const maxStrikes = 3;

export class StorageGuard {
  readonly #options: StorageGuardOptions;
  readonly #watches = new Map<string, Watch>();
  /** By path. */
  readonly #idleVolumes = new Map<string, { readonly bytes: number | undefined; readonly atMs: number }>();
  readonly #lastWriters = new Map<string, string>();
  readonly #warned = new WeakSet<GuardedContainer>();
  readonly #listeners = new Set<(held: ContainerThrottled) => void>();
  #reported = "{}";
  #notBeforeMs = 0;

  constructor(options: StorageGuardOptions) {
    this.#options = options;
  }

  /** Adds the guard's warnings to a containerizer, and its refusals to the launches. */
  watch(inner: Containerizer): Containerizer {
    return {
      ...inner,
      launch: async (spec, attempt, progress) => {
        const message = this.#admit(spec);
        return message === undefined
          ? inner.launch(spec, attempt, progress)
          : { kind: "failed", reason: "REASON_CONTAINER_LAUNCH_FAILED", message };
      },
      onThrottled: (listener) => {
        const stop = inner.onThrottled(listener);
        this.#listeners.add(listener);
        return () => {
          stop();
          this.#listeners.delete(listener);
        };
      },
    };
  }

  async check(nowMs = performance.now()): Promise<void> {
    if (nowMs < this.#notBeforeMs) return;
    this.#notBeforeMs = Infinity;
    const teams = this.#teams();
    for (const [name, { limitBytes }] of this.#watches)
      if (teams.get(name)?.limitBytes !== limitBytes) this.#watches.delete(name);
    for (const team of teams.values())
      if (nowMs >= (this.#watches.get(team.name)?.dueAtMs ?? 0))
        await this.#checkTeam(team, nowMs).catch((error: Error) =>
          this.#options.warn(`Cannot measure what the team ${team.name} stores: ${error.message}`),
        );
    const stored = Object.fromEntries([...this.#watches].map(([name, { storedBytes }]) => [name, Math.ceil(storedBytes / mib)]));
    if (this.#reported !== JSON.stringify(stored)) this.#options.onMeasured(stored);
    this.#reported = JSON.stringify(stored);
    this.#notBeforeMs = nowMs + minIntervalMs;
  }

  /** Returns why the container may not start. */
  #admit(spec: ContainerSpec): string | undefined {
    const writers = writableVolumesOf(spec).map(
      (path) => [path, JSON.stringify([path, spec.command, spec.docker?.image])] as const,
    );
    for (const [name, { strikes, limitBytes }] of this.#watches)
      if (writers.some(([, writer]) => (strikes.get(writer) ?? 0) >= maxStrikes))
        return `${storageLimitExceeded}: the team ${name} stores more than ${formatBytes(limitBytes)}, and this command has kept adding to its volume. Other commands can still start, to free space`;
    for (const [path, writer] of writers) {
      this.#lastWriters.set(path, writer);
      this.#idleVolumes.delete(path);
    }
    return undefined;
  }

  #teams(): ReadonlyMap<string, Team> {
    const { containers, policyOf, roleOf, volumes } = this.#options;
    const teams = new Map<string, Team>();
    const byRole = new Map<string | undefined, Team | undefined>([[undefined, undefined]]);
    const teamOf = (role: string | undefined): Team | undefined => {
      if (role === undefined || byRole.has(role)) return byRole.get(role);
      const { role: name, task_limits: { disk } = {}, enforces_disk_limit: isEnforced = false } = policyOf(role) ?? {};
      if (name !== undefined && disk !== undefined && !teams.has(name))
        teams.set(name, { name, limitBytes: disk * mib, isEnforced, containers: [], volumePaths: [] });
      return byRole.set(role, teams.get(name ?? "")).get(role);
    };
    for (const container of containers.running()) teamOf(roleOf(container.rootId))?.containers.push(container);
    const all = volumes();
    for (const { role, path } of all) teamOf(role)?.volumePaths.push(path);
    const paths = new Set(all.map(({ path }) => path));
    for (const known of [this.#idleVolumes, this.#lastWriters])
      for (const path of known.keys()) if (!paths.has(path)) known.delete(path);
    return teams;
  }

  async #checkTeam(team: Team, nowMs: number): Promise<void> {
    const { name, limitBytes, isEnforced } = team;
    const watch: Watch = this.#watches.get(name) ?? { limitBytes, storedBytes: 0, dueAtMs: 0, strikes: new Map() };
    this.#watches.set(name, watch);
    watch.dueAtMs = nowMs + maxIntervalMs;
    const startedMs = performance.now();
    const stores = await this.#measure(team, nowMs);
    watch.storedBytes = [...stores].reduce((sum, [store, { used }]) => sum + (used ?? watch.baseline?.get(store) ?? 0), 0);
    const totalBytes = watch.storedBytes + this.#options.elsewhereMiB(name) * mib;
    const waitMs = isEnforced ? Math.min(maxIntervalMs, (limitBytes - totalBytes) / fastWriterBytesPerMs) : maxIntervalMs;
    watch.dueAtMs = nowMs + Math.max(waitMs, idlePerCost * (performance.now() - startedMs));
    const usage = `the team ${name} stores ${formatBytes(Math.ceil(totalBytes / mib) * mib)} of its limit of ${formatBytes(limitBytes)}`;
    if (totalBytes >= limitBytes * storageWarningShare) this.#warnWriters(team, stores, watch.baseline, usage);
    const toleranceBytes = isEnforced && totalBytes > limitBytes ? toleranceOf(limitBytes) : undefined;
    const { growth, grown, baseline } = findWriters(watch.baseline, stores, toleranceBytes);
    watch.baseline = baseline;
    if (toleranceBytes === undefined) watch.strikes.clear();
    for (const writer of grown.flatMap((path) => this.#lastWriters.get(path) ?? []))
      watch.strikes.set(writer, (watch.strikes.get(writer) ?? 0) + 1);
    for (const [containerId, bytes] of growth)
      await this.#options.containers.evict(containerId, {
        reason: "REASON_CONTAINER_LIMITATION_DISK",
        message: `${storageLimitExceeded}: ${usage}, and this task added ${formatBytes(Math.ceil(bytes / mib) * mib)}. Its volumes keep their data`,
      });
  }

  async #measure({ containers, volumePaths }: Team, nowMs: number): Promise<ReadonlyMap<string, MeasuredStore>> {
    const stores = new Map(await measureStores(containers, "bytes", undefined, this.#options.containers));
    for (const path of stores.keys()) this.#idleVolumes.delete(path);
    const idle = volumePaths.filter((path) => !stores.has(path));
    const due = idle.filter((path) => nowMs >= (this.#idleVolumes.get(path)?.atMs ?? -Infinity) + idleVolumeTtlMs);
    const sizes = await measurePaths(due, "bytes");
    for (const path of due) this.#idleVolumes.set(path, { bytes: sizes.get(path), atMs: nowMs });
    for (const path of idle) stores.set(path, { containerId: "", used: this.#idleVolumes.get(path)?.bytes, mayBeOld: true });
    return stores;
  }

  #warnWriters(team: Team, stores: ReadonlyMap<string, MeasuredStore>, baseline: Baseline | undefined, usage: string): void {
    const growing = [...stores].filter(([name, { used = 0 }]) => used > (baseline?.get(name) ?? used) + mib);
    const ids = new Set(growing.map(([, { containerId }]) => containerId));
    const message = `This task is adding data, and ${usage}${team.isEnforced ? ". Above it, tasks that add data are stopped" : ""}`;
    for (const container of team.containers) {
      if (!ids.has(container.rootId) || this.#warned.has(container)) continue;
      this.#warned.add(container);
      for (const listener of this.#listeners) listener({ containerId: container.containerId, message });
    }
  }
}
