/** The steps that turn a spec into a running Docker container. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { type ContainerSpec, err, ok, oneLine, type Result, volumesOf } from "@mesolite/base";
import { unlessAborted, within } from "../deadline.ts";
import { type Isolator, planLaunch } from "../isolators/isolator.ts";
import type { LaunchOutcome, LaunchProgress } from "../containerizer.ts";
import type { Launching } from "../launching.ts";
import { systemPath } from "../process/system-program.ts";
import { engineUser, sandboxUser } from "../sandbox/system-user.ts";
import { addLine } from "../sandbox/add-line.ts";
import { createSandbox, openLogs } from "../sandbox/create-sandbox.ts";
import { closeVolumes } from "../sandbox/persistent-volumes.ts";
import { makeSharedVolumes } from "../sandbox/shared-volumes.ts";
import { linkTask } from "../sandbox/task-link.ts";
import { startCommandsOf } from "./after-start.ts";
import { applyPlan } from "./apply-plan.ts";
import type { Attachments } from "./cluster-network/attachments.ts";
import { chownForContainer, shareWithContainer } from "./container-access.ts";
import { addBindOptions, createBody, limitEngineLog, type DockerSettings } from "./create-body.ts";
import { type DockerContainer, generatedHostNameIn, reportedNetwork, updateFromInspect } from "./docker-container.ts";
import type { DockerFiles } from "./docker-files.ts";
import { inspect } from "./docker-recovery.ts";
import { type Engine, EngineError, type InspectResponse } from "./engine.ts";
import { ensureImage, type ImageProviders } from "./ensure-image.ts";
import { imageUsers } from "./image-users.ts";
import type { KeptLayers } from "./kept-layers.ts";
import { adaptToPodman } from "./podman.ts";
import { type ContainerBody, needsContainerMacAddress } from "./run-options.ts";
import { parsePullConfig, readSandboxConfig, type SandboxConfig } from "./sandbox-config.ts";
import { mountSubPaths, ownSubPaths } from "./sub-path-mounts.ts";
import { adaptUmask, needsShellText } from "./umask.ts";
import type { VolumeSeeder } from "./volume-seeder.ts";
import { withImageVolumes } from "./with-image-volumes.ts";

export interface DockerLaunchDependencies extends ImageProviders {
  readonly engine: Engine;
  /** `--docker_socket` */
  readonly socketPath: string;
  /** Returns the engine's default log driver. */
  readonly defaultLogDriver: () => Promise<string | undefined>;
  readonly attachments: Attachments;
  readonly seeder: VolumeSeeder;
  readonly layers: KeptLayers;
  readonly files: DockerFiles;
  readonly launching: Launching;
  readonly isolators: readonly Isolator[];
  readonly settings: DockerSettings;
  /**
   * Whether to use the task's user as the owner of the sandbox and for fetching URIs. True if `--switch_user` is set and this
   * process is allowed to switch users.
   */
  readonly switchUser: boolean;
}

/** The timeout for attaching to a container's output. It is the same as for other engine requests. */
const attachTimeoutMs = 60_000;

type Started = Extract<LaunchOutcome, { kind: "started" }>;

