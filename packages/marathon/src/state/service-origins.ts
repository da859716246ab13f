import type { ProjectOrigin, ServiceInput } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import { type DataMount, dataOf } from "../runspec/app/data-mounts.ts";
import { type DataSetting, dataSettingsOf } from "../runspec/app/data-settings.ts";
import { parentId } from "../runspec/path-id.ts";
import { storeKeys } from "../store-keys.ts";

export const maxMaskedFields = 5000;

/** The files that last deployed a service. */
export interface ServiceSource extends Pick<ProjectOrigin, "namedBy"> {
  readonly file: string;
  /** The recent directories and repositories from which the service was applied. */
  readonly checkouts: readonly string[];
  readonly repositories: readonly string[];
  /** Only variables have `fields`, if the client has sent them. */
  readonly inputs: readonly (Omit<ServiceInput, "fields"> & { readonly fields?: readonly string[] | undefined })[];
  /** Includes the fields of earlier releases, whose values a rollback would show. */
  readonly maskedFields: readonly string[];
}

/** The facts that identify a service and its data under another name. */
export interface ServiceData {
  readonly id: string;
  /** The last segment of the image's name, without the tag. */
  readonly program: string;
  readonly image: string;
  readonly imageId?: string | undefined;
  readonly mounts: readonly DataMount[];
  /** Unknown for a service that was removed before they were recorded. */
  readonly settings?: Readonly<Record<string, DataSetting>> | undefined;
}

export interface ServiceOrigin {
  readonly id: string;
  /** Absent if no client has sent one. */
  readonly source?: ServiceSource | undefined;
  readonly removed?: ServiceData | undefined;
}

interface Store {
  persist(key: string, record: unknown): void;
}

export function serviceDataOf(app: App): ServiceData {
  const program = app.container?.docker?.image.split("/").at(-1)?.split(/[:@]/)[0] ?? "";
  return {
    id: app.id,
    program,
    image: app.container?.docker?.image ?? "",
    imageId: app.compose?.imageId,
    mounts: dataOf(app),
    settings: dataSettingsOf(app, program),
  };
}

/** The facts about Compose services that their definitions lack. A record outlives its service while that has volumes. */
export class ServiceOrigins {
  readonly #byGroup = new Map<string, Map<string, ServiceOrigin>>();

  constructor(records: readonly ServiceOrigin[]) {
    for (const record of records) this.#index(record);
  }

  get(id: string): ServiceOrigin | undefined {
    return this.#byGroup.get(parentId(id))?.get(id);
  }

  ofGroup(groupId: string): readonly ServiceOrigin[] {
    return [...(this.#byGroup.get(groupId)?.values() ?? [])];
  }

  *all(): Generator<ServiceOrigin> {
    for (const records of this.#byGroup.values()) yield* records.values();
  }

  put(store: Store, record: ServiceOrigin): void {
    if (isSameJson(record, this.get(record.id))) return;
    this.#index(record);
    store.persist(storeKeys.serviceOrigin(record.id), record);
  }

  delete(store: Store, id: string): void {
    const records = this.#byGroup.get(parentId(id));
    if (!records?.delete(id)) return;
    if (records.size === 0) this.#byGroup.delete(parentId(id));
    store.persist(storeKeys.serviceOrigin(id), undefined);
  }

  noteRemoval(store: Store, app: App): void {
    const removed = serviceDataOf(app);
    if (removed.mounts.length === 0) this.delete(store, app.id);
    else this.put(store, { ...this.get(app.id), id: app.id, removed });
  }

  #index(record: ServiceOrigin): void {
    const groupId = parentId(record.id);
    this.#byGroup.set(groupId, (this.#byGroup.get(groupId) ?? new Map<string, ServiceOrigin>()).set(record.id, record));
  }
}
