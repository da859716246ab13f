import { err, must, type Result } from "@mesolite/base";
import { type Parsed, podFields, type PodScheduling, type PodVolume } from "@mesolite/api";
import type { MarathonConfig } from "../../config.ts";
import type { Network } from "../app/app.ts";
import { type AppDefaults, defaultRoleOf } from "../app/normalise-app.ts";
import { defaultsFor, type Groups } from "../app/read-app.ts";
import { withStoredSize } from "../app/unlimited-size.ts";
import { type Refused, violation } from "../failure.ts";
import { definitionOf, withNewFields } from "../fields.ts";
import { parserOf } from "../parser-of.ts";
import { absoluteId } from "../path-id.ts";
import { missingField, readDefinition } from "../read-json.ts";
import { normaliseExpose } from "../service/exposures.ts";
import { type Pod, isWrittenBy } from "./pod.ts";

export type RawPod = Parsed<typeof podFields>;

export function readRawPod(value: unknown): Result<RawPod, Refused> {
  const raw = readDefinition(podFields, value);
  if (!raw.ok) return raw;
  const missing = (["id", "containers"] as const).filter((name) => raw.value[name] === undefined);
  const violations = missing.map((name) => violation(`/${name}`, ...missingField(name, value)));
  return violations.length === 0 ? raw : err({ kind: "json", violations });
}

/** Creates a pod from its parsed JSON. Its values are validated later with the whole root group, in `validateRoot`. */
export function newPod(raw: RawPod, base: string, config: MarathonConfig, version: string, groups: Groups): Pod {
  const id = absoluteId(raw.id ?? "/", base);
  const defaults = defaultsFor(config, id, groups);
  const hasData = hasPersistentVolumes(raw.volumes ?? []);
  const volumes = raw.volumes?.map((volume) => ({ ...volume, containerPath: volume.name }));
  const { cpus = 0.1, mem = 32, disk = 10 } = raw.executorResources ?? {};
  return definitionOf(podFields, raw, {
    id,
    version,
    containers: raw.containers ?? [],
    volumes: raw.volumes?.map(withStoredSize) ?? [],
    networks: networksOf(raw, defaults),
    expose: normaliseExpose(raw.expose),
    scheduling: schedulingOf(raw, hasData, defaults),
    executorResources: { cpus, mem, disk },
    role: raw.role ?? defaultRoleOf({ container: { volumes } }, id, defaults.role),
  });
}

export function hasPersistentVolumes(volumes: readonly Pick<PodVolume, "persistent">[]): boolean {
  return volumes.some(({ persistent }) => persistent !== undefined);
}

function networksOf({ networks = [] }: RawPod, { defaultNetworkName }: AppDefaults): readonly Network[] {
  if (networks.length === 0) return [{ mode: "host" }];
  return networks.map(({ mode = "container", name, labels }) => {
    return { mode, name: name ?? (mode === "container" ? defaultNetworkName : undefined), labels };
  });
}

function schedulingOf(raw: RawPod, hasData: boolean, defaults: AppDefaults): PodScheduling {
  const given = raw.scheduling ?? must(parserOf(podFields.fields.scheduling).parse({}), "the default scheduling");
  const roles = given.placement.acceptedResourceRoles;
  const writes = hasData || raw.volumes?.some(({ name, named }) => named && isWrittenBy(raw.containers ?? [], name));
  const unreachable = given.unreachableStrategy ?? (writes ? "disabled" : {});
  return {
    ...given,
    placement: {
      ...given.placement,
      acceptedResourceRoles: roles.length > 0 || hasData ? [...new Set(roles)] : (defaults.acceptedResourceRoles ?? []),
    },
    upgrade: writes
      ? { minimumHealthCapacity: 0.5, maximumOverCapacity: 0, ...given.upgrade }
      : { minimumHealthCapacity: 1, maximumOverCapacity: 1, ...given.upgrade },
    unreachableStrategy:
      unreachable === "disabled" ? "disabled" : { inactiveAfterSeconds: 0, expungeAfterSeconds: 0, ...unreachable },
  };
}

/** Fills in the defaults of fields that a stored pod lacks. */
export function savedPod(stored: Pod): Pod {
  const containers = parserOf(podFields.fields.containers).safeParse(stored.containers);
  return { ...withNewFields(podFields, stored), containers: containers.data ?? stored.containers };
}
