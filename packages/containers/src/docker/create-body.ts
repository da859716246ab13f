/**
 * Builds the Docker Engine's create request from a container spec. The order and rules follow what the Mesos agent passes to
 * `docker run`.
 */
import {
  dockerContainerName,
  err,
  must,
  ok,
  type ContainerCommand,
  type ContainerSpec,
  type ContainerVolume,
  type DockerSpec,
  type Result,
} from "@mesolite/base";
import { resolve } from "node:path";
import { holderImage, holderProgram } from "./holder-image.ts";
import { parseImageName } from "./image-name.ts";
import { applyRunOptions, type ContainerBody } from "./run-options.ts";

export interface DockerSettings {
  /** The sandbox's mount point inside containers (`--sandbox_directory`). */
  readonly sandboxDirectory: string;
  /** The label value that identifies this agent's containers. */
  readonly ownerTag: string;
}

export const ownerLabel = "mesolite.owner";
const containerIdLabel = "mesolite.container_id";

export function createBody(spec: ContainerSpec, docker: DockerSpec, settings: DockerSettings): Result<ContainerBody> {
  const { command } = spec;
  const body: ContainerBody = {
    Image: command.kind === "none" ? holderImage : parseImageName(docker.image).full,
    Env: Object.entries(spec.environment).map(([name, value]) => `${name}=${value}`),
    Labels: { [ownerLabel]: settings.ownerTag, [containerIdLabel]: spec.containerId },
    ExposedPorts: {},
    Volumes: {},
    ...(docker.hostname !== undefined && { Hostname: docker.hostname }),
    ...(docker.user !== undefined && { User: docker.user }),
    ...(docker.stopTimeoutSeconds !== undefined && { StopTimeout: docker.stopTimeoutSeconds }),
    ...commandFields(command),
    ...(spec.terminal && { Tty: true, OpenStdin: true }),
    HostConfig: {
      NetworkMode: networkMode(docker, spec.parent),
      // A container without a command uses the host's pid namespace. In its own namespace, its process would be pid 1, which only
      // SIGKILL can terminate.
      ...(command.kind === "none" && { PidMode: "host" }),
      Privileged: docker.privileged,
      Binds: [],
      PortBindings: {},
    },
  };
  addBind(body, { source: spec.sandboxDir, target: settings.sandboxDirectory });
  const volumes = addVolumes(body, [...docker.volumes, ...spec.volumes], spec.sandboxDir, settings.sandboxDirectory);
  if (!volumes.ok) return volumes;
  for (const { hostPort, containerPort, protocol } of docker.portMappings) {
    const port = `${containerPort}/${protocol}`;
    body.ExposedPorts[port] = {};
    (body.HostConfig.PortBindings[port] ??= []).push({ HostPort: String(hostPort) });
  }
  const applied = applyRunOptions(body, docker.parameters);
  return applied.ok ? ok(body) : applied;
}

/**
 * Configures the Docker Engine's own log of the container's output. The task's `log-opt` values override these settings.
 *
 * The log gets a size limit, because the `json-file` driver has none by default. That driver is also made non-blocking, because
 * it is slow and would delay the output stream that we read. Such a delay can lose output: the engine discards whatever is still
 * unread 2 s after the container exits.
 */
export function limitEngineLog({ HostConfig }: ContainerBody, defaultDriver: string | undefined): void {
  const given = HostConfig["LogConfig"] as { readonly Type: string; readonly Config: object } | undefined;
  const Type = given?.Type || defaultDriver;
  // The type is empty with Podman, which reports no default log driver. Podman does not support `max-file` or `mode`, so only
  // `max-size` is set. That option is safe with any driver, because drivers that write no files ignore it.
  if (Type === "") HostConfig["LogConfig"] = { Type, Config: { "max-size": "10m", ...given?.Config } };
  if (Type !== "json-file") return;
  HostConfig["LogConfig"] = { Type, Config: { "max-size": "5m", "max-file": "2", mode: "non-blocking", ...given?.Config } };
}

/** A nested container shares its parent's network. */
function networkMode({ network, userNetwork }: DockerSpec, parent: string | undefined): string {
  if (parent !== undefined && network !== "HOST") return `container:${dockerContainerName(parent)}`;
  return network === "USER" ? must(userNetwork, "the name of a USER network") : network.toLowerCase();
}

function commandFields(command: ContainerCommand): Pick<ContainerBody, "Cmd" | "Entrypoint"> {
  switch (command.kind) {
    case "shell":
      return { Entrypoint: ["/bin/sh"], Cmd: ["-c", command.value] };
    case "exec":
      return { Entrypoint: [command.file], Cmd: command.argv.slice(1) };
    case "image":
      return command.args.length === 0 ? {} : { Cmd: command.args };
    case "none":
      return { Entrypoint: [holderProgram] };
  }
}

