import type { ProjectRecord } from "@mesolite/api";
import { isComposeService, isSameJson } from "@mesolite/base";
import type { FilledField, Suppliers } from "../model/project-values.ts";
import { scheduleSettings } from "../runspec/app/app-schedule.ts";
import type { App } from "../runspec/app/app.ts";
import { parentId } from "../runspec/path-id.ts";
import { byParent, type RootChange } from "../runspec/root.ts";
import { storeKeys } from "../store-keys.ts";

export interface StoredProject extends ProjectRecord {
  readonly suppliers?: Suppliers | undefined;
  readonly filledFields?: readonly FilledField[] | undefined;
}

/** The fields that requests set. The others follow from the apps. */
export type ProjectSettings = Partial<StoredProject> & { readonly id?: never; readonly services?: never };

/** The settings of a stopped app that `start` restores. */
export type StoppedApp = Pick<App, "id" | "instances" | "onEveryAgent">;

export interface Expiry {
  /** The project's group. */
  readonly id: string;
  /** By the wall clock. */
  readonly atMs: number;
}

interface Store {
  persist(key: string, record: unknown): void;
}

/** Whether an app has instances or scheduled runs of its own. A sidecar follows its owner, and a migration has ended. */
export function isActive({ instances, schedule, sidecar, lifecycle }: App): boolean {
  return schedule === undefined
    ? instances > 0 && !sidecar && lifecycle !== "once"
    : scheduleSettings(schedule).enabled !== false;
}

/** Stored records by ID. */
class Records<One extends { readonly id: string }> {
  readonly #byId: Map<string, One>;
  readonly #keyOf: (id: string) => string;

  constructor(keyOf: (id: string) => string, read: <T>(prefix: string) => readonly T[]) {
    this.#keyOf = keyOf;
    this.#byId = new Map(read<One>(keyOf("/")).map((one) => [one.id, one]));
  }

  get(id: string): One | undefined {
    return this.#byId.get(id);
  }

  all(): readonly One[] {
    return [...this.#byId.values()];
  }

  put(store: Store, record: One): void {
    this.#byId.set(record.id, record);
    store.persist(this.#keyOf(record.id), record);
  }

  delete(store: Store, id: string): void {
    if (this.#byId.delete(id)) store.persist(this.#keyOf(id), undefined);
  }
}

/** Whether a project has neither services nor a protection, so that only its remaining data needs the record. */
export function isRemoved({ services, protection }: StoredProject): boolean {
  return services.length === 0 && !protection;
}

/** The Compose projects. A record outlives the services, until `forgetRemovedProjects` deletes it. */
export class ProjectState {
  readonly #records: Records<StoredProject>;
  readonly stopped: Records<StoppedApp>;
  /** An expiry outlives its group, so that it also deletes the volumes that a removal has retained. */
  readonly expiries: Records<Expiry>;

  constructor(read: <T>(prefix: string) => readonly T[]) {
    this.#records = new Records(storeKeys.project, read);
    this.stopped = new Records(storeKeys.stoppedApp, read);
    this.expiries = new Records(storeKeys.expiry, read);
  }

  get(id: string): StoredProject | undefined {
    return this.#records.get(id);
  }

  /** Returns the project of which an app is a service. */
  of(appId: string): StoredProject | undefined {
    const project = this.get(parentId(appId));
    return project?.services.includes(appId) ? project : undefined;
  }

  all(): readonly StoredProject[] {
    return this.#records.all();
  }

  /** Does nothing if there is no such project. A field that is present but undefined is removed. */
  update(store: Store, id: string, settings: ProjectSettings): void {
    const project = this.get(id);
    if (project && !isSameJson(project, { ...project, ...settings })) this.#records.put(store, { ...project, ...settings });
  }

  delete(store: Store, id: string): void {
    this.#records.delete(store, id);
  }

  /** An app that anything has started is no longer stopped, and a new group does not inherit the expiry of an old one. */
  follow(store: Store, { apps, groups }: RootChange): void {
    const moved = Object.keys(apps).filter((id) => isComposeService(apps[id]?.after) !== (this.of(id) !== undefined));
    for (const [id, appIds] of byParent(moved, String)) {
      const project = this.get(id);
      const services = [...new Set(project?.services).symmetricDifference(new Set(appIds))].sort();
      this.#records.put(store, { ...project, id, services });
    }
    for (const { id } of this.stopped.all()) {
      const after = apps[id]?.after;
      if (after === null || (after && isActive(after))) this.stopped.delete(store, id);
    }
    for (const { id } of this.expiries.all()) if (groups[id]?.before === null) this.expiries.delete(store, id);
  }
}
