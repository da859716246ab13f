/** The steps from a spec to a running Docker container. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { chown, lstat, mkdir } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { promisify } from "node:util";
import { type ContainerSpec, defaultPath, err, ok, oneLine, type Result } from "@mesolite/base";
import { unlessAborted, within } from "../deadline.ts";
import type { LaunchOutcome, LaunchProgress } from "../port.ts";
import type { Launching } from "../process/launching.ts";
import { type SystemUser, taskUser } from "../process/system-user.ts";
import { addLine } from "../sandbox/add-line.ts";
import { createSandbox, openLogs } from "../sandbox/create-sandbox.ts";
import { openVolumes } from "../sandbox/open-volumes.ts";
import { linkTask } from "../sandbox/task-link.ts";
import { createBody, limitEngineLog, type DockerSettings } from "./create-body.ts";
import { type DockerContainer, learnFrom } from "./docker-container.ts";
import type { DockerFiles } from "./docker-files.ts";
import { inspect } from "./docker-recovery.ts";
import { type Engine, EngineError, type InspectAnswer } from "./engine.ts";
import { parseDockerConfig } from "./registry-auth.ts";
import { parseImageName } from "./image-name.ts";
import type { ImagePuller } from "./pull.ts";
import { readSandboxConfig, type SandboxConfig } from "./sandbox-config.ts";

export interface DockerLaunchDependencies {
  readonly engine: Engine;
  /** `--docker_socket` */
  readonly socketPath: string;
  /** Returns the log driver of containers that name none. */
  readonly defaultLogDriver: () => Promise<string | undefined>;
  readonly puller: ImagePuller;
  readonly files: DockerFiles;
  readonly launching: Launching;
  readonly settings: DockerSettings;
  /** `--switch_user`, and this process may: for the sandbox and the fetches. */
  readonly switchUser: boolean;
}

/** The same as for other calls to the engine. */
const attachTimeoutMs = 60_000;

type Started = Extract<LaunchOutcome, { kind: "started" }>;

/** @returns an error sentence when the command did not start and never will */
export async function launchDocker(
  spec: ContainerSpec,
  container: DockerContainer,
  parts: DockerLaunchDependencies,
  progress: (step: LaunchProgress) => void,
): Promise<Result<Started>> {
  if (!spec.docker) return err("it names no Docker image");
  const body = createBody(spec, spec.docker, parts.settings);
  if (!body.ok) return body;
  const { logs } = parts.launching;
  const rotation = logs.rotationOf(spec);
  if (!rotation.ok) return rotation;
  parts.files.create(spec.containerId);
  const { signal } = container.cancel;
  const user = await taskUser(spec.user, parts.switchUser);
  if (!user.ok) return user;
  const volumes = await openVolumes(spec.volumes, user.value);
  if (!volumes.ok) return volumes;
  const sandbox = await createSandbox(spec.sandboxDir, user.value);
  if (spec.parent !== undefined) await linkTask(spec.sandboxDir, spec.taskId);
  await openLogs(sandbox, user.value);
  for (const warning of rotation.value.warnings) addLine(spec.sandboxDir, warning);
  const shared = await makeShared(spec, user.value);
  if (!shared.ok) return shared;
  const onUri = (uri: string) => progress({ kind: "fetching", uri });
  const fetched = await parts.launching.fetcher.fetch({
    containerId: spec.containerId,
    uris: spec.uris,
    sandbox,
    user: user.value,
    signal,
    onUri,
  });
  if (!fetched.ok) return fetched;
  const ownConfig = (): SandboxConfig => configOf(spec.docker?.pullConfig) ?? readSandboxConfig(sandbox.directory, user.value);
  const image = await (spec.command.kind === "none"
    ? parts.puller.makeHolder()
    : ensureImage(spec.docker, parts.puller, ownConfig, signal, progress));
  if (!image.ok) return image;
  if (spec.docker.startsInSandbox && !(await parts.puller.directoryOf(parseImageName(spec.docker.image))))
    body.value["WorkingDir"] = parts.settings.sandboxDirectory;

  container.isTerminal = body.value["Tty"] === true;
  progress({ kind: "starting" });
  for (const { Type, Source } of body.value.HostConfig.Mounts ?? [])
    if (Type === "bind" && !existsSync(Source)) await makeSource(Source);
  limitEngineLog(body.value, await parts.defaultLogDriver());
  const create = { method: "POST", path: "/containers/create", query: { name: container.name }, body: body.value } as const;
  const { Id = container.name } = await parts.engine.call<{ Id?: string }>(create);
  const source = { socketPath: parts.socketPath, container: Id, isTerminal: container.isTerminal };
  if (!container.isHolder) await logs.add(spec, user.value, rotation.value.value, source);
  const attached = await within(attachTimeoutMs, (late) => unlessAborted(logs.open(spec.containerId), late), signal).catch(() =>
    err(`the Docker Engine did not respond within ${attachTimeoutMs / 1000} s`),
  );
  if (signal.aborted) return err("it was killed before it started");
  if (!attached.ok) return err(`cannot attach to the container's output: ${attached.error}`);
  parts.files.markStarting(spec.containerId); // From here on a restarted agent must not assume that it never ran.
  await parts.engine.call({ method: "POST", path: `/containers/${container.name}/start` });
  return ok(await describeStarted(container, parts.engine, spec.secretVariables));
}

