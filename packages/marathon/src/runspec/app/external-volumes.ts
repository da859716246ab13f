/**
 * External volumes, which Marathon calls the `dvdi` provider. A Docker volume driver manages them, so they outlive an app and are
 * not tied to one agent.
 */
import type { Volume as WireVolume } from "@mesolite/wire";
import { violation, type Violation } from "../failure.ts";
import type { App, Container, Volume } from "./app.ts";

type External = NonNullable<Volume["external"]>;

/**
 * The `--enable_features` value that allows external volumes in Mesos containers. By setting it, the operator declares that the
 * agents run Apache Mesos, whose `docker/volume` isolator mounts such volumes.
 */
const feature = "external_volumes";

const prefix = "dvdi/";
const driverOption = `${prefix}driver`;

export function hasExternalVolume(container: { readonly volumes?: readonly Pick<Volume, "external">[] | undefined }): boolean {
  return (container.volumes ?? []).some((volume) => volume.external !== undefined);
}

export function validateExternal(
  { external = {}, containerPath, mode }: Volume,
  path: string,
  type: Container["type"],
  features: readonly string[],
): Violation[] {
  const found: Violation[] = [];
  const add = (field: string, message: string): void => void found.push(violation(`${path}/${field}`, message));
  if (!external.name) add("external/name", "must not be empty");
  if (external.provider !== "dvdi") add("external/provider", "must be dvdi");
  const { [driverOption]: driver, ...others } = external.options ?? {};
  if (!driver) add("external/options", `must set ${driverOption} to the name of the volume's driver`);
  if (containerPath === "." || containerPath === "..") add("containerPath", "must be the path of a directory");
  if (type === "DOCKER") {
    // When Docker creates a container, it receives only the volume's driver and name. The volume must therefore already exist
    // with the desired settings.
    if (Object.keys(others).length > 0) add("external/options", `may only contain ${driverOption}`);
    if (external.size !== undefined)
      add("external/size", "must not be set for a DOCKER container; create the volume with this size in advance");
    return found;
  }
  if (!features.includes(feature))
    add(
      "external",
      `external volumes are supported for container type DOCKER only; if your agents run Apache Mesos with the docker/volume isolator, start Marathon with --enable_features ${feature}`,
    );
  if (containerPath.includes("/")) add("containerPath", 'must not contain "/": the volume appears in the sandbox');
  if (mode === "RO") add("mode", "must be RW in a container of type MESOS");
  return found;
}

/** Only one instance at a time can use an external volume, even during a rolling update. */
export function validateSoleHolder({ id, instances, upgradeStrategy, container }: App): Violation[] {
  const found: Violation[] = [];
  if (instances > 1) {
    found.push(violation("/instances", `Number of instances is limited to 1 when declaring DVDI volumes in app [${id}]`));
  }
  if (upgradeStrategy.maximumOverCapacity !== 0) {
    found.push(violation("/upgradeStrategy/maximumOverCapacity", "must be 0 for an app with an external volume"));
  }
  const names = (container?.volumes ?? []).flatMap(({ external }) => external?.name ?? []);
  const twice = names.find((name, i) => names.indexOf(name) < i);
  if (twice !== undefined) found.push(violation("/container/volumes", `the external volume ${twice} is listed more than once`));
  return found;
}

/** The IDs of the apps that use each external volume exclusively, by volume name. */
export type Holders = ReadonlyMap<string, readonly string[]>;

export function holdersOf(apps: Iterable<App>): Holders {
  const holders = new Map<string, string[]>();
  for (const app of apps) {
    for (const name of exclusiveVolumeNames(app)) {
      const ids = holders.get(name);
      if (ids) ids.push(app.id);
      else holders.set(name, [app.id]);
    }
  }
  return holders;
}

/** Returns the names of the external volumes that an app uses exclusively. */
export function exclusiveVolumeNames({ container }: Pick<App, "container">): readonly string[] {
  if (!container || !hasExternalVolume(container)) return none;
  return container.volumes.flatMap(({ external }) => (external?.name !== undefined && !external.shared ? [external.name] : []));
}

const none: readonly never[] = [];

/**
 * Reports the volumes that an app wants to use exclusively, if other apps already use them.
 * @param before the app's previous definition. The app may keep the volumes of that definition.
 */
export function heldByOthers(
  app: App,
  before: App | undefined,
  holders: Holders,
  isVisible: (appId: string) => boolean,
): Violation[] {
  const kept = new Set(before ? exclusiveVolumeNames(before) : none);
  return (app.container?.volumes ?? []).flatMap(({ external }, i) => {
    const { name = "", shared = false } = external ?? {};
    const others = shared || kept.has(name) ? [] : (holders.get(name) ?? []).filter((id) => id !== app.id);
    if (others.length === 0) return [];
    const users = others.filter(isVisible).slice(0, 3).join(", ") || "another app";
    return [
      violation(
        `/container/volumes(${i})/external/name`,
        `the volume ${name} is already used by ${users}: set "shared" to true in both apps, or use another name`,
      ),
    ];
  });
}

export function wireExternal({ external = {}, containerPath, mode = "RW" }: Volume): WireVolume {
  const parameter = externalOptionsOf(external);
  const docker_volume = {
    driver: external.options?.[driverOption],
    name: external.name ?? "",
    driver_options: parameter.length === 0 ? undefined : { parameter },
  };
  return { mode, container_path: containerPath, source: { type: "DOCKER_VOLUME", docker_volume } };
}

/** Returns the options for the volume driver, without the `dvdi/` prefix. */
export function externalOptionsOf({ options = {}, size }: External): { key: string; value: string }[] {
  const given = { ...options, ...(size !== undefined && { [`${prefix}size`]: String(size) }) };
  return Object.entries(given).flatMap(([key, value]) =>
    key.startsWith(prefix) && key !== driverOption ? [{ key: key.slice(prefix.length), value: value.trim() }] : [],
  );
}
