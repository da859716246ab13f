import type { App, Container, Volume } from "./app.ts";
import { violation, type Violation } from "../failure.ts";
import { hasExternalVolume, validateExternal, validateSoleHolder } from "./external-volumes.ts";
import { validateLinuxInfo } from "../linux-info.ts";
import { isLocalVolume } from "./resident.ts";
import { validateBackup, validateMountPath, validateNamedVolume } from "./validate-named.ts";
import { validateLocalVolume } from "./validate-resident.ts";

/** Rejects container settings that cannot be applied to the task, instead of silently dropping them. */
export function validateContainer(app: App, features: readonly string[]): readonly Violation[] {
  const container = app.container;
  if (!container) return [];
  return [
    ...validateImage(container),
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

function validateVolume(
  app: App,
  volume: Volume,
  path: string,
  type: Container["type"],
  features: readonly string[],
): Violation[] {
  const kinds = [volume.hostPath, volume.persistent, volume.named, volume.external, volume.secret].filter(
    (kind) => kind !== undefined,
  );
  if (kinds.length !== 1) return [violation(path, "must have exactly one of hostPath, persistent, named, external, secret")];
  if (isLocalVolume(volume))
    return [...validateLocalVolume(volume, path), ...validateBackup(app, volume.persistent.backup, `${path}/persistent/backup`)];
  if (volume.named)
    return [
      ...validateMountPath(app, volume.containerPath, `${path}/containerPath`),
      ...validateNamedVolume(app, volume.named, path),
    ];
  return volume.external ? validateExternal(volume, path, type, features) : [];
}