/**
 * Directories that containers of a group share in the sandbox around theirs: the first of them makes each, for its user. The engine would
 * follow a link that a container has put in the place of one, to anywhere on this machine.
 */
async function makeShared({ sandboxDir, docker }: ContainerSpec, user: SystemUser | undefined): Promise<Result<void>> {
  const outer = dirname(dirname(sandboxDir));
  for (const { hostPath, isShared, containerPath } of docker?.volumes ?? []) {
    if (!isShared || hostPath === undefined) continue;
    let directory = outer;
    for (const part of relative(outer, hostPath).split("/")) {
      directory = join(directory, part);
      const isNew = await mkdir(directory).then(
        () => true,
        () => false, // It is there, or what follows says why not.
      );
      if (!(await lstat(directory)).isDirectory()) return err(`the shared volume at ${containerPath} is no directory`);
      if (isNew && user) await chown(directory, user.uid, user.gid);
    }
  }
  return ok(undefined);
}

/**
 * By the machine's `mkdir`: Node's own `recursive` goes round for ever where the kernel denies a directory, as below /proc.
 * @throws with a sentence
 */
async function makeSource(path: string): Promise<void> {
  try {
    await promisify(execFile)("mkdir", ["-p", "--", path], { env: { PATH: defaultPath, LC_ALL: "C" }, timeout: 10_000 });
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: string };
    throw new Error(`${path} can't be made: ${oneLine(stderr || message, 300)}`, { cause: error });
  }
}

async function ensureImage(
  docker: NonNullable<ContainerSpec["docker"]>,
  puller: ImagePuller,
  ownConfig: () => SandboxConfig,
  signal: AbortSignal,
  progress: (step: LaunchProgress) => void,
): Promise<Result<void>> {
  const image = parseImageName(docker.image);
  if (!docker.forcePullImage && (await puller.isPresent(image))) return ok(undefined);
  progress({ kind: "pulling", image: image.full });
  const cancelled = new Promise<Result<void>>((resolve) => {
    const give = () => resolve(err("it was killed while its image was pulled"));
    if (signal.aborted) give();
    else signal.addEventListener("abort", give, { once: true });
  });
  return Promise.race([puller.pull(image, ownConfig()), cancelled]);
}

/** The credentials that a task names: the words of its secret, and nothing else that lies about. */
function configOf(text: string | undefined): SandboxConfig | undefined {
  if (text === undefined) return undefined;
  try {
    return { config: parseDockerConfig(text) };
  } catch (error) {
    return { trouble: `the secret in its pullConfig is no Docker configuration: ${(error as Error).message}` };
  }
}

/** The container has started, whatever becomes of the description. */
async function describeStarted(
  container: DockerContainer,
  engine: Engine,
  secretVariables: readonly string[] = [],
): Promise<Started> {
  try {
    const answer = await inspect(engine, container.name);
    if (!answer) return { kind: "started" };
    learnFrom(container, answer);
    const ipAddresses = container.addresses;
    const labels = ipAddresses[0] === undefined ? [] : [{ key: "Docker.NetworkSettings.IPAddress", value: ipAddresses[0] }];
    return {
      kind: "started",
      ...(answer.State.Pid > 0 && { pid: answer.State.Pid }),
      ...(ipAddresses.length > 0 && { networkInfo: { ipAddresses, labels } }),
      data: new TextEncoder().encode(JSON.stringify([withoutSecrets(answer, secretVariables)])),
    };
  } catch (error) {
    if (error instanceof EngineError) return { kind: "started" };
    throw error;
  }
}

/** Schedulers are told it, and show it to people. */
function withoutSecrets(answer: InspectAnswer, names: readonly string[]): InspectAnswer {
  if (names.length === 0) return answer;
  const Env = answer.Config.Env?.map((entry) => {
    const name = names.find((one) => entry.startsWith(`${one}=`));
    return name === undefined ? entry : `${name}=<secret>`;
  });
  return { ...answer, Config: { ...answer.Config, Env } };
}
