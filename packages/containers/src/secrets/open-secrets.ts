import {
  type ContainerSpec,
  type ContainerVolume,
  type Environment,
  err,
  ok,
  type Result,
  secretPrefix,
  type WithSecrets,
} from "@mesolite/base";
import type { Containerizer } from "../port.ts";
import { taskUser } from "../process/system-user.ts";
import { SecretFiles } from "./secret-files.ts";

export interface SecretOptions {
  /** Where files with secrets are; of this agent alone. */
  readonly directory: string;
  /** Undefined: it was closed with another key. */
  readonly open: (closed: Uint8Array) => Uint8Array | undefined;
  /** `--switch_user`, and this process may. */
  readonly switchUser: boolean;
}

/** The same containers, which get their secrets at the last moment: nobody before a maker needs to know one. */
export function openSecrets(maker: Containerizer, options: SecretOptions): Containerizer {
  const files = new SecretFiles(options.directory);
  return {
    ...maker,
    async launch(spec, attempt, progress) {
      const opened = await openSpec(spec, files, options);
      if (opened.ok) return maker.launch(opened.value, attempt, progress);
      return { kind: "failed", message: opened.error, reason: "REASON_CONTAINER_LAUNCH_FAILED" };
    },
    async destroy(containerId) {
      await maker.destroy(containerId);
      files.remove(containerId);
    },
    async recover(specs) {
      files.removeOthers(new Set(specs.map(({ containerId }) => containerId)));
      return maker.recover(specs);
    },
    async runProbe(containerId, probe, timeoutMs) {
      if (probe.kind !== "command") return maker.runProbe(containerId, probe, timeoutMs);
      const opened = openEnvironment(probe.environment, options);
      if (!opened.ok) return { kind: "failed", message: opened.error };
      return maker.runProbe(containerId, { ...probe, ...opened.value }, timeoutMs);
    },
    async openSession(containerId, session) {
      const opened = openEnvironment(session.environment, options);
      return opened.ok ? maker.openSession(containerId, { ...session, ...opened.value }) : opened;
    },
  };
}

type Opening = Pick<SecretOptions, "open">;

async function openSpec(spec: ContainerSpec, files: SecretFiles, options: SecretOptions): Promise<Result<ContainerSpec>> {
  const environment = openEnvironment(spec.environment, options);
  if (!environment.ok) return environment;
  const volumes = await withFiles(spec, spec.volumes, files, options);
  if (!volumes.ok) return volumes;
  const opened = { ...spec, ...environment.value, volumes: volumes.value };
  if (!spec.docker) return ok(opened);
  const ofDocker = await withFiles(spec, spec.docker.volumes, files, options);
  if (!ofDocker.ok) return ofDocker;
  const pullConfig =
    spec.docker.pullConfig === undefined ? ok(undefined) : openText(spec.docker.pullConfig, "pullConfig", options);
  if (!pullConfig.ok) return pullConfig;
  return ok({ ...opened, docker: { ...spec.docker, volumes: ofDocker.value, pullConfig: pullConfig.value } });
}

function openEnvironment(
  environment: Environment,
  options: Opening,
): Result<WithSecrets & { readonly environment: Environment }> {
  const names = Object.keys(environment).filter((name) => environment[name]?.startsWith(secretPrefix));
  if (names.length === 0) return ok({ environment });
  const opened: Record<string, string> = { ...environment };
  for (const name of names) {
    const text = openText(environment[name] ?? "", `environment variable ${name}`, options);
    if (!text.ok) return text;
    opened[name] = text.value;
  }
  return ok({ environment: opened, secretVariables: names });
}

/** Secrets of volumes become files, and the volumes those of host paths. */
async function withFiles(
  { containerId, containerizer, user }: ContainerSpec,
  volumes: readonly ContainerVolume[],
  files: SecretFiles,
  options: SecretOptions,
): Promise<Result<readonly ContainerVolume[]>> {
  if (volumes.every(({ secret }) => secret === undefined)) return ok(volumes);
  const reader = containerizer === "docker" ? ok("container" as const) : await taskUser(user, options.switchUser);
  if (!reader.ok) return reader;
  const found: ContainerVolume[] = [];
  for (const [i, { secret, ...volume }] of volumes.entries()) {
    if (secret === undefined) found.push(volume);
    else {
      const value = openBytes(secret, `volume ${volume.containerPath}`, options);
      if (!value.ok) return value;
      found.push({ ...volume, hostPath: files.write(containerId, i, value.value, reader.value) });
    }
  }
  return ok(found);
}

function openBytes(text: string, where: string, { open }: Opening): Result<Uint8Array> {
  const value = open(Buffer.from(text.slice(secretPrefix.length), "base64"));
  return value
    ? ok(value)
    : err(`cannot decrypt the secret in ${where}: the agent no longer has the key that it had when it received the task`);
}

function openText(text: string, where: string, options: Opening): Result<string> {
  const bytes = openBytes(text, where, options);
  if (!bytes.ok) return bytes;
  try {
    return ok(new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes.value));
  } catch {
    return err(`the secret in ${where} is not text: pass it to the task as a file in a volume`);
  }
}
