import { err, ok, type Result } from "@mesolite/base";
import { principalOfToken } from "@mesolite/http-api";
import { type LeaderWatch, masterLocator, displayUrl } from "@mesolite/net";
import { isRevocable, validateRole } from "@mesolite/resources";
import type { ContentKind, FrameworkOptions, MasterLocator, UnplacedTask } from "@mesolite/sdk";
import type { FrameworkInfo_Capability_Type } from "@mesolite/wire";
import { type Login, splitLogin } from "../cluster/credentials.ts";
import { taskFromFlags } from "./task-from-flags.ts";
import { taskFromJson } from "./task-from-json.ts";
import type { ExecuteFlags } from "./flags.ts";

/** The options of one mesos-execute run. */
export interface ExecuteOptions {
  /** The value of `--master`, for messages. */
  readonly master: string;
  readonly locator: MasterLocator;
  readonly framework: FrameworkOptions;
  readonly credential?: Login | undefined;
  /** Used instead of `credential`. */
  readonly token?: string | undefined;
  readonly task: UnplacedTask;
  readonly contentKind: ContentKind;
  /** Measured from the first TASK_RUNNING. */
  readonly killAfterMs: number | undefined;
}

export interface OptionSources {
  /** The user that tasks run as. */
  readonly user: string;
  readonly readFile: (path: string) => string;
  /** Watches the leader of a `zk://` master. */
  readonly masters?: LeaderWatch | undefined;
  /** Replaces `--master` for a context or a list of masters. `url` may contain credentials. */
  readonly group?: { readonly url: string; readonly locator: MasterLocator } | undefined;
}

/** Validates all flags before anything is sent. The error message names the invalid flag. */
export function executeOptions(flags: ExecuteFlags, sources: OptionSources): Result<ExecuteOptions> {
  const task = taskOf(flags);
  if (!task.ok) return task;
  const contentKind = contentKindOf(flags.content_type);
  if (!contentKind.ok) return contentKind;
  const { address, login } = splitLogin(sources.group?.url ?? flags.master);
  const token = login === undefined ? flags.token?.trim() : login.principal === "" ? login.secret : undefined;
  const [principal = login?.principal, secret = login?.secret] =
    token === undefined ? [flags.principal, flags.secret] : [principalOfToken(token)];
  if (token !== undefined && principal === undefined)
    return err("--token: the token contains no principal; see mesolite token --help");
  if (secret !== undefined && principal === undefined) return err("--secret requires --principal");
  const framework = frameworkOf(flags, sources.user, principal, task.value);
  if (!framework.ok) return framework;
  const killAfterMs = flags.kill_after;
  if (killAfterMs !== undefined && killAfterMs < 0)
    return err(`--kill_after: expected a non-negative duration, got ${killAfterMs}ms`);
  const { readFile, masters } = sources;
  const locator = masterLocator(address, { readFile, allowsList: true, ...(masters ? { watchOf: () => masters } : {}) });
  if (!locator.ok) return err(`--master: ${locator.error}`);
  return ok({
    master: displayUrl(address),
    credential: token !== undefined || principal === undefined || secret === undefined ? undefined : { principal, secret },
    token,
    locator: sources.group?.locator ?? locator.value,
    framework: framework.value,
    task: task.value,
    contentKind: contentKind.value,
    killAfterMs,
  });
}

/** Flags that describe parts of a task, and therefore conflict with `--task`. */
const taskParts = ["name", "command", "env", "docker_image", "revocable"] as const;

function taskOf(flags: ExecuteFlags): Result<UnplacedTask> {
  if (flags.isSet("task_group"))
    return err("--task_group is not supported yet: launch a single task with --task, or with --name and --command");
  const json = flags.task;
  if (json === undefined) return taskFromFlags(flags);
  const part = taskParts.find((name) => flags.isSet(name));
  if (part !== undefined) return err(`--${part} cannot be combined with --task; put the value into the JSON of --task`);
  return taskFromJson(json);
}

function contentKindOf(text: string): Result<ContentKind> {
  if (text === "json" || text === "application/json") return ok("json");
  if (text === "protobuf" || text === "application/x-protobuf") return ok("protobuf");
  return err(`--content_type: expected protobuf or json, got "${text}"`);
}

function frameworkOf(
  flags: ExecuteFlags,
  user: string,
  principal: string | undefined,
  task: UnplacedTask,
): Result<FrameworkOptions> {
  const role = flags.role;
  const wrongRole = validateRole(role);
  if (wrongRole !== undefined) return err(`--role: ${wrongRole}`);
  const capabilities: FrameworkInfo_Capability_Type[] = ["RESERVATION_REFINEMENT", "TASK_KILLING_STATE"];
  if (flags.partition_aware) capabilities.push("PARTITION_AWARE");
  if (task.resources?.some(isRevocable)) capabilities.push("REVOCABLE_RESOURCES");
  for (const capability of new Set(flags.framework_capabilities)) {
    // Other capabilities would enable offers and updates that mesos-execute does not handle.
    if (capability !== "GPU_RESOURCES")
      return err(`--framework_capabilities: only GPU_RESOURCES is supported, got "${capability}"`);
    capabilities.push(capability);
  }
  return ok({
    name: "mesos-execute instance",
    user,
    roles: [role],
    checkpoint: flags.checkpoint,
    principal,
    capabilities,
  });
}
