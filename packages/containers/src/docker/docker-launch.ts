/** The steps from a spec to a running Docker container. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { type ContainerSpec, err, ok, oneLine, type Result } from "@mesolite/base";
import { unlessAborted, within } from "../deadline.ts";
import { type Isolator, planLaunch } from "../isolators/isolator.ts";
import type { LaunchOutcome, LaunchProgress } from "../port.ts";
import type { Launching } from "../process/launching.ts";
import { systemPath } from "../process/system-program.ts";
import { engineUser, sandboxUser } from "../process/system-user.ts";
import { addLine } from "../sandbox/add-line.ts";
import { createSandbox, openLogs } from "../sandbox/create-sandbox.ts";
import { closeVolumes } from "../sandbox/persistent-volumes.ts";
import { makeSharedVolumes } from "../sandbox/shared-volumes.ts";
import { linkTask } from "../sandbox/task-link.ts";
import { applyPlan } from "./apply-plan.ts";
import { chownForContainer, shareWithContainer } from "./container-access.ts";
import { createBody, limitEngineLog, type DockerSettings } from "./create-body.ts";
import { type DockerContainer, updateFromInspect } from "./docker-container.ts";
import type { DockerFiles } from "./docker-files.ts";
import { inspect } from "./docker-recovery.ts";
import { type Engine, EngineError, type InspectAnswer } from "./engine.ts";
import { imageUsers } from "./image-users.ts";
import { parseDockerConfig } from "./registry-auth.ts";
import { parseImageName } from "./image-name.ts";
import { adaptToPodman } from "./podman.ts";
import type { ImagePuller } from "./pull.ts";
import type { ContainerBody } from "./run-options.ts";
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
  readonly isolators: readonly Isolator[];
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
  if (!spec.docker) return err("no Docker image is specified");
  // With --no-switch_user, the users of this machine play no part.
  const runsAs = spec.user === undefined ? spec.docker.user : await engineUser(spec.docker.user);
  const body = createBody(spec, { ...spec.docker, user: runsAs }, parts.settings);
  if (!body.ok) return body;
  const { logs } = parts.launching;
  const rotation = logs.rotationOf(spec);
  if (!rotation.ok) return rotation;
  parts.files.create(spec.containerId);
  const { signal } = container.cancel;
  const user = await sandboxUser(spec.user, parts.switchUser);
  if (!user.ok) return user;
  const volumes = await closeVolumes(spec.volumes);
  if (!volumes.ok) return volumes;
  const sandbox = await createSandbox(spec.sandboxDir, user.value);
  if (spec.parent !== undefined) await linkTask(spec.sandboxDir, spec.taskId);
  await openLogs(sandbox, user.value);
  for (const warning of rotation.value.warnings) addLine(spec.sandboxDir, warning);
  const shared = await makeSharedVolumes(spec.sandboxDir, spec.docker.volumes, user.value);
  if (!shared.ok) return shared;
  const plan = await planLaunch(parts.isolators, { spec, sandbox, user: user.value, signal });
  if (!plan.ok) return plan;
  const applied = applyPlan(body.value, plan.value);
  if (!applied.ok) return applied;
  container.plannedAddresses = plan.value.addresses;
  parts.files.writeAddresses(spec.containerId, plan.value.addresses);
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
  const defaults = container.isHolder ? undefined : await parts.puller.defaultsOf(parseImageName(spec.docker.image));
  if (spec.docker.startsInSandbox && !defaults?.directory) body.value["WorkingDir"] = parts.settings.sandboxDirectory;
  const access = defaults && { spec, user: userOf(body.value) || defaults.user, sandboxOwner: user.value, signal };
  const groups = access ? await shareWithContainer(access) : ok([]);
  if (!groups.ok) return groups;
  addGroups(body.value, groups.value);

  container.isTerminal = body.value["Tty"] === true;
  progress({ kind: "starting" });
  for (const { Type, Source } of body.value.HostConfig.Mounts ?? [])
    if (Type === "bind" && !existsSync(Source)) await makeSource(Source);
  limitEngineLog(body.value, await parts.defaultLogDriver());
  await adaptToPodman(body.value, parts.engine);
  const create = { method: "POST", path: "/containers/create", query: { name: container.name }, body: body.value } as const;
  const { Id = container.name } = await parts.engine.call<{ Id?: string }>(create);
  const source = { socketPath: parts.socketPath, container: Id, isTerminal: container.isTerminal };
  if (access) {
    const owner = await chownForContainer(access, () => imageUsers(parts.engine, Id, signal));
    if (!owner.ok) return owner;
    await logs.add(spec, owner.value, rotation.value.value, source);
  }
  const attached = await within(attachTimeoutMs, (late) => unlessAborted(logs.open(spec.containerId), late), signal).catch(() =>
    err(`the Docker Engine did not respond within ${attachTimeoutMs / 1000} s`),
  );
  if (signal.aborted) return err("the container was killed before it started");
  if (!attached.ok) return err(`cannot attach to the container's output: ${attached.error}`);
  parts.files.markStarting(spec.containerId); // From here on a restarted agent must not assume that it never ran.
  await parts.engine.call({ method: "POST", path: `/containers/${container.name}/start` });
  return ok(await describeStarted(container, parts.engine, spec.secretVariables));
}

function userOf(body: ContainerBody): string {
  return (body["User"] as string | undefined) ?? "";
}

function addGroups({ HostConfig }: ContainerBody, groups: readonly number[]): void {
  const given = (HostConfig["GroupAdd"] as readonly string[] | undefined) ?? [];
  if (groups.length > 0) HostConfig["GroupAdd"] = [...given, ...new Set(groups.map(String))];
}

/**
 * By the machine's `mkdir`: Node's own `recursive` goes round for ever where the kernel denies a directory, as below /proc.
 * @throws with a sentence
 */
async function makeSource(path: string): Promise<void> {
  try {
    await promisify(execFile)("mkdir", ["-p", "--", path], { env: { PATH: systemPath(), LC_ALL: "C" }, timeout: 10_000 });
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: string };
    throw new Error(`cannot create the directory ${path}: ${oneLine(stderr || message, 300)}`, { cause: error });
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
    const give = () => resolve(err("the container was killed while its image was being pulled"));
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
    return { trouble: `the secret in pullConfig is not a valid Docker configuration: ${(error as Error).message}` };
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
    updateFromInspect(container, answer);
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
