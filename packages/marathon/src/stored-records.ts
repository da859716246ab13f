import { migrateStore, type Put } from "@mesolite/base";
import { decodeUtf8 } from "@mesolite/wire";
import { migrations } from "./backup/migrations.ts";
import { withDerivedHealth } from "./model/containers.ts";
import type { Instance } from "./model/instance.ts";
import type { Sliced } from "./slices.ts";
import { InstanceIndex } from "./state/instance-index.ts";
import type { EndpointRecord } from "./state/service-state.ts";
import { storeKeys } from "./store-keys.ts";

/** The contents of the store, with the instances and their endpoints already parsed. They are by far the most numerous records. */
export interface StoredRecords {
  /** The contents before the migrations. */
  readonly recovered: ReadonlyMap<string, Uint8Array>;
  readonly migrated: readonly Put[];
  readonly store: ReadonlyMap<string, Uint8Array>;
  /** The keys of all records except the instances and endpoints. */
  readonly keys: readonly string[];
  /** Ordered by creation time, and then by ID. */
  readonly instances: InstanceIndex;
  /** By instance ID. Each instance that has passed a health check has one. */
  readonly endpoints: Map<string, EndpointRecord>;
}

/** Parsing or indexing one instance takes about this fraction of the work for one app. */
const workPerInstance = 0.2;

/** Stored records are trusted and not validated. */
export function* readStoredRecords(recovered: ReadonlyMap<string, Uint8Array>): Sliced<StoredRecords> {
  const { contents: store, puts: migrated } = migrateStore(migrations, recovered);
  const prefix = storeKeys.instance("");
  const endpointPrefix = storeKeys.endpoint("");
  const endpoints = new Map<string, EndpointRecord>();
  const keys: string[] = [];
  // One step creates at most a few hundred instances, so sorting each group replaces one long sort.
  const byCreation = new Map<number, Instance[]>();
  for (const [key, value] of store) {
    if (key.startsWith(prefix)) {
      const instance = JSON.parse(decodeUtf8(value)) as Instance;
      if (!byCreation.get(instance.createdAtMs)?.push(instance)) byCreation.set(instance.createdAtMs, [instance]);
    } else if (key.startsWith(endpointPrefix)) {
      const record = JSON.parse(decodeUtf8(value)) as EndpointRecord;
      endpoints.set(record.instanceId, record);
    } else keys.push(key);
    yield workPerInstance;
  }
  const instances = new InstanceIndex();
  for (const createdAtMs of Float64Array.from(byCreation.keys()).sort()) {
    for (const instance of byCreation.get(createdAtMs)?.sort((a, b) => (a.id < b.id ? -1 : 1)) ?? []) {
      instances.set(withDerivedHealth(instance));
      yield workPerInstance;
    }
  }
  return { recovered, migrated, store, keys, instances, endpoints };
}
