/** The directories in which a service's program looks for its data, before and after a change, and what the agents find in them. */
import { type DirectoryQuery, parseImageReference } from "@mesolite/base";
import { persistenceIdOf } from "../model/reservation.ts";
import { type DataMount, mountAt } from "../runspec/app/data-mounts.ts";
import { isMainSetting, stores } from "../runspec/app/data-settings.ts";
import { normalisePath } from "../runspec/app/host-data.ts";
import { hostPathsOf } from "../state/host-paths.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { ServiceData } from "../state/service-origins.ts";
import { isOldCopy } from "../state/volume-state.ts";
import type { UploadLookup } from "../volumes/upload-changes.ts";

export interface DataDirectory {
  /** The variable or option that selects it. */
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly wasSet: boolean;
  /** Whether `from` stands for a default of the image that is not known. */
  readonly isGuess: boolean;
}

export function dataDirectories(state: MarathonState, before: ServiceData, after: ServiceData): readonly DataDirectory[] {
  if (!before.settings) return [];
  return Object.keys({ ...before.settings, ...after.settings }).flatMap((key): DataDirectory | [] => {
    const [old, next] = [before.settings?.[key], after.settings?.[key]];
    if (old && next) return { name: next.name, from: old.path, to: next.path, wasSet: true, isGuess: false };
    if (!isMainSetting(key)) return [];
    const { name, path } = (old ?? next)!;
    const unset = old ? after : before;
    const known = defaultOf(state, key, unset);
    const other = known ?? likelyMount(unset, key, path)?.path;
    if (other === undefined) return [];
    return old
      ? { name, from: path, to: other, wasSet: true, isGuess: false }
      : { name, from: other, to: path, wasSet: false, isGuess: known === undefined };
  });
}

/** An image that has no volume at the official directory has another default. */
function defaultOf(state: MarathonState, key: string, service: ServiceData): string | undefined {
  const version = key === "postgres" ? Number(postgresVersionOf(state, service)) : Number.NaN;
  const ofPostgres = `/var/lib/postgresql/${version >= 18 ? `${version}/docker` : "data"}`;
  const directory = Number.isNaN(version) ? stores[key]?.directory : ofPostgres;
  return directory !== undefined && mountAt(service.mounts, directory) ? directory : undefined;
}

/** Other services often get the variables of a database from a shared env file, and do not use them. */
function likelyMount({ mounts, program }: ServiceData, key: string, path: string): DataMount | undefined {
  const writable = mounts.filter(({ isWritable }) => isWritable);
  return mountAt(writable, path) ?? (writable.length === 1 && stores[key]?.program.test(program) ? writable[0] : undefined);
}

/** Returns undefined if the image is not known to be PostgreSQL. */
export function postgresVersionOf(
  { postgresVersions }: MarathonState,
  { image, imageId, program }: ServiceData,
): string | undefined {
  const { tag, digest = imageId?.match(/sha256:\w+/)?.[0] ?? "" } = parseImageReference(image);
  const tagged = /^(postgres(ql)?|postgis)$/.test(program)
    ? (/^(9\.\d|\d\d?)(?=$|[.-]|beta|rc)/.exec(tag)?.[1] ?? "(unknown version)")
    : /\bpg(\d\d)\b/.exec(tag)?.[1];
  return postgresVersions.get(digest) ?? tagged;
}

/** Returns a request for each copy of the directory that a container sees at `path`, or none if Marathon knows no agent with it. */
export function directoryLookups(state: MarathonState, mount: DataMount, path: string): readonly UploadLookup[] {
  if (mount.hasUnknownPaths) return [];
  const below = normalisePath(`/${mount.subPath ?? ""}/${path.slice(mount.path.length)}`);
  return placesOf(state, mount).map(({ agentId, volume }) => ({
    key: JSON.stringify([agentId, volume.hostPath ?? volume.persistenceId, below]),
    agentId,
    query: { volume, path: below },
  }));
}

type Place = Pick<DirectoryQuery, "volume"> & { readonly agentId: string };

function placesOf(state: MarathonState, { kind, appId, source }: DataMount): readonly Place[] {
  const { root, volumes, instances } = state;
  if (kind === "external") return [];
  if (kind === "host")
    return hostPathsOf(state, [root.apps.get(appId) ?? []].flat())
      .filter(({ path }) => path === source)
      .map(({ agent }) => ({ agentId: agent.agentId, volume: { role: "*", persistenceId: "", hostPath: source } }));
  const holders =
    kind === "named"
      ? [volumes.named.get(source) ?? []].flat()
      : [
          ...instances
            .ofApp(appId)
            .map(({ role, agent, reservation }) => ({ appId, role, agent, volumes: reservation?.volumes ?? [] })),
          ...volumes.retained.ofApp(appId).filter((kept) => !isOldCopy(kept)),
        ];
  return holders.flatMap(({ appId: owner, role, agent, volumes: held }) =>
    held
      .filter(({ containerPath }) => kind === "named" || containerPath === source)
      .map((one) => ({ agentId: agent?.agentId ?? "", volume: { role, persistenceId: persistenceIdOf(owner, one) } })),
  );
}
