/** Volumes of a driver of Docker's, which outlive their apps wherever these run: Marathon's provider `dvdi`. */
import type { Volume as WireVolume } from "@mesolite/wire";
import { violation, type Violation } from "../failure.ts";
import type { App, Container, Volume } from "./app.ts";

type External = NonNullable<Volume["external"]>;

/** Of `--enable_features`: the agents are Apache Mesos's, whose isolator `docker/volume` brings such volumes to processes. */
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
  const add = (field: string, sentence: string): void => void found.push(violation(`${path}/${field}`, sentence));
  if (!external.name) add("external/name", "must not be empty");
  if (external.provider !== "dvdi") add("external/provider", "must be dvdi");
  const { [driverOption]: driver, ...others } = external.options ?? {};
  if (!driver) add("external/options", `must name the volume's driver as ${driverOption}`);
  if (containerPath === "." || containerPath === "..") add("containerPath", "must be the path of a directory");
  if (type === "DOCKER") {
    // Docker is told a driver and a name when it makes a container, nothing else: the volume must be there as it should be.
    if (Object.keys(others).length > 0) add("external/options", `may only contain ${driverOption}`);
    if (external.size !== undefined)
      add("external/size", "must not be set for a DOCKER container; create the volume with this size in advance");
    return found;
  }
  if (!features.includes(feature))
    add(
      "external",
      `external volumes are supported for container type DOCKER only; for agents of Apache Mesos with the isolator docker/volume, start Marathon with --enable_features ${feature}`,
    );
  if (containerPath.includes("/")) add("containerPath", 'must not contain "/": the volume appears in the sandbox');
  if (mode === "RO") add("mode", "must be RW in a container of type MESOS");
  return found;
}

/** An external volume can be held by one instance at a time, also while an upgrade replaces it. */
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

/** Which apps hold which external volumes for themselves alone. */
export type Holders = ReadonlyMap<string, readonly string[]>;

export function holdersOf(apps: Iterable<App>): Holders {
  const holders = new Map<string, string[]>();
  for (const app of apps) {
    for (const name of ownNames(app)) {
      const ids = holders.get(name);
      if (ids) ids.push(app.id);
      else holders.set(name, [app.id]);
    }
  }
  return holders;
}

/** Names of volumes that an app holds alone. */
export function ownNames({ container }: Pick<App, "container">): readonly string[] {
  if (!container || !hasExternalVolume(container)) return none;
  return container.volumes.flatMap(({ external }) => (external?.name !== undefined && !external.shared ? [external.name] : []));
}

const none: readonly never[] = [];

/** What an app wants for itself and others have. @param before what it had already, which it may keep */
export function heldByOthers(
  app: App,
  before: App | undefined,
  holders: Holders,
  isVisible: (appId: string) => boolean,
): Violation[] {
  const kept = new Set(before ? ownNames(before) : none);
  return (app.container?.volumes ?? []).flatMap(({ external }, i) => {
    const { name = "", shared = false } = external ?? {};
    const others = shared || kept.has(name) ? [] : (holders.get(name) ?? []).filter((id) => id !== app.id);
    if (others.length === 0) return [];
    const who = others.filter(isVisible).slice(0, 3).join(", ") || "another app";
    return [
      violation(
        `/container/volumes(${i})/external/name`,
        `the volume ${name} is already used by ${who}: set shared in both apps, or use another name`,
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

/** For the driver, in its own words. */
export function externalOptionsOf({ options = {}, size }: External): { key: string; value: string }[] {
  const given = { ...options, ...(size !== undefined && { [`${prefix}size`]: String(size) }) };
  return Object.entries(given).flatMap(([key, value]) =>
    key.startsWith(prefix) && key !== driverOption ? [{ key: key.slice(prefix.length), value: value.trim() }] : [],
  );
}
