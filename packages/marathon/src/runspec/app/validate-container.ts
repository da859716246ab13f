import type { App, Container, Volume } from "./app.ts";
import { violation, type Violation } from "../failure.ts";
import { hasExternalVolume, validateExternal, validateSoleHolder } from "./external-volumes.ts";
import { validateLinuxInfo } from "../linux-info.ts";
import { hostDataOf, normalisePath } from "./host-data.ts";
import { isLocalVolume } from "./resident.ts";
import { validateBackup, validateMountPath, validateNamedVolume } from "./validate-named.ts";
import { validateLocalVolume } from "./validate-resident.ts";

/** Rejects container settings that cannot be applied to the task, instead of silently dropping them. */
export function validateContainer(app: App, features: readonly string[]): readonly Violation[] {
  const container = app.container;
  if (!container) return [];
  return [
    ...validateImage(container),
    ...validateFiles(app, container),
    ...container.volumes.flatMap((volume, i) =>
      validateVolume(app, volume, `/container/volumes(${i})`, container.type, features),
    ),
    ...(hasExternalVolume(container) ? validateSoleHolder(app) : []),
  ];
}

function validateImage({ type, docker, linuxInfo }: Container): Violation[] {
  const found: Violation[] = [];
  if (type === "DOCKER" && !docker) found.push(violation("/container/docker", "a DOCKER container needs docker.image"));
  if (docker?.credential) {
    const advice = "specify a secret in pullConfig, or set the registry credentials in --docker_config on the agents";
    found.push(violation("/container/docker/credential", `credential is not supported: ${advice}`));
  }
  if (linuxInfo) found.push(...validateLinuxInfo(linuxInfo, "/container/linuxInfo"));
  return found;
}

/** An agent makes a copy for each of them at every launch. */
const maxFileMounts = 256;

function validateFiles({ executor }: App, { docker, volumes }: Container): Violation[] {
  if (volumes.filter(({ files }) => files).length > maxFileMounts)
    return [violation("/container/volumes", `must not have more than ${maxFileMounts} volumes with files`)];
  return volumes.flatMap(({ files, named, containerPath }, i) => {
    const at = (field: string, message: string): Violation => violation(`/container/volumes(${i})/${field}`, message);
    if (!files) return [];
    if (!docker || !["", "//cmd"].includes(executor))
      return at("files", 'needs an image and the default executor. Use "fetch" to put files in the sandbox');
    if ((files.uid ?? 0) < 0) return at("files/uid", "must not be negative");
    if (!containerPath.startsWith("/")) return at("containerPath", "must be absolute in a volume with files");
    if (volumes.some((other, j) => j !== i && other.containerPath === containerPath))
      return at("containerPath", "is also the path of another volume");
    if (named?.type === "mount" || named?.copyImage) return at("files", "cannot be combined with copyImage or a mount disk");
    const hasRival =
      named && volumes.some((other) => other.named?.name === named.name && other.files && other.files.sha256 !== files.sha256);
    return hasRival ? at("files", "must be the same in all mounts of a named volume") : [];
  });
}

function validateVolume(
  app: App,
  volume: Volume,
  path: string,
  type: Container["type"],
  features: readonly string[],
): Violation[] {
  const kinds = [volume.hostPath, volume.persistent, volume.named ?? volume.files, volume.external, volume.secret].filter(
    (kind) => kind !== undefined,
  );
  if (kinds.length !== 1)
    return [violation(path, "must have exactly one of hostPath, persistent, named, external, secret, files")];
  if (volume.createHostPath !== undefined && !volume.hostPath?.startsWith("/"))
    return [violation(`${path}/createHostPath`, "needs an absolute hostPath")];
  const { bindOptions = [] } = volume;
  if (bindOptions.length > 0 && (type !== "DOCKER" || volume.persistent || volume.external))
    return [violation(`${path}/bindOptions`, "needs a DOCKER container, and hostPath, named, files or secret")];
  if (bindOptions.some((option) => option !== "z") && !volume.hostPath?.startsWith("/"))
    return [violation(`${path}/bindOptions`, "can only be z without an absolute hostPath")];
  if (volume.backup) {
    const { hostPath = "", mode, backup } = volume;
    return hostPath.startsWith("/") && mode !== "RO" && hostDataOf(app).includes(normalisePath(hostPath)) && !app.onEveryAgent
      ? validateBackup(app, backup, `${path}/backup`)
      : [
          violation(
            `${path}/backup`,
            "needs a writable, absolute hostPath that is neither a system path nor portable, and an app without onEveryAgent",
          ),
        ];
  }
  if (volume.secretFile) {
    const { mode, uid, gid } = volume.secretFile;
    if (volume.secret === undefined || !app.container?.docker)
      return [violation(`${path}/secretFile`, "needs secret and an image")];
    if (mode > 0o777 || [mode, uid, gid].some((value) => value < 0 || value >= 2 ** 31))
      return [violation(`${path}/secretFile`, "mode must be from 0 to 511 (0777), and uid and gid from 0 to 2147483647")];
  }
  if (isLocalVolume(volume))
    return [...validateLocalVolume(volume, path), ...validateBackup(app, volume.persistent.backup, `${path}/persistent/backup`)];
  if (volume.named)
    return [
      ...validateMountPath(app, volume.containerPath, `${path}/containerPath`),
      ...validateNamedVolume(app, volume.named, path),
    ];
  return volume.external ? validateExternal(volume, path, type, features) : [];
}