/** @returns an error message if the command did not start and never will */
export async function launchDocker(
  spec: ContainerSpec,
  container: DockerContainer,
  dependencies: DockerLaunchDependencies,
  progress: (step: LaunchProgress) => void,
): Promise<Result<Started>> {
  if (!spec.docker) return err("no Docker image is specified");
  // With --no-switch_user, user names are not looked up on the host.
  const runsAs = spec.user === undefined ? spec.docker.user : await engineUser(spec.docker.user);
  const body = createBody(spec, { ...spec.docker, user: runsAs }, dependencies.settings);
  if (!body.ok) return body;
  const { logs } = dependencies.launching;
  const rotation = logs.rotationOf(spec);
  if (!rotation.ok) return rotation;
  dependencies.files.create(spec.containerId);
  const { signal } = container.cancel;
  const { attachments } = dependencies;
  const reserving = attachments.reserve(spec, structuredClone(body.value), signal).catch((error: Error) => err(error.message));
  const user = await sandboxUser(spec.user, dependencies.switchUser);
  if (!user.ok) return user;
  const volumes = await closeVolumes(spec.volumes);
  if (!volumes.ok) return volumes;
  const sandbox = await createSandbox(spec.sandboxDir, user.value);
  if (spec.parent !== undefined) await linkTask(spec.sandboxDir, spec.taskId);
  await openLogs(sandbox, user.value);
  for (const warning of rotation.value.warnings) addLine(spec.sandboxDir, warning);
  const shared = await makeSharedVolumes(spec.sandboxDir, spec.docker.volumes, user.value);
  if (!shared.ok) return shared;
  const plan = await planLaunch(dependencies.isolators, { spec, sandbox, user: user.value, signal });
  if (!plan.ok) return plan;
  const applied = applyPlan(body.value, plan.value);
  if (!applied.ok) return applied;
  const onUri = (uri: string) => progress({ kind: "fetching", uri });
  const fetched = await dependencies.launching.fetcher.fetch({
    containerId: spec.containerId,
    uris: spec.uris,
    sandbox,
    user: user.value,
    signal,
    onUri,
    onBytes: (bytes, totalBytes) => progress({ kind: "received", bytes, totalBytes }),
  });
  if (!fetched.ok) return fetched;
  const ownConfig = (): SandboxConfig =>
    parsePullConfig(spec.docker?.pullConfig) ?? readSandboxConfig(sandbox.directory, user.value);
  const image = await (spec.command.kind === "none"
    ? dependencies.puller.ensureHolder()
    : ensureImage({ docker: spec.docker, sandboxDir: spec.sandboxDir, ownConfig, signal, progress }, dependencies));
  if (!image.ok) return image;
  const defaults = image.value || undefined; // A holder's image has no defaults.
  if (defaults) body.value["Image"] = defaults.reference;
  if (spec.docker.startsInSandbox && !defaults?.directory) body.value["WorkingDir"] ||= dependencies.settings.sandboxDirectory;
  if (spec.docker.workdir) body.value["WorkingDir"] = resolve(dependencies.settings.sandboxDirectory, spec.docker.workdir);
  const giveUploads = await dependencies.launching.uploads.place(spec, body.value, signal);
  const mounted = withImageVolumes(spec, defaults?.volumes ?? [], body.value);
  const emptyVolumes = await dependencies.seeder.seed(mounted, defaults?.reference ?? spec.docker.image, signal);
  const access = defaults && {
    spec,
    emptyVolumes,
    giveUploads,
    user: userOf(body.value) || defaults.user,
    sandboxOwner: user.value,
    signal,
  };
  const groups = access ? await shareWithContainer(access) : ok([]);
  if (!groups.ok) return groups;
  addGroups(body.value, groups.value);

  container.isTerminal = body.value["Tty"] === true;
  progress({ kind: "starting" });
  for (const { Type, Source } of body.value.HostConfig.Mounts ?? [])
    if (Type === "bind" && !existsSync(Source)) await createMountSource(Source);
  const subPaths = await mountSubPaths(
    mounted,
    dependencies.files.subPathDirectory(spec.containerId),
    dependencies.settings.sandboxDirectory,
  );
  if (subPaths.length > 0) (body.value.HostConfig.Mounts ??= []).push(...subPaths);
  const bound = addBindOptions(body.value, volumesOf(mounted), dependencies.settings.sandboxDirectory);
  if (!bound.ok) return bound;
  const needsShell = await adaptUmask(body.value, dependencies.engine);
  if (!needsShell.ok) return needsShell;
  limitEngineLog(body.value, await dependencies.defaultLogDriver());
  await adaptToPodman(body.value, dependencies.engine);
  if ("MacAddress" in body.value && !needsContainerMacAddress(await dependencies.engine.ping())) delete body.value["MacAddress"];
  const reserved = await unlessAborted(reserving, signal).catch(() => err("the container was killed before it started"));
  if (!reserved.ok) return reserved;
  const joined = await attachments.attach(spec, body.value, reserved.value);
  if (!joined.ok) return joined;
  const network = attachments.networkOf(spec.containerId);
  if (spec.docker.limitsRawSockets && !network) dropRawSockets(body.value);
  container.plannedAddresses = [...(network?.ipAddresses ?? []), ...plan.value.addresses];
  dependencies.files.writeAddresses(spec.containerId, container.plannedAddresses);
  if (network) progress({ kind: "addressed", network });
  const create = { method: "POST", path: "/containers/create", query: { name: container.name }, body: body.value } as const;
  const { Id = container.name } = await dependencies.engine.call<{ Id?: string }>(create);
  await dependencies.layers.handOver(spec, Id, signal).catch((cause: Error) => {
    throw new Error(`cannot continue with the files of the previous container: ${cause.message}`, { cause });
  });
  const source = { socketPath: dependencies.socketPath, container: Id, isTerminal: container.isTerminal };
  if (access) {
    const owner = await chownForContainer(access, () => imageUsers(dependencies.engine, Id, signal));
    if (!owner.ok) return owner;
    if (owner.value) await ownSubPaths(subPaths, owner.value.uid);
    await logs.add(spec, owner.value, rotation.value.value, source);
  }
  const attached = await within(attachTimeoutMs, (timeout) => unlessAborted(logs.open(spec.containerId), timeout), signal).catch(
    () => err(`the Docker Engine did not respond within ${attachTimeoutMs / 1000} s`),
  );
  if (signal.aborted) return err("the container was killed before it started");
  if (!attached.ok) return err(`cannot attach to the container's output: ${attached.error}`);
  const connected = await attachments.connect(Id, reserved.value);
  if (!connected.ok) return connected;
  if (startCommandsOf(spec).length > 0) dependencies.files.setUnfinished(spec.containerId, true);
  dependencies.files.markStarting(spec.containerId); // From this point, a restarted agent must assume that the container may have run.
  await dependencies.engine.call({ method: "POST", path: `/containers/${container.name}/start` }).catch((cause: Error) => {
    throw needsShell.value ? new Error(`${cause.message} (${needsShellText})`, { cause }) : cause;
  });
  attachments.started(spec.containerId);
  const started = await describeStarted(container, dependencies.engine, spec.secretVariables, reserved.value?.lease.macAddress);
  await dependencies.layers.track(spec, container.pid, container.imageId);
  return ok(network ? { ...started, networkInfo: network } : started);
}