/**
 * Adds a bind mount. It goes into `Binds` if possible, because the engine then creates a missing source directory. A path with a
 * colon can only be expressed in `Mounts`, in which case the launch code must create the directory.
 */
function addBind({ HostConfig }: ContainerBody, bind: { source: string; target: string; mode?: "ro" | "rw" }): void {
  const { source, target, mode } = bind;
  if (`${source}${target}`.includes(":"))
    (HostConfig.Mounts ??= []).push({ Type: "bind", Source: source, Target: target, ReadOnly: mode === "ro" });
  else HostConfig.Binds.push([source, target, ...(mode === undefined ? [] : [mode])].join(":"));
}

/** Call it when `body` has all its mounts. Only `Binds` can set an SELinux label. */
export function addBindOptions(
  { HostConfig }: ContainerBody,
  volumes: readonly ContainerVolume[],
  mappedSandbox: string,
): Result<void> {
  for (const { containerPath, bindOptions } of volumes) {
    if (!bindOptions) continue;
    const target = resolve(mappedSandbox, containerPath);
    const mount = HostConfig.Mounts?.find(({ Type, Target }) => Type === "bind" && resolve(Target) === target);
    if (mount) {
      if (`${mount.Source}${target}`.includes(":"))
        return err(`the mount at ${target} cannot have the options ${bindOptions.join()}, because its path contains a colon`);
      HostConfig.Mounts = HostConfig.Mounts!.filter((other) => other !== mount);
      HostConfig.Binds.push(`${mount.Source}:${target}:${mount.ReadOnly ? "ro" : "rw"}`);
    }
    HostConfig.Binds = HostConfig.Binds.map((bind) => (bind.split(":")[1] === target ? [bind, ...bindOptions].join() : bind));
  }
  return ok(undefined);
}

/**
 * Resolves the host path of a mount. A persistent volume is mounted into the sandbox only inside the container, not on the host.
 * A path below the volume's mount point is therefore translated to the volume's real directory. Otherwise, data written to that
 * path would be lost.
 */
export function sourceOf(hostPath: string, volumes: readonly ContainerVolume[], sandboxDir: string): string {
  const path = resolve(sandboxDir, hostPath);
  for (const { isPersistent, containerPath, hostPath: home } of volumes) {
    const mountPoint = resolve(sandboxDir, containerPath);
    if (isPersistent && home !== undefined && `${path}/`.startsWith(`${mountPoint}/`))
      return `${home}${path.slice(mountPoint.length)}`;
  }
  return path;
}

/** The engine creates the volume if it does not exist. The driver options apply only at creation. */
function addDriverVolume({ HostConfig }: ContainerBody, volume: ContainerVolume, Target: string): void {
  const { volumeName: Source = "", driver: Name = "local", driverOptions: Options, readOnly: ReadOnly } = volume;
  const VolumeOptions = { DriverConfig: { Name, Options } };
  (HostConfig.Mounts ??= []).push({ Type: "volume", Source, Target, ReadOnly, VolumeOptions });
}

/** Relative paths are resolved against the sandbox, both on the host and in the container. */
function addVolumes(
  body: ContainerBody,
  volumes: readonly ContainerVolume[],
  sandboxDir: string,
  mappedSandbox: string,
): Result<void> {
  for (const volume of volumes) {
    if (volume.subPath !== undefined) continue; // See `mountSubPaths`.
    if (volume.files && volume.hostPath === undefined) continue; // See `Uploads.place`.
    if (volume.hostPath === undefined && volume.volumeName === undefined) {
      body.Volumes[volume.containerPath] = {};
      continue;
    }
    const source = volume.volumeName ?? sourceOf(volume.hostPath ?? "", volumes, sandboxDir);
    const target = resolve(mappedSandbox, volume.containerPath);
    if (volume.driverOptions && volume.volumeName !== undefined) {
      addDriverVolume(body, volume, target);
      continue;
    }
    addBind(body, { source, target, mode: volume.readOnly ? "ro" : "rw" });
    if (volume.driver === undefined) continue;
    const other = body.HostConfig["VolumeDriver"];
    if (other !== undefined && other !== volume.driver)
      return err(`a container cannot use two volume drivers (${JSON.stringify(other)} and ${volume.driver})`);
    body.HostConfig["VolumeDriver"] = volume.driver;
  }
  return ok(undefined);
}