function userOf(body: ContainerBody): string {
  return (body["User"] as string | undefined) ?? "";
}

function dropRawSockets({ HostConfig }: ContainerBody): void {
  HostConfig["CapDrop"] = [...((HostConfig["CapDrop"] as readonly string[] | undefined) ?? []), "NET_RAW"];
}

function addGroups({ HostConfig }: ContainerBody, groups: readonly number[]): void {
  const given = (HostConfig["GroupAdd"] as readonly string[] | undefined) ?? [];
  if (groups.length > 0) HostConfig["GroupAdd"] = [...given, ...new Set(groups.map(String))];
}

/**
 * Creates the source directory of a mount by running `mkdir -p`. Node's own recursive mkdir is not used, because it loops forever
 * if the kernel refuses to create the directory, as it does under /proc.
 * @throws an error with a user-facing message
 */
async function createMountSource(path: string): Promise<void> {
  try {
    await promisify(execFile)("mkdir", ["-p", "--", path], { env: { PATH: systemPath(), LC_ALL: "C" }, timeout: 10_000 });
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: string };
    throw new Error(`cannot create the directory ${path}: ${oneLine(stderr || message, 300)}`, { cause: error });
  }
}

/**
 * The container has already started, so the outcome is "started" even if the inspect request fails.
 * @param leasedMac is left out, because it authenticates the container's address
 */
async function describeStarted(
  container: DockerContainer,
  engine: Engine,
  secretVariables: readonly string[] = [],
  leasedMac?: string,
): Promise<Started> {
  try {
    const response = await inspect(engine, container.name);
    if (!response) return { kind: "started" };
    updateFromInspect(container, response);
    const ipAddresses = container.addresses;
    const data = JSON.stringify([withoutSecrets(response, secretVariables)]);
    return {
      kind: "started",
      ...(response.State.Pid > 0 && { pid: response.State.Pid }),
      ...(ipAddresses.length > 0 && { networkInfo: reportedNetwork(ipAddresses) }),
      ...generatedHostNameIn(response, container.containerId),
      data: new TextEncoder().encode(leasedMac === undefined ? data : data.replaceAll(leasedMac, "")),
    };
  } catch (error) {
    if (error instanceof EngineError) return { kind: "started" };
    throw error;
  }
}

/** Masks secret variables, because schedulers receive the inspect response and display it to users. */
function withoutSecrets(response: InspectResponse, names: readonly string[]): InspectResponse {
  if (names.length === 0) return response;
  const Env = response.Config.Env?.map((entry) => {
    const name = names.find((one) => entry.startsWith(`${one}=`));
    return name === undefined ? entry : `${name}=<secret>`;
  });
  return { ...response, Config: { ...response.Config, Env } };
}
