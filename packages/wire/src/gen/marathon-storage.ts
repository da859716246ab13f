// Generated from proto/marathon/storage.proto by `npm run generate`: edit the schema, not this file.
import { append } from "../codec/append.ts";
import { enumNames } from "../codec/schema.ts";
import { jsonArray, jsonBytes, jsonDouble, jsonInt64, jsonPlain, jsonString, jsonUint64 } from "../codec/json-text.ts";
import { type MessageCodec, messageCodec } from "../codec/message-codec.ts";
import type { Mutable } from "../codec/mutable.ts";
import type { Reader } from "../codec/reader.ts";
import { shape } from "../codec/shape.ts";
import { missing } from "../codec/wire-error.ts";
import type { Writer } from "../codec/writer.ts";
import { CommandInfo, readCommandInfo, textCommandInfo, writeCommandInfo } from "./v1-command.ts";
import { Credential, Label, Parameter, Secret as v1Common_Secret, readCredential, readLabel, readParameter, readSecret as readv1Common_Secret, textCredential, textLabel, textParameter, textSecret as textv1Common_Secret, writeCredential, writeLabel, writeParameter, writeSecret as writev1Common_Secret } from "./v1-common.ts";
import { ContainerInfo_DockerInfo_Network, ContainerInfo_Type, TTYInfo, namesContainerInfo_DockerInfo_Network, namesContainerInfo_Type, readTTYInfo, textTTYInfo, writeTTYInfo } from "./v1-container.ts";
import { AgentID, TaskID, readAgentID, readTaskID, textAgentID, textTaskID, writeAgentID, writeTaskID } from "./v1-identity.ts";
import { Volume_Mode, namesVolume_Mode } from "./v1-image.ts";
import { Port, readPort, textPort, writePort } from "./v1-network.ts";
import { Resource, Resource_DiskInfo_Source_Type, namesResource_DiskInfo_Source_Type, readResource, textResource, writeResource } from "./v1-resource.ts";
import { TaskState, namesTaskState } from "./v1-task.ts";

/** mesosphere.marathon.StorageVersion */
export interface StorageVersion {
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
  /** Defaults to "LEGACY". */
  readonly format?: StorageVersion_Format | undefined;
}
/** The default values of optional StorageVersion fields. */
export const StorageVersion_defaults = { format: "LEGACY" } as const;

export function writeStorageVersion(w: Writer, m: StorageVersion): void {
  if (m.format !== undefined) w.enumeration(32, StorageVersion_Format, m.format);
  if (m.patch === undefined) throw missing();
  w.uint32(24, m.patch);
  if (m.minor === undefined) throw missing();
  w.uint32(16, m.minor);
  if (m.major === undefined) throw missing();
  w.uint32(8, m.major);
}

const ShapeStorageVersion = /* @__PURE__ */ shape();
export function readStorageVersion(r: Reader, into?: StorageVersion): StorageVersion {
  const m = (into ?? new ShapeStorageVersion()) as Mutable<StorageVersion>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8:
        m.major = r.uint32();
        break;
      case 16:
        m.minor = r.uint32();
        break;
      case 24:
        m.patch = r.uint32();
        break;
      case 32: {
        const value = r.enumeration(namesStorageVersion_Format);
        if (value !== undefined) m.format = value;
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.major === undefined || m.minor === undefined || m.patch === undefined) r.incomplete = true;
  return m;
}

export function textStorageVersion(m: StorageVersion): string {
  let text = "";
  text += '{"major":' + jsonPlain(m.major);
  text += ',"minor":' + jsonPlain(m.minor);
  text += ',"patch":' + jsonPlain(m.patch);
  text += ',"format":' + jsonString(m.format ?? "LEGACY");
  return `${text}}`;
}

export const StorageVersion: MessageCodec<StorageVersion> = /* @__PURE__ */ messageCodec<StorageVersion>("mesosphere.marathon.StorageVersion", writeStorageVersion, readStorageVersion, textStorageVersion, [
  ["major", 1, "required", "uint32"],
  ["minor", 2, "required", "uint32"],
  ["patch", 3, "required", "uint32"],
  ["format", 4, "optional", "enum", () => StorageVersion_Format],
]);

/** Numbers of mesosphere.marathon.StorageVersion.Format. */
export const StorageVersion_Format = {
  LEGACY: 0,
  PERSISTENCE_STORE: 1,
} as const;
export type StorageVersion_Format = "LEGACY" | "PERSISTENCE_STORE";
export const namesStorageVersion_Format: ReadonlyMap<number, StorageVersion_Format> = /* @__PURE__ */ enumNames<StorageVersion_Format>(StorageVersion_Format);

/** mesosphere.marathon.StateEntry */
export interface StateEntry {
  readonly name: string;
  readonly uuid: Uint8Array;
  readonly value: Uint8Array;
  /** Defaults to false. */
  readonly compressed?: boolean | undefined;
}
/** The default values of optional StateEntry fields. */
export const StateEntry_defaults = { compressed: false } as const;

export function writeStateEntry(w: Writer, m: StateEntry): void {
  if (m.compressed !== undefined) w.bool(32, m.compressed);
  if (m.value === undefined) throw missing();
  w.payload(26, m.value);
  if (m.uuid === undefined) throw missing();
  w.payload(18, m.uuid);
  if (m.name === undefined) throw missing();
  w.string(10, m.name);
}

const ShapeStateEntry = /* @__PURE__ */ shape();
export function readStateEntry(r: Reader, into?: StateEntry): StateEntry {
  const m = (into ?? new ShapeStateEntry()) as Mutable<StateEntry>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.name = r.string();
        break;
      case 18:
        m.uuid = r.payload();
        break;
      case 26:
        m.value = r.payload();
        break;
      case 32:
        m.compressed = r.bool();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.name === undefined || m.uuid === undefined || m.value === undefined) r.incomplete = true;
  return m;
}

export function textStateEntry(m: StateEntry): string {
  let text = "";
  text += '{"name":' + jsonString(m.name);
  text += ',"uuid":' + jsonBytes(m.uuid);
  text += ',"value":' + jsonBytes(m.value);
  text += ',"compressed":' + jsonPlain(m.compressed ?? false);
  return `${text}}`;
}

export const StateEntry: MessageCodec<StateEntry> = /* @__PURE__ */ messageCodec<StateEntry>("mesosphere.marathon.StateEntry", writeStateEntry, readStateEntry, textStateEntry, [
  ["name", 1, "required", "string"],
  ["uuid", 2, "required", "bytes"],
  ["value", 3, "required", "bytes"],
  ["compressed", 4, "optional", "bool"],
]);

/** mesosphere.marathon.Group */
export interface Group {
  readonly id: string;
  readonly version: string;
  readonly apps?: readonly Group_Reference[] | undefined;
  readonly pods?: readonly Group_Reference[] | undefined;
  readonly groups?: readonly Group[] | undefined;
  readonly dependencies?: readonly string[] | undefined;
  readonly enforce_role?: boolean | undefined;
}

export function writeGroup(w: Writer, m: Group): void {
  if (m.enforce_role !== undefined) w.bool(72, m.enforce_role);
  if (m.pods !== undefined) {
    const list = m.pods;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeGroup_Reference(w, list[i]!); w.close(58, at); }
  }
  if (m.apps !== undefined) {
    const list = m.apps;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeGroup_Reference(w, list[i]!); w.close(50, at); }
  }
  if (m.dependencies !== undefined) {
    const list = m.dependencies;
    for (let i = list.length - 1; i >= 0; i--) w.string(42, list[i]!);
  }
  if (m.groups !== undefined) {
    const list = m.groups;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeGroup(w, list[i]!); w.close(34, at); }
  }
  if (m.version === undefined) throw missing();
  w.string(18, m.version);
  if (m.id === undefined) throw missing();
  w.string(10, m.id);
}

const ShapeGroup = /* @__PURE__ */ shape();
export function readGroup(r: Reader, into?: Group): Group {
  const m = (into ?? new ShapeGroup()) as Mutable<Group>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.id = r.string();
        break;
      case 18:
        m.version = r.string();
        break;
      case 50: {
        const outer = r.open();
        m.apps = append(m.apps, readGroup_Reference(r));
        r.close(outer);
        break;
      }
      case 58: {
        const outer = r.open();
        m.pods = append(m.pods, readGroup_Reference(r));
        r.close(outer);
        break;
      }
      case 34: {
        const outer = r.open();
        m.groups = append(m.groups, readGroup(r));
        r.close(outer);
        break;
      }
      case 42: {
        m.dependencies = append(m.dependencies, r.string());
        break;
      }
      case 72:
        m.enforce_role = r.bool();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.id === undefined || m.version === undefined) r.incomplete = true;
  return m;
}

export function textGroup(m: Group): string {
  let text = "";
  text += '{"id":' + jsonString(m.id);
  text += ',"version":' + jsonString(m.version);
  if (m.apps !== undefined && m.apps.length > 0) {
    text += ',"apps":' + jsonArray(m.apps, textGroup_Reference);
  }
  if (m.pods !== undefined && m.pods.length > 0) {
    text += ',"pods":' + jsonArray(m.pods, textGroup_Reference);
  }
  if (m.groups !== undefined && m.groups.length > 0) {
    text += ',"groups":' + jsonArray(m.groups, textGroup);
  }
  if (m.dependencies !== undefined && m.dependencies.length > 0) {
    text += ',"dependencies":' + jsonArray(m.dependencies, jsonString);
  }
  if (m.enforce_role !== undefined) {
    text += ',"enforce_role":' + jsonPlain(m.enforce_role);
  }
  return `${text}}`;
}

export const Group: MessageCodec<Group> = /* @__PURE__ */ messageCodec<Group>("mesosphere.marathon.Group", writeGroup, readGroup, textGroup, [
  ["id", 1, "required", "string"],
  ["version", 2, "required", "string"],
  ["apps", 6, "repeated", "message", () => Group_Reference],
  ["pods", 7, "repeated", "message", () => Group_Reference],
  ["groups", 4, "repeated", "message", () => Group],
  ["dependencies", 5, "repeated", "string"],
  ["enforce_role", 9, "optional", "bool"],
]);

/** mesosphere.marathon.Group.Reference */
export interface Group_Reference {
  readonly id: string;
  readonly version: string;
}

export function writeGroup_Reference(w: Writer, m: Group_Reference): void {
  if (m.version === undefined) throw missing();
  w.string(18, m.version);
  if (m.id === undefined) throw missing();
  w.string(10, m.id);
}

const ShapeGroup_Reference = /* @__PURE__ */ shape();
export function readGroup_Reference(r: Reader, into?: Group_Reference): Group_Reference {
  const m = (into ?? new ShapeGroup_Reference()) as Mutable<Group_Reference>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.id = r.string();
        break;
      case 18:
        m.version = r.string();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.id === undefined || m.version === undefined) r.incomplete = true;
  return m;
}

export function textGroup_Reference(m: Group_Reference): string {
  let text = "";
  text += '{"id":' + jsonString(m.id);
  text += ',"version":' + jsonString(m.version);
  return `${text}}`;
}

export const Group_Reference: MessageCodec<Group_Reference> = /* @__PURE__ */ messageCodec<Group_Reference>("mesosphere.marathon.Group.Reference", writeGroup_Reference, readGroup_Reference, textGroup_Reference, [
  ["id", 1, "required", "string"],
  ["version", 2, "required", "string"],
]);

/** mesosphere.marathon.Deployment */
export interface Deployment {
  readonly id: string;
  readonly timestamp?: string | undefined;
  readonly original_root_version?: string | undefined;
  readonly target_root_version?: string | undefined;
}

export function writeDeployment(w: Writer, m: Deployment): void {
  if (m.target_root_version !== undefined) w.string(58, m.target_root_version);
  if (m.original_root_version !== undefined) w.string(50, m.original_root_version);
  if (m.timestamp !== undefined) w.string(18, m.timestamp);
  if (m.id === undefined) throw missing();
  w.string(10, m.id);
}

const ShapeDeployment = /* @__PURE__ */ shape();
export function readDeployment(r: Reader, into?: Deployment): Deployment {
  const m = (into ?? new ShapeDeployment()) as Mutable<Deployment>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.id = r.string();
        break;
      case 18:
        m.timestamp = r.string();
        break;
      case 50:
        m.original_root_version = r.string();
        break;
      case 58:
        m.target_root_version = r.string();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.id === undefined) r.incomplete = true;
  return m;
}

export function textDeployment(m: Deployment): string {
  let text = "";
  text += '{"id":' + jsonString(m.id);
  if (m.timestamp !== undefined) {
    text += ',"timestamp":' + jsonString(m.timestamp);
  }
  if (m.original_root_version !== undefined) {
    text += ',"original_root_version":' + jsonString(m.original_root_version);
  }
  if (m.target_root_version !== undefined) {
    text += ',"target_root_version":' + jsonString(m.target_root_version);
  }
  return `${text}}`;
}

export const Deployment: MessageCodec<Deployment> = /* @__PURE__ */ messageCodec<Deployment>("mesosphere.marathon.Deployment", writeDeployment, readDeployment, textDeployment, [
  ["id", 1, "required", "string"],
  ["timestamp", 2, "optional", "string"],
  ["original_root_version", 6, "optional", "string"],
  ["target_root_version", 7, "optional", "string"],
]);

/** mesosphere.marathon.TaskFailure */
export interface TaskFailure {
  readonly app_id: string;
  readonly task_id: TaskID;
  readonly state: TaskState;
  /** Defaults to "". */
  readonly message?: string | undefined;
  /** Defaults to "". */
  readonly host?: string | undefined;
  readonly version: string;
  readonly timestamp: string;
  readonly agent_id?: AgentID | undefined;
}
/** The default values of optional TaskFailure fields. */
export const TaskFailure_defaults = { message: "", host: "" } as const;

export function writeTaskFailure(w: Writer, m: TaskFailure): void {
  if (m.agent_id !== undefined) { const at = w.open(); writeAgentID(w, m.agent_id); w.close(66, at); }
  if (m.timestamp === undefined) throw missing();
  w.string(58, m.timestamp);
  if (m.version === undefined) throw missing();
  w.string(50, m.version);
  if (m.host !== undefined) w.string(42, m.host);
  if (m.message !== undefined) w.string(34, m.message);
  if (m.state === undefined) throw missing();
  w.enumeration(24, TaskState, m.state);
  if (m.task_id === undefined) throw missing();
  { const at = w.open(); writeTaskID(w, m.task_id); w.close(18, at); }
  if (m.app_id === undefined) throw missing();
  w.string(10, m.app_id);
}

const ShapeTaskFailure = /* @__PURE__ */ shape();
export function readTaskFailure(r: Reader, into?: TaskFailure): TaskFailure {
  const m = (into ?? new ShapeTaskFailure()) as Mutable<TaskFailure>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.app_id = r.string();
        break;
      case 18: {
        const outer = r.open();
        m.task_id = readTaskID(r, m.task_id);
        r.close(outer);
        break;
      }
      case 24: {
        const value = r.enumeration(namesTaskState);
        if (value !== undefined) m.state = value;
        break;
      }
      case 34:
        m.message = r.string();
        break;
      case 42:
        m.host = r.string();
        break;
      case 50:
        m.version = r.string();
        break;
      case 58:
        m.timestamp = r.string();
        break;
      case 66: {
        const outer = r.open();
        m.agent_id = readAgentID(r, m.agent_id);
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.app_id === undefined || m.task_id === undefined || m.state === undefined || m.version === undefined || m.timestamp === undefined) r.incomplete = true;
  return m;
}

export function textTaskFailure(m: TaskFailure): string {
  let text = "";
  text += '{"app_id":' + jsonString(m.app_id);
  text += ',"task_id":' + textTaskID(m.task_id);
  text += ',"state":' + jsonString(m.state);
  text += ',"message":' + jsonString(m.message ?? "");
  text += ',"host":' + jsonString(m.host ?? "");
  text += ',"version":' + jsonString(m.version);
  text += ',"timestamp":' + jsonString(m.timestamp);
  if (m.agent_id !== undefined) {
    text += ',"agent_id":' + textAgentID(m.agent_id);
  }
  return `${text}}`;
}

export const TaskFailure: MessageCodec<TaskFailure> = /* @__PURE__ */ messageCodec<TaskFailure>("mesosphere.marathon.TaskFailure", writeTaskFailure, readTaskFailure, textTaskFailure, [
  ["app_id", 1, "required", "string"],
  ["task_id", 2, "required", "message", () => TaskID],
  ["state", 3, "required", "enum", () => TaskState],
  ["message", 4, "optional", "string"],
  ["host", 5, "optional", "string"],
  ["version", 6, "required", "string"],
  ["timestamp", 7, "required", "string"],
  ["agent_id", 8, "optional", "message", () => AgentID],
]);

/** mesosphere.marathon.App */
export interface App {
  readonly id: string;
  readonly cmd: CommandInfo;
  readonly instances: number;
  readonly resources?: readonly Resource[] | undefined;
  readonly ports?: readonly number[] | undefined;
  readonly constraints?: readonly Constraint[] | undefined;
  /** Defaults to "". */
  readonly executor?: string | undefined;
  readonly version?: string | undefined;
  readonly health_checks?: readonly HealthCheck[] | undefined;
  /** Defaults to 1000. */
  readonly backoff_ms?: number | undefined;
  /** Defaults to 1.15. */
  readonly backoff_factor?: number | undefined;
  readonly upgrade_strategy?: UpgradeStrategy | undefined;
  readonly dependencies?: readonly string[] | undefined;
  /** Defaults to false. */
  readonly require_ports?: boolean | undefined;
  readonly container?: Container | undefined;
  readonly labels?: readonly Parameter[] | undefined;
  /** Defaults to 3600000. */
  readonly max_launch_delay_ms?: number | undefined;
  readonly accepted_resource_roles?: Roles | undefined;
  readonly last_scaling_at_ms?: number | undefined;
  readonly last_config_change_at_ms?: number | undefined;
  readonly ip_address?: IpAddress | undefined;
  readonly residency?: Residency | undefined;
  readonly port_definitions?: readonly Port[] | undefined;
  readonly readiness_checks?: readonly ReadinessCheck[] | undefined;
  readonly secrets?: readonly Secret[] | undefined;
  readonly secret_variables?: readonly SecretVariable[] | undefined;
  readonly task_kill_grace_period_ms?: number | undefined;
  readonly unreachable_strategy?: UnreachableStrategy | undefined;
  /** Defaults to "YOUNGEST_FIRST". */
  readonly kill_selection?: App_KillSelection | undefined;
  readonly networks?: readonly Network[] | undefined;
  readonly tty?: TTYInfo | undefined;
  readonly executor_resources?: readonly Resource[] | undefined;
  readonly check?: Check | undefined;
  readonly role?: string | undefined;
  readonly resource_limits?: ResourceLimits | undefined;
}
/** The default values of optional App fields. */
export const App_defaults = { executor: "", backoff_ms: 1000, backoff_factor: 1.15, require_ports: false, max_launch_delay_ms: 3600000, kill_selection: "YOUNGEST_FIRST" } as const;

export function writeApp(w: Writer, m: App): void {
  if (m.resource_limits !== undefined) { const at = w.open(); writeResourceLimits(w, m.resource_limits); w.close(314, at); }
  if (m.role !== undefined) w.string(306, m.role);
  if (m.check !== undefined) { const at = w.open(); writeCheck(w, m.check); w.close(298, at); }
  if (m.executor_resources !== undefined) {
    const list = m.executor_resources;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeResource(w, list[i]!); w.close(290, at); }
  }
  if (m.tty !== undefined) { const at = w.open(); writeTTYInfo(w, m.tty); w.close(282, at); }
  if (m.networks !== undefined) {
    const list = m.networks;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeNetwork(w, list[i]!); w.close(274, at); }
  }
  if (m.kill_selection !== undefined) w.enumeration(264, App_KillSelection, m.kill_selection);
  if (m.unreachable_strategy !== undefined) { const at = w.open(); writeUnreachableStrategy(w, m.unreachable_strategy); w.close(258, at); }
  if (m.task_kill_grace_period_ms !== undefined) w.int64(248, m.task_kill_grace_period_ms);
  if (m.secret_variables !== undefined) {
    const list = m.secret_variables;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeSecretVariable(w, list[i]!); w.close(242, at); }
  }
  if (m.secrets !== undefined) {
    const list = m.secrets;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeSecret(w, list[i]!); w.close(234, at); }
  }
  if (m.readiness_checks !== undefined) {
    const list = m.readiness_checks;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeReadinessCheck(w, list[i]!); w.close(226, at); }
  }
  if (m.port_definitions !== undefined) {
    const list = m.port_definitions;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writePort(w, list[i]!); w.close(218, at); }
  }
  if (m.residency !== undefined) { const at = w.open(); writeResidency(w, m.residency); w.close(210, at); }
  if (m.ip_address !== undefined) { const at = w.open(); writeIpAddress(w, m.ip_address); w.close(202, at); }
  if (m.last_config_change_at_ms !== undefined) w.int64(192, m.last_config_change_at_ms);
  if (m.last_scaling_at_ms !== undefined) w.int64(184, m.last_scaling_at_ms);
  if (m.accepted_resource_roles !== undefined) { const at = w.open(); writeRoles(w, m.accepted_resource_roles); w.close(178, at); }
  if (m.max_launch_delay_ms !== undefined) w.int64(168, m.max_launch_delay_ms);
  if (m.labels !== undefined) {
    const list = m.labels;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeParameter(w, list[i]!); w.close(162, at); }
  }
  if (m.container !== undefined) { const at = w.open(); writeContainer(w, m.container); w.close(154, at); }
  if (m.require_ports !== undefined) w.bool(144, m.require_ports);
  if (m.dependencies !== undefined) {
    const list = m.dependencies;
    for (let i = list.length - 1; i >= 0; i--) w.string(130, list[i]!);
  }
  if (m.upgrade_strategy !== undefined) { const at = w.open(); writeUpgradeStrategy(w, m.upgrade_strategy); w.close(122, at); }
  if (m.backoff_factor !== undefined) w.double(113, m.backoff_factor);
  if (m.backoff_ms !== undefined) w.int64(104, m.backoff_ms);
  if (m.health_checks !== undefined) {
    const list = m.health_checks;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeHealthCheck(w, list[i]!); w.close(98, at); }
  }
  if (m.version !== undefined) w.string(90, m.version);
  if (m.executor !== undefined) w.string(66, m.executor);
  if (m.constraints !== undefined) {
    const list = m.constraints;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeConstraint(w, list[i]!); w.close(58, at); }
  }
  if (m.ports !== undefined) {
    const list = m.ports;
    for (let i = list.length - 1; i >= 0; i--) w.uint32(48, list[i]!);
  }
  if (m.resources !== undefined) {
    const list = m.resources;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeResource(w, list[i]!); w.close(34, at); }
  }
  if (m.instances === undefined) throw missing();
  w.uint32(24, m.instances);
  if (m.cmd === undefined) throw missing();
  { const at = w.open(); writeCommandInfo(w, m.cmd); w.close(18, at); }
  if (m.id === undefined) throw missing();
  w.string(10, m.id);
}

const ShapeApp = /* @__PURE__ */ shape();
export function readApp(r: Reader, into?: App): App {
  const m = (into ?? new ShapeApp()) as Mutable<App>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.id = r.string();
        break;
      case 18: {
        const outer = r.open();
        m.cmd = readCommandInfo(r, m.cmd);
        r.close(outer);
        break;
      }
      case 24:
        m.instances = r.uint32();
        break;
      case 34: {
        const outer = r.open();
        m.resources = append(m.resources, readResource(r));
        r.close(outer);
        break;
      }
      case 48: {
        m.ports = append(m.ports, r.uint32());
        break;
      }
      case 50: {
        const outer = r.open();
        while (r.pos < r.end) {
          m.ports = append(m.ports, r.uint32());
        }
        r.close(outer);
        break;
      }
      case 58: {
        const outer = r.open();
        m.constraints = append(m.constraints, readConstraint(r));
        r.close(outer);
        break;
      }
      case 66:
        m.executor = r.string();
        break;
      case 90:
        m.version = r.string();
        break;
      case 98: {
        const outer = r.open();
        m.health_checks = append(m.health_checks, readHealthCheck(r));
        r.close(outer);
        break;
      }
      case 104:
        m.backoff_ms = r.int64();
        break;
      case 113:
        m.backoff_factor = r.double();
        break;
      case 122: {
        const outer = r.open();
        m.upgrade_strategy = readUpgradeStrategy(r, m.upgrade_strategy);
        r.close(outer);
        break;
      }
      case 130: {
        m.dependencies = append(m.dependencies, r.string());
        break;
      }
      case 144:
        m.require_ports = r.bool();
        break;
      case 154: {
        const outer = r.open();
        m.container = readContainer(r, m.container);
        r.close(outer);
        break;
      }
      case 162: {
        const outer = r.open();
        m.labels = append(m.labels, readParameter(r));
        r.close(outer);
        break;
      }
      case 168:
        m.max_launch_delay_ms = r.int64();
        break;
      case 178: {
        const outer = r.open();
        m.accepted_resource_roles = readRoles(r, m.accepted_resource_roles);
        r.close(outer);
        break;
      }
      case 184:
        m.last_scaling_at_ms = r.int64();
        break;
      case 192:
        m.last_config_change_at_ms = r.int64();
        break;
      case 202: {
        const outer = r.open();
        m.ip_address = readIpAddress(r, m.ip_address);
        r.close(outer);
        break;
      }
      case 210: {
        const outer = r.open();
        m.residency = readResidency(r, m.residency);
        r.close(outer);
        break;
      }
      case 218: {
        const outer = r.open();
        m.port_definitions = append(m.port_definitions, readPort(r));
        r.close(outer);
        break;
      }
      case 226: {
        const outer = r.open();
        m.readiness_checks = append(m.readiness_checks, readReadinessCheck(r));
        r.close(outer);
        break;
      }
      case 234: {
        const outer = r.open();
        m.secrets = append(m.secrets, readSecret(r));
        r.close(outer);
        break;
      }
      case 242: {
        const outer = r.open();
        m.secret_variables = append(m.secret_variables, readSecretVariable(r));
        r.close(outer);
        break;
      }
      case 248:
        m.task_kill_grace_period_ms = r.int64();
        break;
      case 258: {
        const outer = r.open();
        m.unreachable_strategy = readUnreachableStrategy(r, m.unreachable_strategy);
        r.close(outer);
        break;
      }
      case 264: {
        const value = r.enumeration(namesApp_KillSelection);
        if (value !== undefined) m.kill_selection = value;
        break;
      }
      case 274: {
        const outer = r.open();
        m.networks = append(m.networks, readNetwork(r));
        r.close(outer);
        break;
      }
      case 282: {
        const outer = r.open();
        m.tty = readTTYInfo(r, m.tty);
        r.close(outer);
        break;
      }
      case 290: {
        const outer = r.open();
        m.executor_resources = append(m.executor_resources, readResource(r));
        r.close(outer);
        break;
      }
      case 298: {
        const outer = r.open();
        m.check = readCheck(r, m.check);
        r.close(outer);
        break;
      }
      case 306:
        m.role = r.string();
        break;
      case 314: {
        const outer = r.open();
        m.resource_limits = readResourceLimits(r, m.resource_limits);
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.id === undefined || m.cmd === undefined || m.instances === undefined) r.incomplete = true;
  return m;
}

export function textApp(m: App): string {
  let text = "";
  text += '{"id":' + jsonString(m.id);
  text += ',"cmd":' + textCommandInfo(m.cmd);
  text += ',"instances":' + jsonPlain(m.instances);
  if (m.resources !== undefined && m.resources.length > 0) {
    text += ',"resources":' + jsonArray(m.resources, textResource);
  }
  if (m.ports !== undefined && m.ports.length > 0) {
    text += ',"ports":' + jsonArray(m.ports, jsonPlain);
  }
  if (m.constraints !== undefined && m.constraints.length > 0) {
    text += ',"constraints":' + jsonArray(m.constraints, textConstraint);
  }
  text += ',"executor":' + jsonString(m.executor ?? "");
  if (m.version !== undefined) {
    text += ',"version":' + jsonString(m.version);
  }
  if (m.health_checks !== undefined && m.health_checks.length > 0) {
    text += ',"health_checks":' + jsonArray(m.health_checks, textHealthCheck);
  }
  text += ',"backoff_ms":' + jsonInt64(m.backoff_ms ?? 1000);
  text += ',"backoff_factor":' + jsonDouble(m.backoff_factor ?? 1.15);
  if (m.upgrade_strategy !== undefined) {
    text += ',"upgrade_strategy":' + textUpgradeStrategy(m.upgrade_strategy);
  }
  if (m.dependencies !== undefined && m.dependencies.length > 0) {
    text += ',"dependencies":' + jsonArray(m.dependencies, jsonString);
  }
  text += ',"require_ports":' + jsonPlain(m.require_ports ?? false);
  if (m.container !== undefined) {
    text += ',"container":' + textContainer(m.container);
  }
  if (m.labels !== undefined && m.labels.length > 0) {
    text += ',"labels":' + jsonArray(m.labels, textParameter);
  }
  text += ',"max_launch_delay_ms":' + jsonInt64(m.max_launch_delay_ms ?? 3600000);
  if (m.accepted_resource_roles !== undefined) {
    text += ',"accepted_resource_roles":' + textRoles(m.accepted_resource_roles);
  }
  if (m.last_scaling_at_ms !== undefined) {
    text += ',"last_scaling_at_ms":' + jsonInt64(m.last_scaling_at_ms);
  }
  if (m.last_config_change_at_ms !== undefined) {
    text += ',"last_config_change_at_ms":' + jsonInt64(m.last_config_change_at_ms);
  }
  if (m.ip_address !== undefined) {
    text += ',"ip_address":' + textIpAddress(m.ip_address);
  }
  if (m.residency !== undefined) {
    text += ',"residency":' + textResidency(m.residency);
  }
  if (m.port_definitions !== undefined && m.port_definitions.length > 0) {
    text += ',"port_definitions":' + jsonArray(m.port_definitions, textPort);
  }
  if (m.readiness_checks !== undefined && m.readiness_checks.length > 0) {
    text += ',"readiness_checks":' + jsonArray(m.readiness_checks, textReadinessCheck);
  }
  if (m.secrets !== undefined && m.secrets.length > 0) {
    text += ',"secrets":' + jsonArray(m.secrets, textSecret);
  }
  if (m.secret_variables !== undefined && m.secret_variables.length > 0) {
    text += ',"secret_variables":' + jsonArray(m.secret_variables, textSecretVariable);
  }
  if (m.task_kill_grace_period_ms !== undefined) {
    text += ',"task_kill_grace_period_ms":' + jsonInt64(m.task_kill_grace_period_ms);
  }
  if (m.unreachable_strategy !== undefined) {
    text += ',"unreachable_strategy":' + textUnreachableStrategy(m.unreachable_strategy);
  }
  text += ',"kill_selection":' + jsonString(m.kill_selection ?? "YOUNGEST_FIRST");
  if (m.networks !== undefined && m.networks.length > 0) {
    text += ',"networks":' + jsonArray(m.networks, textNetwork);
  }
  if (m.tty !== undefined) {
    text += ',"tty":' + textTTYInfo(m.tty);
  }
  if (m.executor_resources !== undefined && m.executor_resources.length > 0) {
    text += ',"executor_resources":' + jsonArray(m.executor_resources, textResource);
  }
  if (m.check !== undefined) {
    text += ',"check":' + textCheck(m.check);
  }
  if (m.role !== undefined) {
    text += ',"role":' + jsonString(m.role);
  }
  if (m.resource_limits !== undefined) {
    text += ',"resource_limits":' + textResourceLimits(m.resource_limits);
  }
  return `${text}}`;
}

export const App: MessageCodec<App> = /* @__PURE__ */ messageCodec<App>("mesosphere.marathon.App", writeApp, readApp, textApp, [
  ["id", 1, "required", "string"],
  ["cmd", 2, "required", "message", () => CommandInfo],
  ["instances", 3, "required", "uint32"],
  ["resources", 4, "repeated", "message", () => Resource],
  ["ports", 6, "repeated", "uint32"],
  ["constraints", 7, "repeated", "message", () => Constraint],
  ["executor", 8, "optional", "string"],
  ["version", 11, "optional", "string"],
  ["health_checks", 12, "repeated", "message", () => HealthCheck],
  ["backoff_ms", 13, "optional", "int64"],
  ["backoff_factor", 14, "optional", "double"],
  ["upgrade_strategy", 15, "optional", "message", () => UpgradeStrategy],
  ["dependencies", 16, "repeated", "string"],
  ["require_ports", 18, "optional", "bool"],
  ["container", 19, "optional", "message", () => Container],
  ["labels", 20, "repeated", "message", () => Parameter],
  ["max_launch_delay_ms", 21, "optional", "int64"],
  ["accepted_resource_roles", 22, "optional", "message", () => Roles],
  ["last_scaling_at_ms", 23, "optional", "int64"],
  ["last_config_change_at_ms", 24, "optional", "int64"],
  ["ip_address", 25, "optional", "message", () => IpAddress],
  ["residency", 26, "optional", "message", () => Residency],
  ["port_definitions", 27, "repeated", "message", () => Port],
  ["readiness_checks", 28, "repeated", "message", () => ReadinessCheck],
  ["secrets", 29, "repeated", "message", () => Secret],
  ["secret_variables", 30, "repeated", "message", () => SecretVariable],
  ["task_kill_grace_period_ms", 31, "optional", "int64"],
  ["unreachable_strategy", 32, "optional", "message", () => UnreachableStrategy],
  ["kill_selection", 33, "optional", "enum", () => App_KillSelection],
  ["networks", 34, "repeated", "message", () => Network],
  ["tty", 35, "optional", "message", () => TTYInfo],
  ["executor_resources", 36, "repeated", "message", () => Resource],
  ["check", 37, "optional", "message", () => Check],
  ["role", 38, "optional", "string"],
  ["resource_limits", 39, "optional", "message", () => ResourceLimits],
]);

/** Numbers of mesosphere.marathon.App.KillSelection. */
export const App_KillSelection = {
  YOUNGEST_FIRST: 1,
  OLDEST_FIRST: 2,
} as const;
export type App_KillSelection = "YOUNGEST_FIRST" | "OLDEST_FIRST";
export const namesApp_KillSelection: ReadonlyMap<number, App_KillSelection> = /* @__PURE__ */ enumNames<App_KillSelection>(App_KillSelection);

/** mesosphere.marathon.Constraint */
export interface Constraint {
  readonly field: string;
  readonly operator: Constraint_Operator;
  readonly value?: string | undefined;
}

export function writeConstraint(w: Writer, m: Constraint): void {
  if (m.value !== undefined) w.string(26, m.value);
  if (m.operator === undefined) throw missing();
  w.enumeration(16, Constraint_Operator, m.operator);
  if (m.field === undefined) throw missing();
  w.string(10, m.field);
}

const ShapeConstraint = /* @__PURE__ */ shape();
export function readConstraint(r: Reader, into?: Constraint): Constraint {
  const m = (into ?? new ShapeConstraint()) as Mutable<Constraint>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.field = r.string();
        break;
      case 16: {
        const value = r.enumeration(namesConstraint_Operator);
        if (value !== undefined) m.operator = value;
        break;
      }
      case 26:
        m.value = r.string();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.field === undefined || m.operator === undefined) r.incomplete = true;
  return m;
}

export function textConstraint(m: Constraint): string {
  let text = "";
  text += '{"field":' + jsonString(m.field);
  text += ',"operator":' + jsonString(m.operator);
  if (m.value !== undefined) {
    text += ',"value":' + jsonString(m.value);
  }
  return `${text}}`;
}

export const Constraint: MessageCodec<Constraint> = /* @__PURE__ */ messageCodec<Constraint>("mesosphere.marathon.Constraint", writeConstraint, readConstraint, textConstraint, [
  ["field", 1, "required", "string"],
  ["operator", 2, "required", "enum", () => Constraint_Operator],
  ["value", 3, "optional", "string"],
]);

/** Numbers of mesosphere.marathon.Constraint.Operator. */
export const Constraint_Operator = {
  UNIQUE: 0,
  LIKE: 1,
  CLUSTER: 2,
  GROUP_BY: 3,
  UNLIKE: 4,
  MAX_PER: 5,
  IS: 6,
} as const;
export type Constraint_Operator = "UNIQUE" | "LIKE" | "CLUSTER" | "GROUP_BY" | "UNLIKE" | "MAX_PER" | "IS";
export const namesConstraint_Operator: ReadonlyMap<number, Constraint_Operator> = /* @__PURE__ */ enumNames<Constraint_Operator>(Constraint_Operator);

/** mesosphere.marathon.HealthCheck */
export interface HealthCheck {
  readonly protocol: HealthCheck_Protocol;
  readonly port_index?: number | undefined;
  /** Defaults to 15. */
  readonly grace_period_seconds?: number | undefined;
  /** Defaults to 10. */
  readonly interval_seconds?: number | undefined;
  /** Defaults to 20. */
  readonly timeout_seconds?: number | undefined;
  readonly path?: string | undefined;
  /** Defaults to 3. */
  readonly max_consecutive_failures?: number | undefined;
  readonly command?: CommandInfo | undefined;
  /** Defaults to false. */
  readonly ignore_http_1xx?: boolean | undefined;
  readonly port?: number | undefined;
  /** Defaults to 15. */
  readonly delay_seconds?: number | undefined;
  readonly port_name?: string | undefined;
  /** Defaults to "IPv4". */
  readonly ip_protocol?: HealthCheck_IpProtocol | undefined;
}
/** The default values of optional HealthCheck fields. */
export const HealthCheck_defaults = { grace_period_seconds: 15, interval_seconds: 10, timeout_seconds: 20, max_consecutive_failures: 3, ignore_http_1xx: false, delay_seconds: 15, ip_protocol: "IPv4" } as const;

export function writeHealthCheck(w: Writer, m: HealthCheck): void {
  if (m.ip_protocol !== undefined) w.enumeration(104, HealthCheck_IpProtocol, m.ip_protocol);
  if (m.port_name !== undefined) w.string(98, m.port_name);
  if (m.delay_seconds !== undefined) w.uint32(88, m.delay_seconds);
  if (m.port !== undefined) w.uint32(80, m.port);
  if (m.ignore_http_1xx !== undefined) w.bool(72, m.ignore_http_1xx);
  if (m.command !== undefined) { const at = w.open(); writeCommandInfo(w, m.command); w.close(66, at); }
  if (m.max_consecutive_failures !== undefined) w.uint32(56, m.max_consecutive_failures);
  if (m.path !== undefined) w.string(50, m.path);
  if (m.timeout_seconds !== undefined) w.uint32(40, m.timeout_seconds);
  if (m.interval_seconds !== undefined) w.uint32(32, m.interval_seconds);
  if (m.grace_period_seconds !== undefined) w.uint32(24, m.grace_period_seconds);
  if (m.port_index !== undefined) w.uint32(16, m.port_index);
  if (m.protocol === undefined) throw missing();
  w.enumeration(8, HealthCheck_Protocol, m.protocol);
}

const ShapeHealthCheck = /* @__PURE__ */ shape();
export function readHealthCheck(r: Reader, into?: HealthCheck): HealthCheck {
  const m = (into ?? new ShapeHealthCheck()) as Mutable<HealthCheck>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        const value = r.enumeration(namesHealthCheck_Protocol);
        if (value !== undefined) m.protocol = value;
        break;
      }
      case 16:
        m.port_index = r.uint32();
        break;
      case 24:
        m.grace_period_seconds = r.uint32();
        break;
      case 32:
        m.interval_seconds = r.uint32();
        break;
      case 40:
        m.timeout_seconds = r.uint32();
        break;
      case 50:
        m.path = r.string();
        break;
      case 56:
        m.max_consecutive_failures = r.uint32();
        break;
      case 66: {
        const outer = r.open();
        m.command = readCommandInfo(r, m.command);
        r.close(outer);
        break;
      }
      case 72:
        m.ignore_http_1xx = r.bool();
        break;
      case 80:
        m.port = r.uint32();
        break;
      case 88:
        m.delay_seconds = r.uint32();
        break;
      case 98:
        m.port_name = r.string();
        break;
      case 104: {
        const value = r.enumeration(namesHealthCheck_IpProtocol);
        if (value !== undefined) m.ip_protocol = value;
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.protocol === undefined) r.incomplete = true;
  return m;
}

export function textHealthCheck(m: HealthCheck): string {
  let text = "";
  text += '{"protocol":' + jsonString(m.protocol);
  if (m.port_index !== undefined) {
    text += ',"port_index":' + jsonPlain(m.port_index);
  }
  text += ',"grace_period_seconds":' + jsonPlain(m.grace_period_seconds ?? 15);
  text += ',"interval_seconds":' + jsonPlain(m.interval_seconds ?? 10);
  text += ',"timeout_seconds":' + jsonPlain(m.timeout_seconds ?? 20);
  if (m.path !== undefined) {
    text += ',"path":' + jsonString(m.path);
  }
  text += ',"max_consecutive_failures":' + jsonPlain(m.max_consecutive_failures ?? 3);
  if (m.command !== undefined) {
    text += ',"command":' + textCommandInfo(m.command);
  }
  text += ',"ignore_http_1xx":' + jsonPlain(m.ignore_http_1xx ?? false);
  if (m.port !== undefined) {
    text += ',"port":' + jsonPlain(m.port);
  }
  text += ',"delay_seconds":' + jsonPlain(m.delay_seconds ?? 15);
  if (m.port_name !== undefined) {
    text += ',"port_name":' + jsonString(m.port_name);
  }
  text += ',"ip_protocol":' + jsonString(m.ip_protocol ?? "IPv4");
  return `${text}}`;
}

export const HealthCheck: MessageCodec<HealthCheck> = /* @__PURE__ */ messageCodec<HealthCheck>("mesosphere.marathon.HealthCheck", writeHealthCheck, readHealthCheck, textHealthCheck, [
  ["protocol", 1, "required", "enum", () => HealthCheck_Protocol],
  ["port_index", 2, "optional", "uint32"],
  ["grace_period_seconds", 3, "optional", "uint32"],
  ["interval_seconds", 4, "optional", "uint32"],
  ["timeout_seconds", 5, "optional", "uint32"],
  ["path", 6, "optional", "string"],
  ["max_consecutive_failures", 7, "optional", "uint32"],
  ["command", 8, "optional", "message", () => CommandInfo],
  ["ignore_http_1xx", 9, "optional", "bool"],
  ["port", 10, "optional", "uint32"],
  ["delay_seconds", 11, "optional", "uint32"],
  ["port_name", 12, "optional", "string"],
  ["ip_protocol", 13, "optional", "enum", () => HealthCheck_IpProtocol],
]);

/** Numbers of mesosphere.marathon.HealthCheck.Protocol. */
export const HealthCheck_Protocol = {
  HTTP: 0,
  TCP: 1,
  COMMAND: 2,
  HTTPS: 3,
  MESOS_HTTP: 4,
  MESOS_HTTPS: 5,
  MESOS_TCP: 6,
} as const;
export type HealthCheck_Protocol = "HTTP" | "TCP" | "COMMAND" | "HTTPS" | "MESOS_HTTP" | "MESOS_HTTPS" | "MESOS_TCP";
export const namesHealthCheck_Protocol: ReadonlyMap<number, HealthCheck_Protocol> = /* @__PURE__ */ enumNames<HealthCheck_Protocol>(HealthCheck_Protocol);

/** Numbers of mesosphere.marathon.HealthCheck.IpProtocol. */
export const HealthCheck_IpProtocol = {
  IPv4: 1,
  IPv6: 2,
} as const;
export type HealthCheck_IpProtocol = "IPv4" | "IPv6";
export const namesHealthCheck_IpProtocol: ReadonlyMap<number, HealthCheck_IpProtocol> = /* @__PURE__ */ enumNames<HealthCheck_IpProtocol>(HealthCheck_IpProtocol);

/** mesosphere.marathon.Check */
export interface Check {
  readonly protocol: Check_Protocol;
  /** Defaults to 60. */
  readonly interval_seconds?: number | undefined;
  /** Defaults to 20. */
  readonly timeout_seconds?: number | undefined;
  /** Defaults to 15. */
  readonly delay_seconds?: number | undefined;
  readonly port_index?: number | undefined;
  readonly port?: number | undefined;
  readonly path?: string | undefined;
  readonly command?: CommandInfo | undefined;
}
/** The default values of optional Check fields. */
export const Check_defaults = { interval_seconds: 60, timeout_seconds: 20, delay_seconds: 15 } as const;

export function writeCheck(w: Writer, m: Check): void {
  if (m.command !== undefined) { const at = w.open(); writeCommandInfo(w, m.command); w.close(66, at); }
  if (m.path !== undefined) w.string(58, m.path);
  if (m.port !== undefined) w.uint32(48, m.port);
  if (m.port_index !== undefined) w.uint32(40, m.port_index);
  if (m.delay_seconds !== undefined) w.uint32(32, m.delay_seconds);
  if (m.timeout_seconds !== undefined) w.uint32(24, m.timeout_seconds);
  if (m.interval_seconds !== undefined) w.uint32(16, m.interval_seconds);
  if (m.protocol === undefined) throw missing();
  w.enumeration(8, Check_Protocol, m.protocol);
}

const ShapeCheck = /* @__PURE__ */ shape();
export function readCheck(r: Reader, into?: Check): Check {
  const m = (into ?? new ShapeCheck()) as Mutable<Check>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        const value = r.enumeration(namesCheck_Protocol);
        if (value !== undefined) m.protocol = value;
        break;
      }
      case 16:
        m.interval_seconds = r.uint32();
        break;
      case 24:
        m.timeout_seconds = r.uint32();
        break;
      case 32:
        m.delay_seconds = r.uint32();
        break;
      case 40:
        m.port_index = r.uint32();
        break;
      case 48:
        m.port = r.uint32();
        break;
      case 58:
        m.path = r.string();
        break;
      case 66: {
        const outer = r.open();
        m.command = readCommandInfo(r, m.command);
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.protocol === undefined) r.incomplete = true;
  return m;
}

export function textCheck(m: Check): string {
  let text = "";
  text += '{"protocol":' + jsonString(m.protocol);
  text += ',"interval_seconds":' + jsonPlain(m.interval_seconds ?? 60);
  text += ',"timeout_seconds":' + jsonPlain(m.timeout_seconds ?? 20);
  text += ',"delay_seconds":' + jsonPlain(m.delay_seconds ?? 15);
  if (m.port_index !== undefined) {
    text += ',"port_index":' + jsonPlain(m.port_index);
  }
  if (m.port !== undefined) {
    text += ',"port":' + jsonPlain(m.port);
  }
  if (m.path !== undefined) {
    text += ',"path":' + jsonString(m.path);
  }
  if (m.command !== undefined) {
    text += ',"command":' + textCommandInfo(m.command);
  }
  return `${text}}`;
}

export const Check: MessageCodec<Check> = /* @__PURE__ */ messageCodec<Check>("mesosphere.marathon.Check", writeCheck, readCheck, textCheck, [
  ["protocol", 1, "required", "enum", () => Check_Protocol],
  ["interval_seconds", 2, "optional", "uint32"],
  ["timeout_seconds", 3, "optional", "uint32"],
  ["delay_seconds", 4, "optional", "uint32"],
  ["port_index", 5, "optional", "uint32"],
  ["port", 6, "optional", "uint32"],
  ["path", 7, "optional", "string"],
  ["command", 8, "optional", "message", () => CommandInfo],
]);

/** Numbers of mesosphere.marathon.Check.Protocol. */
export const Check_Protocol = {
  HTTP: 0,
  TCP: 1,
  COMMAND: 2,
} as const;
export type Check_Protocol = "HTTP" | "TCP" | "COMMAND";
export const namesCheck_Protocol: ReadonlyMap<number, Check_Protocol> = /* @__PURE__ */ enumNames<Check_Protocol>(Check_Protocol);

/** mesosphere.marathon.ReadinessCheck */
export interface ReadinessCheck {
  readonly name?: string | undefined;
  readonly protocol?: ReadinessCheck_Protocol | undefined;
  readonly path?: string | undefined;
  readonly port_name?: string | undefined;
  readonly interval_ms?: number | undefined;
  readonly timeout_ms?: number | undefined;
  readonly http_status_codes_for_ready?: readonly number[] | undefined;
  readonly preserve_last_response?: boolean | undefined;
}

export function writeReadinessCheck(w: Writer, m: ReadinessCheck): void {
  if (m.preserve_last_response !== undefined) w.bool(64, m.preserve_last_response);
  if (m.http_status_codes_for_ready !== undefined) {
    const list = m.http_status_codes_for_ready;
    for (let i = list.length - 1; i >= 0; i--) w.uint32(56, list[i]!);
  }
  if (m.timeout_ms !== undefined) w.uint64(48, m.timeout_ms);
  if (m.interval_ms !== undefined) w.uint64(40, m.interval_ms);
  if (m.port_name !== undefined) w.string(34, m.port_name);
  if (m.path !== undefined) w.string(26, m.path);
  if (m.protocol !== undefined) w.enumeration(16, ReadinessCheck_Protocol, m.protocol);
  if (m.name !== undefined) w.string(10, m.name);
}

const ShapeReadinessCheck = /* @__PURE__ */ shape();
export function readReadinessCheck(r: Reader, into?: ReadinessCheck): ReadinessCheck {
  const m = (into ?? new ShapeReadinessCheck()) as Mutable<ReadinessCheck>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.name = r.string();
        break;
      case 16: {
        const value = r.enumeration(namesReadinessCheck_Protocol);
        if (value !== undefined) m.protocol = value;
        break;
      }
      case 26:
        m.path = r.string();
        break;
      case 34:
        m.port_name = r.string();
        break;
      case 40:
        m.interval_ms = r.uint64();
        break;
      case 48:
        m.timeout_ms = r.uint64();
        break;
      case 56: {
        m.http_status_codes_for_ready = append(m.http_status_codes_for_ready, r.uint32());
        break;
      }
      case 58: {
        const outer = r.open();
        while (r.pos < r.end) {
          m.http_status_codes_for_ready = append(m.http_status_codes_for_ready, r.uint32());
        }
        r.close(outer);
        break;
      }
      case 64:
        m.preserve_last_response = r.bool();
        break;
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textReadinessCheck(m: ReadinessCheck): string {
  let text = "";
  let comma = "{";
  if (m.name !== undefined) {
    text += '{"name":' + jsonString(m.name);
    comma = ",";
  }
  if (m.protocol !== undefined) {
    text += comma + '"protocol":' + jsonString(m.protocol);
    comma = ",";
  }
  if (m.path !== undefined) {
    text += comma + '"path":' + jsonString(m.path);
    comma = ",";
  }
  if (m.port_name !== undefined) {
    text += comma + '"port_name":' + jsonString(m.port_name);
    comma = ",";
  }
  if (m.interval_ms !== undefined) {
    text += comma + '"interval_ms":' + jsonUint64(m.interval_ms);
    comma = ",";
  }
  if (m.timeout_ms !== undefined) {
    text += comma + '"timeout_ms":' + jsonUint64(m.timeout_ms);
    comma = ",";
  }
  if (m.http_status_codes_for_ready !== undefined && m.http_status_codes_for_ready.length > 0) {
    text += comma + '"http_status_codes_for_ready":' + jsonArray(m.http_status_codes_for_ready, jsonPlain);
    comma = ",";
  }
  if (m.preserve_last_response !== undefined) {
    text += comma + '"preserve_last_response":' + jsonPlain(m.preserve_last_response);
    comma = ",";
  }
  return text === "" ? "{}" : `${text}}`;
}

export const ReadinessCheck: MessageCodec<ReadinessCheck> = /* @__PURE__ */ messageCodec<ReadinessCheck>("mesosphere.marathon.ReadinessCheck", writeReadinessCheck, readReadinessCheck, textReadinessCheck, [
  ["name", 1, "optional", "string"],
  ["protocol", 2, "optional", "enum", () => ReadinessCheck_Protocol],
  ["path", 3, "optional", "string"],
  ["port_name", 4, "optional", "string"],
  ["interval_ms", 5, "optional", "uint64"],
  ["timeout_ms", 6, "optional", "uint64"],
  ["http_status_codes_for_ready", 7, "repeated", "uint32"],
  ["preserve_last_response", 8, "optional", "bool"],
]);

/** Numbers of mesosphere.marathon.ReadinessCheck.Protocol. */
export const ReadinessCheck_Protocol = {
  HTTP: 0,
  HTTPS: 1,
} as const;
export type ReadinessCheck_Protocol = "HTTP" | "HTTPS";
export const namesReadinessCheck_Protocol: ReadonlyMap<number, ReadinessCheck_Protocol> = /* @__PURE__ */ enumNames<ReadinessCheck_Protocol>(ReadinessCheck_Protocol);

/** mesosphere.marathon.UpgradeStrategy */
export interface UpgradeStrategy {
  readonly minimum_health_capacity: number;
  /** Defaults to 1. */
  readonly maximum_over_capacity?: number | undefined;
}
/** The default values of optional UpgradeStrategy fields. */
export const UpgradeStrategy_defaults = { maximum_over_capacity: 1 } as const;

export function writeUpgradeStrategy(w: Writer, m: UpgradeStrategy): void {
  if (m.maximum_over_capacity !== undefined) w.double(17, m.maximum_over_capacity);
  if (m.minimum_health_capacity === undefined) throw missing();
  w.double(9, m.minimum_health_capacity);
}

const ShapeUpgradeStrategy = /* @__PURE__ */ shape();
export function readUpgradeStrategy(r: Reader, into?: UpgradeStrategy): UpgradeStrategy {
  const m = (into ?? new ShapeUpgradeStrategy()) as Mutable<UpgradeStrategy>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 9:
        m.minimum_health_capacity = r.double();
        break;
      case 17:
        m.maximum_over_capacity = r.double();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.minimum_health_capacity === undefined) r.incomplete = true;
  return m;
}

export function textUpgradeStrategy(m: UpgradeStrategy): string {
  let text = "";
  text += '{"minimum_health_capacity":' + jsonDouble(m.minimum_health_capacity);
  text += ',"maximum_over_capacity":' + jsonDouble(m.maximum_over_capacity ?? 1);
  return `${text}}`;
}

export const UpgradeStrategy: MessageCodec<UpgradeStrategy> = /* @__PURE__ */ messageCodec<UpgradeStrategy>("mesosphere.marathon.UpgradeStrategy", writeUpgradeStrategy, readUpgradeStrategy, textUpgradeStrategy, [
  ["minimum_health_capacity", 1, "required", "double"],
  ["maximum_over_capacity", 2, "optional", "double"],
]);

/** mesosphere.marathon.UnreachableStrategy */
export interface UnreachableStrategy {
  readonly inactive_after_seconds?: number | undefined;
  readonly expunge_after_seconds?: number | undefined;
}

export function writeUnreachableStrategy(w: Writer, m: UnreachableStrategy): void {
  if (m.expunge_after_seconds !== undefined) w.uint64(16, m.expunge_after_seconds);
  if (m.inactive_after_seconds !== undefined) w.uint64(8, m.inactive_after_seconds);
}

const ShapeUnreachableStrategy = /* @__PURE__ */ shape();
export function readUnreachableStrategy(r: Reader, into?: UnreachableStrategy): UnreachableStrategy {
  const m = (into ?? new ShapeUnreachableStrategy()) as Mutable<UnreachableStrategy>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8:
        m.inactive_after_seconds = r.uint64();
        break;
      case 16:
        m.expunge_after_seconds = r.uint64();
        break;
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textUnreachableStrategy(m: UnreachableStrategy): string {
  let text = "";
  let comma = "{";
  if (m.inactive_after_seconds !== undefined) {
    text += '{"inactive_after_seconds":' + jsonUint64(m.inactive_after_seconds);
    comma = ",";
  }
  if (m.expunge_after_seconds !== undefined) {
    text += comma + '"expunge_after_seconds":' + jsonUint64(m.expunge_after_seconds);
    comma = ",";
  }
  return text === "" ? "{}" : `${text}}`;
}

export const UnreachableStrategy: MessageCodec<UnreachableStrategy> = /* @__PURE__ */ messageCodec<UnreachableStrategy>("mesosphere.marathon.UnreachableStrategy", writeUnreachableStrategy, readUnreachableStrategy, textUnreachableStrategy, [
  ["inactive_after_seconds", 1, "optional", "uint64"],
  ["expunge_after_seconds", 2, "optional", "uint64"],
]);

/** mesosphere.marathon.Residency */
export interface Residency {
  readonly relaunch_escalation_timeout_seconds?: number | undefined;
  readonly task_lost_behavior?: Residency_TaskLostBehavior | undefined;
}

export function writeResidency(w: Writer, m: Residency): void {
  if (m.task_lost_behavior !== undefined) w.enumeration(16, Residency_TaskLostBehavior, m.task_lost_behavior);
  if (m.relaunch_escalation_timeout_seconds !== undefined) w.int64(8, m.relaunch_escalation_timeout_seconds);
}

const ShapeResidency = /* @__PURE__ */ shape();
export function readResidency(r: Reader, into?: Residency): Residency {
  const m = (into ?? new ShapeResidency()) as Mutable<Residency>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8:
        m.relaunch_escalation_timeout_seconds = r.int64();
        break;
      case 16: {
        const value = r.enumeration(namesResidency_TaskLostBehavior);
        if (value !== undefined) m.task_lost_behavior = value;
        break;
      }
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textResidency(m: Residency): string {
  let text = "";
  let comma = "{";
  if (m.relaunch_escalation_timeout_seconds !== undefined) {
    text += '{"relaunch_escalation_timeout_seconds":' + jsonInt64(m.relaunch_escalation_timeout_seconds);
    comma = ",";
  }
  if (m.task_lost_behavior !== undefined) {
    text += comma + '"task_lost_behavior":' + jsonString(m.task_lost_behavior);
    comma = ",";
  }
  return text === "" ? "{}" : `${text}}`;
}

export const Residency: MessageCodec<Residency> = /* @__PURE__ */ messageCodec<Residency>("mesosphere.marathon.Residency", writeResidency, readResidency, textResidency, [
  ["relaunch_escalation_timeout_seconds", 1, "optional", "int64"],
  ["task_lost_behavior", 2, "optional", "enum", () => Residency_TaskLostBehavior],
]);

/** Numbers of mesosphere.marathon.Residency.TaskLostBehavior. */
export const Residency_TaskLostBehavior = {
  RELAUNCH_AFTER_TIMEOUT: 0,
  WAIT_FOREVER: 1,
} as const;
export type Residency_TaskLostBehavior = "RELAUNCH_AFTER_TIMEOUT" | "WAIT_FOREVER";
export const namesResidency_TaskLostBehavior: ReadonlyMap<number, Residency_TaskLostBehavior> = /* @__PURE__ */ enumNames<Residency_TaskLostBehavior>(Residency_TaskLostBehavior);

/** mesosphere.marathon.Roles */
export interface Roles {
  readonly role?: readonly string[] | undefined;
}

export function writeRoles(w: Writer, m: Roles): void {
  if (m.role !== undefined) {
    const list = m.role;
    for (let i = list.length - 1; i >= 0; i--) w.string(10, list[i]!);
  }
}

const ShapeRoles = /* @__PURE__ */ shape();
export function readRoles(r: Reader, into?: Roles): Roles {
  const m = (into ?? new ShapeRoles()) as Mutable<Roles>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.role = append(m.role, r.string());
        break;
      }
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textRoles(m: Roles): string {
  let text = "";
  if (m.role !== undefined && m.role.length > 0) {
    text += '{"role":' + jsonArray(m.role, jsonString);
  }
  return text === "" ? "{}" : `${text}}`;
}

export const Roles: MessageCodec<Roles> = /* @__PURE__ */ messageCodec<Roles>("mesosphere.marathon.Roles", writeRoles, readRoles, textRoles, [
  ["role", 1, "repeated", "string"],
]);

/** mesosphere.marathon.ResourceLimits */
export interface ResourceLimits {
  readonly cpus?: number | undefined;
  readonly mem?: number | undefined;
}

export function writeResourceLimits(w: Writer, m: ResourceLimits): void {
  if (m.mem !== undefined) w.double(17, m.mem);
  if (m.cpus !== undefined) w.double(9, m.cpus);
}

const ShapeResourceLimits = /* @__PURE__ */ shape();
export function readResourceLimits(r: Reader, into?: ResourceLimits): ResourceLimits {
  const m = (into ?? new ShapeResourceLimits()) as Mutable<ResourceLimits>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 9:
        m.cpus = r.double();
        break;
      case 17:
        m.mem = r.double();
        break;
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textResourceLimits(m: ResourceLimits): string {
  let text = "";
  let comma = "{";
  if (m.cpus !== undefined) {
    text += '{"cpus":' + jsonDouble(m.cpus);
    comma = ",";
  }
  if (m.mem !== undefined) {
    text += comma + '"mem":' + jsonDouble(m.mem);
    comma = ",";
  }
  return text === "" ? "{}" : `${text}}`;
}

export const ResourceLimits: MessageCodec<ResourceLimits> = /* @__PURE__ */ messageCodec<ResourceLimits>("mesosphere.marathon.ResourceLimits", writeResourceLimits, readResourceLimits, textResourceLimits, [
  ["cpus", 1, "optional", "double"],
  ["mem", 2, "optional", "double"],
]);

/** mesosphere.marathon.Secret */
export interface Secret {
  readonly id: string;
  readonly source: string;
}

export function writeSecret(w: Writer, m: Secret): void {
  if (m.source === undefined) throw missing();
  w.string(18, m.source);
  if (m.id === undefined) throw missing();
  w.string(10, m.id);
}

const ShapeSecret = /* @__PURE__ */ shape();
export function readSecret(r: Reader, into?: Secret): Secret {
  const m = (into ?? new ShapeSecret()) as Mutable<Secret>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.id = r.string();
        break;
      case 18:
        m.source = r.string();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.id === undefined || m.source === undefined) r.incomplete = true;
  return m;
}

export function textSecret(m: Secret): string {
  let text = "";
  text += '{"id":' + jsonString(m.id);
  text += ',"source":' + jsonString(m.source);
  return `${text}}`;
}

export const Secret: MessageCodec<Secret> = /* @__PURE__ */ messageCodec<Secret>("mesosphere.marathon.Secret", writeSecret, readSecret, textSecret, [
  ["id", 1, "required", "string"],
  ["source", 2, "required", "string"],
]);

/** mesosphere.marathon.SecretVariable */
export interface SecretVariable {
  readonly type: SecretVariable_Type;
  readonly name: string;
  readonly reference?: SecretVariable_Reference | undefined;
}

export function writeSecretVariable(w: Writer, m: SecretVariable): void {
  if (m.reference !== undefined) { const at = w.open(); writeSecretVariable_Reference(w, m.reference); w.close(26, at); }
  if (m.name === undefined) throw missing();
  w.string(18, m.name);
  if (m.type === undefined) throw missing();
  w.enumeration(8, SecretVariable_Type, m.type);
}

const ShapeSecretVariable = /* @__PURE__ */ shape();
export function readSecretVariable(r: Reader, into?: SecretVariable): SecretVariable {
  const m = (into ?? new ShapeSecretVariable()) as Mutable<SecretVariable>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        const value = r.enumeration(namesSecretVariable_Type);
        if (value !== undefined) m.type = value;
        break;
      }
      case 18:
        m.name = r.string();
        break;
      case 26: {
        const outer = r.open();
        m.reference = readSecretVariable_Reference(r, m.reference);
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.type === undefined || m.name === undefined) r.incomplete = true;
  return m;
}

export function textSecretVariable(m: SecretVariable): string {
  let text = "";
  text += '{"type":' + jsonString(m.type);
  text += ',"name":' + jsonString(m.name);
  if (m.reference !== undefined) {
    text += ',"reference":' + textSecretVariable_Reference(m.reference);
  }
  return `${text}}`;
}

export const SecretVariable: MessageCodec<SecretVariable> = /* @__PURE__ */ messageCodec<SecretVariable>("mesosphere.marathon.SecretVariable", writeSecretVariable, readSecretVariable, textSecretVariable, [
  ["type", 1, "required", "enum", () => SecretVariable_Type],
  ["name", 2, "required", "string"],
  ["reference", 3, "optional", "message", () => SecretVariable_Reference],
]);

/** Numbers of mesosphere.marathon.SecretVariable.Type. */
export const SecretVariable_Type = {
  UNKNOWN: 0,
  SECRET: 1,
} as const;
export type SecretVariable_Type = "UNKNOWN" | "SECRET";
export const namesSecretVariable_Type: ReadonlyMap<number, SecretVariable_Type> = /* @__PURE__ */ enumNames<SecretVariable_Type>(SecretVariable_Type);

/** mesosphere.marathon.SecretVariable.Reference */
export interface SecretVariable_Reference {
  readonly secret: string;
}

export function writeSecretVariable_Reference(w: Writer, m: SecretVariable_Reference): void {
  if (m.secret === undefined) throw missing();
  w.string(10, m.secret);
}

const ShapeSecretVariable_Reference = /* @__PURE__ */ shape();
export function readSecretVariable_Reference(r: Reader, into?: SecretVariable_Reference): SecretVariable_Reference {
  const m = (into ?? new ShapeSecretVariable_Reference()) as Mutable<SecretVariable_Reference>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.secret = r.string();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.secret === undefined) r.incomplete = true;
  return m;
}

export function textSecretVariable_Reference(m: SecretVariable_Reference): string {
  let text = "";
  text += '{"secret":' + jsonString(m.secret);
  return `${text}}`;
}

export const SecretVariable_Reference: MessageCodec<SecretVariable_Reference> = /* @__PURE__ */ messageCodec<SecretVariable_Reference>("mesosphere.marathon.SecretVariable.Reference", writeSecretVariable_Reference, readSecretVariable_Reference, textSecretVariable_Reference, [
  ["secret", 1, "required", "string"],
]);

/** mesosphere.marathon.Network */
export interface Network {
  readonly mode?: Network_Mode | undefined;
  readonly name?: string | undefined;
  readonly labels?: readonly Label[] | undefined;
}

export function writeNetwork(w: Writer, m: Network): void {
  if (m.labels !== undefined) {
    const list = m.labels;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeLabel(w, list[i]!); w.close(26, at); }
  }
  if (m.name !== undefined) w.string(18, m.name);
  if (m.mode !== undefined) w.enumeration(8, Network_Mode, m.mode);
}

const ShapeNetwork = /* @__PURE__ */ shape();
export function readNetwork(r: Reader, into?: Network): Network {
  const m = (into ?? new ShapeNetwork()) as Mutable<Network>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        const value = r.enumeration(namesNetwork_Mode);
        if (value !== undefined) m.mode = value;
        break;
      }
      case 18:
        m.name = r.string();
        break;
      case 26: {
        const outer = r.open();
        m.labels = append(m.labels, readLabel(r));
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textNetwork(m: Network): string {
  let text = "";
  let comma = "{";
  if (m.mode !== undefined) {
    text += '{"mode":' + jsonString(m.mode);
    comma = ",";
  }
  if (m.name !== undefined) {
    text += comma + '"name":' + jsonString(m.name);
    comma = ",";
  }
  if (m.labels !== undefined && m.labels.length > 0) {
    text += comma + '"labels":' + jsonArray(m.labels, textLabel);
    comma = ",";
  }
  return text === "" ? "{}" : `${text}}`;
}

export const Network: MessageCodec<Network> = /* @__PURE__ */ messageCodec<Network>("mesosphere.marathon.Network", writeNetwork, readNetwork, textNetwork, [
  ["mode", 1, "optional", "enum", () => Network_Mode],
  ["name", 2, "optional", "string"],
  ["labels", 3, "repeated", "message", () => Label],
]);

/** Numbers of mesosphere.marathon.Network.Mode. */
export const Network_Mode = {
  UNKNOWN: 0,
  HOST: 1,
  CONTAINER: 2,
  BRIDGE: 3,
} as const;
export type Network_Mode = "UNKNOWN" | "HOST" | "CONTAINER" | "BRIDGE";
export const namesNetwork_Mode: ReadonlyMap<number, Network_Mode> = /* @__PURE__ */ enumNames<Network_Mode>(Network_Mode);

/** mesosphere.marathon.IpAddress */
export interface IpAddress {
  readonly groups?: readonly string[] | undefined;
  readonly labels?: readonly Label[] | undefined;
  readonly discovery?: IpAddress_Discovery | undefined;
  readonly network_name?: string | undefined;
}

export function writeIpAddress(w: Writer, m: IpAddress): void {
  if (m.network_name !== undefined) w.string(34, m.network_name);
  if (m.discovery !== undefined) { const at = w.open(); writeIpAddress_Discovery(w, m.discovery); w.close(26, at); }
  if (m.labels !== undefined) {
    const list = m.labels;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeLabel(w, list[i]!); w.close(18, at); }
  }
  if (m.groups !== undefined) {
    const list = m.groups;
    for (let i = list.length - 1; i >= 0; i--) w.string(10, list[i]!);
  }
}

const ShapeIpAddress = /* @__PURE__ */ shape();
export function readIpAddress(r: Reader, into?: IpAddress): IpAddress {
  const m = (into ?? new ShapeIpAddress()) as Mutable<IpAddress>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.groups = append(m.groups, r.string());
        break;
      }
      case 18: {
        const outer = r.open();
        m.labels = append(m.labels, readLabel(r));
        r.close(outer);
        break;
      }
      case 26: {
        const outer = r.open();
        m.discovery = readIpAddress_Discovery(r, m.discovery);
        r.close(outer);
        break;
      }
      case 34:
        m.network_name = r.string();
        break;
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textIpAddress(m: IpAddress): string {
  let text = "";
  let comma = "{";
  if (m.groups !== undefined && m.groups.length > 0) {
    text += '{"groups":' + jsonArray(m.groups, jsonString);
    comma = ",";
  }
  if (m.labels !== undefined && m.labels.length > 0) {
    text += comma + '"labels":' + jsonArray(m.labels, textLabel);
    comma = ",";
  }
  if (m.discovery !== undefined) {
    text += comma + '"discovery":' + textIpAddress_Discovery(m.discovery);
    comma = ",";
  }
  if (m.network_name !== undefined) {
    text += comma + '"network_name":' + jsonString(m.network_name);
    comma = ",";
  }
  return text === "" ? "{}" : `${text}}`;
}

export const IpAddress: MessageCodec<IpAddress> = /* @__PURE__ */ messageCodec<IpAddress>("mesosphere.marathon.IpAddress", writeIpAddress, readIpAddress, textIpAddress, [
  ["groups", 1, "repeated", "string"],
  ["labels", 2, "repeated", "message", () => Label],
  ["discovery", 3, "optional", "message", () => IpAddress_Discovery],
  ["network_name", 4, "optional", "string"],
]);

/** mesosphere.marathon.IpAddress.Discovery */
export interface IpAddress_Discovery {
  readonly ports?: readonly Port[] | undefined;
}

export function writeIpAddress_Discovery(w: Writer, m: IpAddress_Discovery): void {
  if (m.ports !== undefined) {
    const list = m.ports;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writePort(w, list[i]!); w.close(10, at); }
  }
}

const ShapeIpAddress_Discovery = /* @__PURE__ */ shape();
export function readIpAddress_Discovery(r: Reader, into?: IpAddress_Discovery): IpAddress_Discovery {
  const m = (into ?? new ShapeIpAddress_Discovery()) as Mutable<IpAddress_Discovery>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const outer = r.open();
        m.ports = append(m.ports, readPort(r));
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textIpAddress_Discovery(m: IpAddress_Discovery): string {
  let text = "";
  if (m.ports !== undefined && m.ports.length > 0) {
    text += '{"ports":' + jsonArray(m.ports, textPort);
  }
  return text === "" ? "{}" : `${text}}`;
}

export const IpAddress_Discovery: MessageCodec<IpAddress_Discovery> = /* @__PURE__ */ messageCodec<IpAddress_Discovery>("mesosphere.marathon.IpAddress.Discovery", writeIpAddress_Discovery, readIpAddress_Discovery, textIpAddress_Discovery, [
  ["ports", 1, "repeated", "message", () => Port],
]);

/** mesosphere.marathon.Container */
export interface Container {
  readonly type: ContainerInfo_Type;
  readonly volumes?: readonly Volume[] | undefined;
  readonly docker?: Container_Docker | undefined;
  readonly mesos_docker?: Container_MesosDocker | undefined;
  readonly port_mappings?: readonly Container_PortMapping[] | undefined;
  readonly linux_info?: Container_LinuxInfo | undefined;
}

export function writeContainer(w: Writer, m: Container): void {
  if (m.linux_info !== undefined) { const at = w.open(); writeContainer_LinuxInfo(w, m.linux_info); w.close(58, at); }
  if (m.port_mappings !== undefined) {
    const list = m.port_mappings;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeContainer_PortMapping(w, list[i]!); w.close(50, at); }
  }
  if (m.mesos_docker !== undefined) { const at = w.open(); writeContainer_MesosDocker(w, m.mesos_docker); w.close(34, at); }
  if (m.docker !== undefined) { const at = w.open(); writeContainer_Docker(w, m.docker); w.close(26, at); }
  if (m.volumes !== undefined) {
    const list = m.volumes;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeVolume(w, list[i]!); w.close(18, at); }
  }
  if (m.type === undefined) throw missing();
  w.enumeration(8, ContainerInfo_Type, m.type);
}

const ShapeContainer = /* @__PURE__ */ shape();
export function readContainer(r: Reader, into?: Container): Container {
  const m = (into ?? new ShapeContainer()) as Mutable<Container>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        const value = r.enumeration(namesContainerInfo_Type);
        if (value !== undefined) m.type = value;
        break;
      }
      case 18: {
        const outer = r.open();
        m.volumes = append(m.volumes, readVolume(r));
        r.close(outer);
        break;
      }
      case 26: {
        const outer = r.open();
        m.docker = readContainer_Docker(r, m.docker);
        r.close(outer);
        break;
      }
      case 34: {
        const outer = r.open();
        m.mesos_docker = readContainer_MesosDocker(r, m.mesos_docker);
        r.close(outer);
        break;
      }
      case 50: {
        const outer = r.open();
        m.port_mappings = append(m.port_mappings, readContainer_PortMapping(r));
        r.close(outer);
        break;
      }
      case 58: {
        const outer = r.open();
        m.linux_info = readContainer_LinuxInfo(r, m.linux_info);
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.type === undefined) r.incomplete = true;
  return m;
}

export function textContainer(m: Container): string {
  let text = "";
  text += '{"type":' + jsonString(m.type);
  if (m.volumes !== undefined && m.volumes.length > 0) {
    text += ',"volumes":' + jsonArray(m.volumes, textVolume);
  }
  if (m.docker !== undefined) {
    text += ',"docker":' + textContainer_Docker(m.docker);
  }
  if (m.mesos_docker !== undefined) {
    text += ',"mesos_docker":' + textContainer_MesosDocker(m.mesos_docker);
  }
  if (m.port_mappings !== undefined && m.port_mappings.length > 0) {
    text += ',"port_mappings":' + jsonArray(m.port_mappings, textContainer_PortMapping);
  }
  if (m.linux_info !== undefined) {
    text += ',"linux_info":' + textContainer_LinuxInfo(m.linux_info);
  }
  return `${text}}`;
}

export const Container: MessageCodec<Container> = /* @__PURE__ */ messageCodec<Container>("mesosphere.marathon.Container", writeContainer, readContainer, textContainer, [
  ["type", 1, "required", "enum", () => ContainerInfo_Type],
  ["volumes", 2, "repeated", "message", () => Volume],
  ["docker", 3, "optional", "message", () => Container_Docker],
  ["mesos_docker", 4, "optional", "message", () => Container_MesosDocker],
  ["port_mappings", 6, "repeated", "message", () => Container_PortMapping],
  ["linux_info", 7, "optional", "message", () => Container_LinuxInfo],
]);

/** mesosphere.marathon.Container.Docker */
export interface Container_Docker {
  readonly image: string;
  readonly network?: ContainerInfo_DockerInfo_Network | undefined;
  readonly port_mappings?: readonly Container_OldPortMapping[] | undefined;
  /** Defaults to false. */
  readonly privileged?: boolean | undefined;
  readonly parameters?: readonly Parameter[] | undefined;
  readonly force_pull_image?: boolean | undefined;
}
/** The default values of optional Container_Docker fields. */
export const Container_Docker_defaults = { privileged: false } as const;

export function writeContainer_Docker(w: Writer, m: Container_Docker): void {
  if (m.force_pull_image !== undefined) w.bool(48, m.force_pull_image);
  if (m.parameters !== undefined) {
    const list = m.parameters;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeParameter(w, list[i]!); w.close(42, at); }
  }
  if (m.privileged !== undefined) w.bool(32, m.privileged);
  if (m.port_mappings !== undefined) {
    const list = m.port_mappings;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeContainer_OldPortMapping(w, list[i]!); w.close(26, at); }
  }
  if (m.network !== undefined) w.enumeration(16, ContainerInfo_DockerInfo_Network, m.network);
  if (m.image === undefined) throw missing();
  w.string(10, m.image);
}

const ShapeContainer_Docker = /* @__PURE__ */ shape();
export function readContainer_Docker(r: Reader, into?: Container_Docker): Container_Docker {
  const m = (into ?? new ShapeContainer_Docker()) as Mutable<Container_Docker>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.image = r.string();
        break;
      case 16: {
        const value = r.enumeration(namesContainerInfo_DockerInfo_Network);
        if (value !== undefined) m.network = value;
        break;
      }
      case 26: {
        const outer = r.open();
        m.port_mappings = append(m.port_mappings, readContainer_OldPortMapping(r));
        r.close(outer);
        break;
      }
      case 32:
        m.privileged = r.bool();
        break;
      case 42: {
        const outer = r.open();
        m.parameters = append(m.parameters, readParameter(r));
        r.close(outer);
        break;
      }
      case 48:
        m.force_pull_image = r.bool();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.image === undefined) r.incomplete = true;
  return m;
}

export function textContainer_Docker(m: Container_Docker): string {
  let text = "";
  text += '{"image":' + jsonString(m.image);
  if (m.network !== undefined) {
    text += ',"network":' + jsonString(m.network);
  }
  if (m.port_mappings !== undefined && m.port_mappings.length > 0) {
    text += ',"port_mappings":' + jsonArray(m.port_mappings, textContainer_OldPortMapping);
  }
  text += ',"privileged":' + jsonPlain(m.privileged ?? false);
  if (m.parameters !== undefined && m.parameters.length > 0) {
    text += ',"parameters":' + jsonArray(m.parameters, textParameter);
  }
  if (m.force_pull_image !== undefined) {
    text += ',"force_pull_image":' + jsonPlain(m.force_pull_image);
  }
  return `${text}}`;
}

export const Container_Docker: MessageCodec<Container_Docker> = /* @__PURE__ */ messageCodec<Container_Docker>("mesosphere.marathon.Container.Docker", writeContainer_Docker, readContainer_Docker, textContainer_Docker, [
  ["image", 1, "required", "string"],
  ["network", 2, "optional", "enum", () => ContainerInfo_DockerInfo_Network],
  ["port_mappings", 3, "repeated", "message", () => Container_OldPortMapping],
  ["privileged", 4, "optional", "bool"],
  ["parameters", 5, "repeated", "message", () => Parameter],
  ["force_pull_image", 6, "optional", "bool"],
]);

/** mesosphere.marathon.Container.MesosDocker */
export interface Container_MesosDocker {
  readonly image: string;
  readonly credential?: Credential | undefined;
  readonly force_pull_image?: boolean | undefined;
  readonly pull_config?: Container_PullConfig | undefined;
}

export function writeContainer_MesosDocker(w: Writer, m: Container_MesosDocker): void {
  if (m.pull_config !== undefined) { const at = w.open(); writeContainer_PullConfig(w, m.pull_config); w.close(34, at); }
  if (m.force_pull_image !== undefined) w.bool(24, m.force_pull_image);
  if (m.credential !== undefined) { const at = w.open(); writeCredential(w, m.credential); w.close(18, at); }
  if (m.image === undefined) throw missing();
  w.string(10, m.image);
}

const ShapeContainer_MesosDocker = /* @__PURE__ */ shape();
export function readContainer_MesosDocker(r: Reader, into?: Container_MesosDocker): Container_MesosDocker {
  const m = (into ?? new ShapeContainer_MesosDocker()) as Mutable<Container_MesosDocker>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.image = r.string();
        break;
      case 18: {
        const outer = r.open();
        m.credential = readCredential(r, m.credential);
        r.close(outer);
        break;
      }
      case 24:
        m.force_pull_image = r.bool();
        break;
      case 34: {
        const outer = r.open();
        m.pull_config = readContainer_PullConfig(r, m.pull_config);
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.image === undefined) r.incomplete = true;
  return m;
}

export function textContainer_MesosDocker(m: Container_MesosDocker): string {
  let text = "";
  text += '{"image":' + jsonString(m.image);
  if (m.credential !== undefined) {
    text += ',"credential":' + textCredential(m.credential);
  }
  if (m.force_pull_image !== undefined) {
    text += ',"force_pull_image":' + jsonPlain(m.force_pull_image);
  }
  if (m.pull_config !== undefined) {
    text += ',"pull_config":' + textContainer_PullConfig(m.pull_config);
  }
  return `${text}}`;
}

export const Container_MesosDocker: MessageCodec<Container_MesosDocker> = /* @__PURE__ */ messageCodec<Container_MesosDocker>("mesosphere.marathon.Container.MesosDocker", writeContainer_MesosDocker, readContainer_MesosDocker, textContainer_MesosDocker, [
  ["image", 1, "required", "string"],
  ["credential", 2, "optional", "message", () => Credential],
  ["force_pull_image", 3, "optional", "bool"],
  ["pull_config", 4, "optional", "message", () => Container_PullConfig],
]);

/** mesosphere.marathon.Container.PullConfig */
export interface Container_PullConfig {
  readonly type: Container_PullConfig_Type;
  readonly secret?: v1Common_Secret | undefined;
}

export function writeContainer_PullConfig(w: Writer, m: Container_PullConfig): void {
  if (m.secret !== undefined) { const at = w.open(); writev1Common_Secret(w, m.secret); w.close(18, at); }
  if (m.type === undefined) throw missing();
  w.enumeration(8, Container_PullConfig_Type, m.type);
}

const ShapeContainer_PullConfig = /* @__PURE__ */ shape();
export function readContainer_PullConfig(r: Reader, into?: Container_PullConfig): Container_PullConfig {
  const m = (into ?? new ShapeContainer_PullConfig()) as Mutable<Container_PullConfig>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        const value = r.enumeration(namesContainer_PullConfig_Type);
        if (value !== undefined) m.type = value;
        break;
      }
      case 18: {
        const outer = r.open();
        m.secret = readv1Common_Secret(r, m.secret);
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.type === undefined) r.incomplete = true;
  return m;
}

export function textContainer_PullConfig(m: Container_PullConfig): string {
  let text = "";
  text += '{"type":' + jsonString(m.type);
  if (m.secret !== undefined) {
    text += ',"secret":' + textv1Common_Secret(m.secret);
  }
  return `${text}}`;
}

export const Container_PullConfig: MessageCodec<Container_PullConfig> = /* @__PURE__ */ messageCodec<Container_PullConfig>("mesosphere.marathon.Container.PullConfig", writeContainer_PullConfig, readContainer_PullConfig, textContainer_PullConfig, [
  ["type", 1, "required", "enum", () => Container_PullConfig_Type],
  ["secret", 2, "optional", "message", () => v1Common_Secret],
]);

/** Numbers of mesosphere.marathon.Container.PullConfig.Type. */
export const Container_PullConfig_Type = {
  SECRET: 1,
} as const;
export type Container_PullConfig_Type = "SECRET";
export const namesContainer_PullConfig_Type: ReadonlyMap<number, Container_PullConfig_Type> = /* @__PURE__ */ enumNames<Container_PullConfig_Type>(Container_PullConfig_Type);

/** mesosphere.marathon.Container.PortMapping */
export interface Container_PortMapping {
  readonly host_port?: number | undefined;
  readonly container_port: number;
  readonly protocol?: string | undefined;
  readonly name?: string | undefined;
  readonly labels?: readonly Label[] | undefined;
  /** Defaults to 0. */
  readonly service_port?: number | undefined;
  readonly network_names?: readonly string[] | undefined;
}
/** The default values of optional Container_PortMapping fields. */
export const Container_PortMapping_defaults = { service_port: 0 } as const;

export function writeContainer_PortMapping(w: Writer, m: Container_PortMapping): void {
  if (m.network_names !== undefined) {
    const list = m.network_names;
    for (let i = list.length - 1; i >= 0; i--) w.string(58, list[i]!);
  }
  if (m.service_port !== undefined) w.uint32(48, m.service_port);
  if (m.labels !== undefined) {
    const list = m.labels;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeLabel(w, list[i]!); w.close(42, at); }
  }
  if (m.name !== undefined) w.string(34, m.name);
  if (m.protocol !== undefined) w.string(26, m.protocol);
  if (m.container_port === undefined) throw missing();
  w.uint32(16, m.container_port);
  if (m.host_port !== undefined) w.uint32(8, m.host_port);
}

const ShapeContainer_PortMapping = /* @__PURE__ */ shape();
export function readContainer_PortMapping(r: Reader, into?: Container_PortMapping): Container_PortMapping {
  const m = (into ?? new ShapeContainer_PortMapping()) as Mutable<Container_PortMapping>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8:
        m.host_port = r.uint32();
        break;
      case 16:
        m.container_port = r.uint32();
        break;
      case 26:
        m.protocol = r.string();
        break;
      case 34:
        m.name = r.string();
        break;
      case 42: {
        const outer = r.open();
        m.labels = append(m.labels, readLabel(r));
        r.close(outer);
        break;
      }
      case 48:
        m.service_port = r.uint32();
        break;
      case 58: {
        m.network_names = append(m.network_names, r.string());
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.container_port === undefined) r.incomplete = true;
  return m;
}

export function textContainer_PortMapping(m: Container_PortMapping): string {
  let text = "";
  let comma = "{";
  if (m.host_port !== undefined) {
    text += '{"host_port":' + jsonPlain(m.host_port);
    comma = ",";
  }
  text += comma + '"container_port":' + jsonPlain(m.container_port);
  if (m.protocol !== undefined) {
    text += ',"protocol":' + jsonString(m.protocol);
  }
  if (m.name !== undefined) {
    text += ',"name":' + jsonString(m.name);
  }
  if (m.labels !== undefined && m.labels.length > 0) {
    text += ',"labels":' + jsonArray(m.labels, textLabel);
  }
  text += ',"service_port":' + jsonPlain(m.service_port ?? 0);
  if (m.network_names !== undefined && m.network_names.length > 0) {
    text += ',"network_names":' + jsonArray(m.network_names, jsonString);
  }
  return `${text}}`;
}

export const Container_PortMapping: MessageCodec<Container_PortMapping> = /* @__PURE__ */ messageCodec<Container_PortMapping>("mesosphere.marathon.Container.PortMapping", writeContainer_PortMapping, readContainer_PortMapping, textContainer_PortMapping, [
  ["host_port", 1, "optional", "uint32"],
  ["container_port", 2, "required", "uint32"],
  ["protocol", 3, "optional", "string"],
  ["name", 4, "optional", "string"],
  ["labels", 5, "repeated", "message", () => Label],
  ["service_port", 6, "optional", "uint32"],
  ["network_names", 7, "repeated", "string"],
]);

/** mesosphere.marathon.Container.OldPortMapping */
export interface Container_OldPortMapping {
  readonly host_port?: number | undefined;
  readonly container_port: number;
  readonly protocol?: string | undefined;
  readonly name?: string | undefined;
  readonly labels?: readonly Label[] | undefined;
  /** Defaults to 0. */
  readonly service_port?: number | undefined;
}
/** The default values of optional Container_OldPortMapping fields. */
export const Container_OldPortMapping_defaults = { service_port: 0 } as const;

export function writeContainer_OldPortMapping(w: Writer, m: Container_OldPortMapping): void {
  if (m.service_port !== undefined) w.uint32(800, m.service_port);
  if (m.labels !== undefined) {
    const list = m.labels;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeLabel(w, list[i]!); w.close(42, at); }
  }
  if (m.name !== undefined) w.string(34, m.name);
  if (m.protocol !== undefined) w.string(26, m.protocol);
  if (m.container_port === undefined) throw missing();
  w.uint32(16, m.container_port);
  if (m.host_port !== undefined) w.uint32(8, m.host_port);
}

const ShapeContainer_OldPortMapping = /* @__PURE__ */ shape();
export function readContainer_OldPortMapping(r: Reader, into?: Container_OldPortMapping): Container_OldPortMapping {
  const m = (into ?? new ShapeContainer_OldPortMapping()) as Mutable<Container_OldPortMapping>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8:
        m.host_port = r.uint32();
        break;
      case 16:
        m.container_port = r.uint32();
        break;
      case 26:
        m.protocol = r.string();
        break;
      case 34:
        m.name = r.string();
        break;
      case 42: {
        const outer = r.open();
        m.labels = append(m.labels, readLabel(r));
        r.close(outer);
        break;
      }
      case 800:
        m.service_port = r.uint32();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.container_port === undefined) r.incomplete = true;
  return m;
}

export function textContainer_OldPortMapping(m: Container_OldPortMapping): string {
  let text = "";
  let comma = "{";
  if (m.host_port !== undefined) {
    text += '{"host_port":' + jsonPlain(m.host_port);
    comma = ",";
  }
  text += comma + '"container_port":' + jsonPlain(m.container_port);
  if (m.protocol !== undefined) {
    text += ',"protocol":' + jsonString(m.protocol);
  }
  if (m.name !== undefined) {
    text += ',"name":' + jsonString(m.name);
  }
  if (m.labels !== undefined && m.labels.length > 0) {
    text += ',"labels":' + jsonArray(m.labels, textLabel);
  }
  text += ',"service_port":' + jsonPlain(m.service_port ?? 0);
  return `${text}}`;
}

export const Container_OldPortMapping: MessageCodec<Container_OldPortMapping> = /* @__PURE__ */ messageCodec<Container_OldPortMapping>("mesosphere.marathon.Container.OldPortMapping", writeContainer_OldPortMapping, readContainer_OldPortMapping, textContainer_OldPortMapping, [
  ["host_port", 1, "optional", "uint32"],
  ["container_port", 2, "required", "uint32"],
  ["protocol", 3, "optional", "string"],
  ["name", 4, "optional", "string"],
  ["labels", 5, "repeated", "message", () => Label],
  ["service_port", 100, "optional", "uint32"],
]);

/** mesosphere.marathon.Container.LinuxInfo */
export interface Container_LinuxInfo {
  readonly seccomp?: Container_LinuxInfo_Seccomp | undefined;
  readonly ipc?: Container_LinuxInfo_Ipc | undefined;
}

export function writeContainer_LinuxInfo(w: Writer, m: Container_LinuxInfo): void {
  if (m.ipc !== undefined) { const at = w.open(); writeContainer_LinuxInfo_Ipc(w, m.ipc); w.close(18, at); }
  if (m.seccomp !== undefined) { const at = w.open(); writeContainer_LinuxInfo_Seccomp(w, m.seccomp); w.close(10, at); }
}

const ShapeContainer_LinuxInfo = /* @__PURE__ */ shape();
export function readContainer_LinuxInfo(r: Reader, into?: Container_LinuxInfo): Container_LinuxInfo {
  const m = (into ?? new ShapeContainer_LinuxInfo()) as Mutable<Container_LinuxInfo>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const outer = r.open();
        m.seccomp = readContainer_LinuxInfo_Seccomp(r, m.seccomp);
        r.close(outer);
        break;
      }
      case 18: {
        const outer = r.open();
        m.ipc = readContainer_LinuxInfo_Ipc(r, m.ipc);
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textContainer_LinuxInfo(m: Container_LinuxInfo): string {
  let text = "";
  let comma = "{";
  if (m.seccomp !== undefined) {
    text += '{"seccomp":' + textContainer_LinuxInfo_Seccomp(m.seccomp);
    comma = ",";
  }
  if (m.ipc !== undefined) {
    text += comma + '"ipc":' + textContainer_LinuxInfo_Ipc(m.ipc);
    comma = ",";
  }
  return text === "" ? "{}" : `${text}}`;
}

export const Container_LinuxInfo: MessageCodec<Container_LinuxInfo> = /* @__PURE__ */ messageCodec<Container_LinuxInfo>("mesosphere.marathon.Container.LinuxInfo", writeContainer_LinuxInfo, readContainer_LinuxInfo, textContainer_LinuxInfo, [
  ["seccomp", 1, "optional", "message", () => Container_LinuxInfo_Seccomp],
  ["ipc", 2, "optional", "message", () => Container_LinuxInfo_Ipc],
]);

/** mesosphere.marathon.Container.LinuxInfo.Seccomp */
export interface Container_LinuxInfo_Seccomp {
  readonly profile_name?: string | undefined;
  readonly unconfined?: boolean | undefined;
}

export function writeContainer_LinuxInfo_Seccomp(w: Writer, m: Container_LinuxInfo_Seccomp): void {
  if (m.unconfined !== undefined) w.bool(16, m.unconfined);
  if (m.profile_name !== undefined) w.string(10, m.profile_name);
}

const ShapeContainer_LinuxInfo_Seccomp = /* @__PURE__ */ shape();
export function readContainer_LinuxInfo_Seccomp(r: Reader, into?: Container_LinuxInfo_Seccomp): Container_LinuxInfo_Seccomp {
  const m = (into ?? new ShapeContainer_LinuxInfo_Seccomp()) as Mutable<Container_LinuxInfo_Seccomp>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.profile_name = r.string();
        break;
      case 16:
        m.unconfined = r.bool();
        break;
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textContainer_LinuxInfo_Seccomp(m: Container_LinuxInfo_Seccomp): string {
  let text = "";
  let comma = "{";
  if (m.profile_name !== undefined) {
    text += '{"profile_name":' + jsonString(m.profile_name);
    comma = ",";
  }
  if (m.unconfined !== undefined) {
    text += comma + '"unconfined":' + jsonPlain(m.unconfined);
    comma = ",";
  }
  return text === "" ? "{}" : `${text}}`;
}

export const Container_LinuxInfo_Seccomp: MessageCodec<Container_LinuxInfo_Seccomp> = /* @__PURE__ */ messageCodec<Container_LinuxInfo_Seccomp>("mesosphere.marathon.Container.LinuxInfo.Seccomp", writeContainer_LinuxInfo_Seccomp, readContainer_LinuxInfo_Seccomp, textContainer_LinuxInfo_Seccomp, [
  ["profile_name", 1, "optional", "string"],
  ["unconfined", 2, "optional", "bool"],
]);

/** mesosphere.marathon.Container.LinuxInfo.Ipc */
export interface Container_LinuxInfo_Ipc {
  readonly mode?: Container_LinuxInfo_Ipc_Mode | undefined;
  readonly shm_size?: number | undefined;
}

export function writeContainer_LinuxInfo_Ipc(w: Writer, m: Container_LinuxInfo_Ipc): void {
  if (m.shm_size !== undefined) w.uint32(16, m.shm_size);
  if (m.mode !== undefined) w.enumeration(8, Container_LinuxInfo_Ipc_Mode, m.mode);
}

const ShapeContainer_LinuxInfo_Ipc = /* @__PURE__ */ shape();
export function readContainer_LinuxInfo_Ipc(r: Reader, into?: Container_LinuxInfo_Ipc): Container_LinuxInfo_Ipc {
  const m = (into ?? new ShapeContainer_LinuxInfo_Ipc()) as Mutable<Container_LinuxInfo_Ipc>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        const value = r.enumeration(namesContainer_LinuxInfo_Ipc_Mode);
        if (value !== undefined) m.mode = value;
        break;
      }
      case 16:
        m.shm_size = r.uint32();
        break;
      default:
        r.skip(tag);
    }
  }
  return m;
}

export function textContainer_LinuxInfo_Ipc(m: Container_LinuxInfo_Ipc): string {
  let text = "";
  let comma = "{";
  if (m.mode !== undefined) {
    text += '{"mode":' + jsonString(m.mode);
    comma = ",";
  }
  if (m.shm_size !== undefined) {
    text += comma + '"shm_size":' + jsonPlain(m.shm_size);
    comma = ",";
  }
  return text === "" ? "{}" : `${text}}`;
}

export const Container_LinuxInfo_Ipc: MessageCodec<Container_LinuxInfo_Ipc> = /* @__PURE__ */ messageCodec<Container_LinuxInfo_Ipc>("mesosphere.marathon.Container.LinuxInfo.Ipc", writeContainer_LinuxInfo_Ipc, readContainer_LinuxInfo_Ipc, textContainer_LinuxInfo_Ipc, [
  ["mode", 1, "optional", "enum", () => Container_LinuxInfo_Ipc_Mode],
  ["shm_size", 2, "optional", "uint32"],
]);

/** Numbers of mesosphere.marathon.Container.LinuxInfo.Ipc.Mode. */
export const Container_LinuxInfo_Ipc_Mode = {
  PRIVATE: 1,
  SHARE_PARENT: 2,
} as const;
export type Container_LinuxInfo_Ipc_Mode = "PRIVATE" | "SHARE_PARENT";
export const namesContainer_LinuxInfo_Ipc_Mode: ReadonlyMap<number, Container_LinuxInfo_Ipc_Mode> = /* @__PURE__ */ enumNames<Container_LinuxInfo_Ipc_Mode>(Container_LinuxInfo_Ipc_Mode);

/** mesosphere.marathon.Volume */
export interface Volume {
  readonly container_path: string;
  readonly host_path?: string | undefined;
  readonly mode: Volume_Mode;
  readonly persistent?: Volume_Persistent | undefined;
  readonly external?: Volume_External | undefined;
  readonly secret?: Volume_SecretFile | undefined;
  readonly csi?: Volume_Csi | undefined;
}

export function writeVolume(w: Writer, m: Volume): void {
  if (m.csi !== undefined) { const at = w.open(); writeVolume_Csi(w, m.csi); w.close(66, at); }
  if (m.secret !== undefined) { const at = w.open(); writeVolume_SecretFile(w, m.secret); w.close(58, at); }
  if (m.external !== undefined) { const at = w.open(); writeVolume_External(w, m.external); w.close(50, at); }
  if (m.persistent !== undefined) { const at = w.open(); writeVolume_Persistent(w, m.persistent); w.close(42, at); }
  if (m.mode === undefined) throw missing();
  w.enumeration(24, Volume_Mode, m.mode);
  if (m.host_path !== undefined) w.string(18, m.host_path);
  if (m.container_path === undefined) throw missing();
  w.string(10, m.container_path);
}

const ShapeVolume = /* @__PURE__ */ shape();
export function readVolume(r: Reader, into?: Volume): Volume {
  const m = (into ?? new ShapeVolume()) as Mutable<Volume>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.container_path = r.string();
        break;
      case 18:
        m.host_path = r.string();
        break;
      case 24: {
        const value = r.enumeration(namesVolume_Mode);
        if (value !== undefined) m.mode = value;
        break;
      }
      case 42: {
        const outer = r.open();
        m.persistent = readVolume_Persistent(r, m.persistent);
        r.close(outer);
        break;
      }
      case 50: {
        const outer = r.open();
        m.external = readVolume_External(r, m.external);
        r.close(outer);
        break;
      }
      case 58: {
        const outer = r.open();
        m.secret = readVolume_SecretFile(r, m.secret);
        r.close(outer);
        break;
      }
      case 66: {
        const outer = r.open();
        m.csi = readVolume_Csi(r, m.csi);
        r.close(outer);
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (m.container_path === undefined || m.mode === undefined) r.incomplete = true;
  return m;
}

export function textVolume(m: Volume): string {
  let text = "";
  text += '{"container_path":' + jsonString(m.container_path);
  if (m.host_path !== undefined) {
    text += ',"host_path":' + jsonString(m.host_path);
  }
  text += ',"mode":' + jsonString(m.mode);
  if (m.persistent !== undefined) {
    text += ',"persistent":' + textVolume_Persistent(m.persistent);
  }
  if (m.external !== undefined) {
    text += ',"external":' + textVolume_External(m.external);
  }
  if (m.secret !== undefined) {
    text += ',"secret":' + textVolume_SecretFile(m.secret);
  }
  if (m.csi !== undefined) {
    text += ',"csi":' + textVolume_Csi(m.csi);
  }
  return `${text}}`;
}

export const Volume: MessageCodec<Volume> = /* @__PURE__ */ messageCodec<Volume>("mesosphere.marathon.Volume", writeVolume, readVolume, textVolume, [
  ["container_path", 1, "required", "string"],
  ["host_path", 2, "optional", "string"],
  ["mode", 3, "required", "enum", () => Volume_Mode],
  ["persistent", 5, "optional", "message", () => Volume_Persistent],
  ["external", 6, "optional", "message", () => Volume_External],
  ["secret", 7, "optional", "message", () => Volume_SecretFile],
  ["csi", 8, "optional", "message", () => Volume_Csi],
]);

/** mesosphere.marathon.Volume.Persistent */
export interface Volume_Persistent {
  readonly size: number;
  readonly type?: Resource_DiskInfo_Source_Type | undefined;
  readonly constraints?: readonly Constraint[] | undefined;
  readonly max_size?: number | undefined;
  readonly profile_name?: string | undefined;
}

export function writeVolume_Persistent(w: Writer, m: Volume_Persistent): void {
  if (m.profile_name !== undefined) w.string(42, m.profile_name);
  if (m.max_size !== undefined) w.uint64(32, m.max_size);
  if (m.constraints !== undefined) {
    const list = m.constraints;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeConstraint(w, list[i]!); w.close(26, at); }
  }
  if (m.type !== undefined) w.enumeration(16, Resource_DiskInfo_Source_Type, m.type);
  if (m.size === undefined) throw missing();
  w.uint64(8, m.size);
}

const ShapeVolume_Persistent = /* @__PURE__ */ shape();
export function readVolume_Persistent(r: Reader, into?: Volume_Persistent): Volume_Persistent {
  const m = (into ?? new ShapeVolume_Persistent()) as Mutable<Volume_Persistent>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8:
        m.size = r.uint64();
        break;
      case 16: {
        const value = r.enumeration(namesResource_DiskInfo_Source_Type);
        if (value !== undefined) m.type = value;
        break;
      }
      case 26: {
        const outer = r.open();
        m.constraints = append(m.constraints, readConstraint(r));
        r.close(outer);
        break;
      }
      case 32:
        m.max_size = r.uint64();
        break;
      case 42:
        m.profile_name = r.string();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.size === undefined) r.incomplete = true;
  return m;
}

export function textVolume_Persistent(m: Volume_Persistent): string {
  let text = "";
  text += '{"size":' + jsonUint64(m.size);
  if (m.type !== undefined) {
    text += ',"type":' + jsonString(m.type);
  }
  if (m.constraints !== undefined && m.constraints.length > 0) {
    text += ',"constraints":' + jsonArray(m.constraints, textConstraint);
  }
  if (m.max_size !== undefined) {
    text += ',"max_size":' + jsonUint64(m.max_size);
  }
  if (m.profile_name !== undefined) {
    text += ',"profile_name":' + jsonString(m.profile_name);
  }
  return `${text}}`;
}

export const Volume_Persistent: MessageCodec<Volume_Persistent> = /* @__PURE__ */ messageCodec<Volume_Persistent>("mesosphere.marathon.Volume.Persistent", writeVolume_Persistent, readVolume_Persistent, textVolume_Persistent, [
  ["size", 1, "required", "uint64"],
  ["type", 2, "optional", "enum", () => Resource_DiskInfo_Source_Type],
  ["constraints", 3, "repeated", "message", () => Constraint],
  ["max_size", 4, "optional", "uint64"],
  ["profile_name", 5, "optional", "string"],
]);

/** mesosphere.marathon.Volume.External */
export interface Volume_External {
  readonly size?: number | undefined;
  readonly name: string;
  readonly provider: string;
  readonly options?: readonly Label[] | undefined;
  /** Defaults to false. */
  readonly shared?: boolean | undefined;
}
/** The default values of optional Volume_External fields. */
export const Volume_External_defaults = { shared: false } as const;

export function writeVolume_External(w: Writer, m: Volume_External): void {
  if (m.shared !== undefined) w.bool(40, m.shared);
  if (m.options !== undefined) {
    const list = m.options;
    for (let i = list.length - 1; i >= 0; i--) { const at = w.open(); writeLabel(w, list[i]!); w.close(34, at); }
  }
  if (m.provider === undefined) throw missing();
  w.string(26, m.provider);
  if (m.name === undefined) throw missing();
  w.string(18, m.name);
  if (m.size !== undefined) w.uint64(8, m.size);
}

const ShapeVolume_External = /* @__PURE__ */ shape();
export function readVolume_External(r: Reader, into?: Volume_External): Volume_External {
  const m = (into ?? new ShapeVolume_External()) as Mutable<Volume_External>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8:
        m.size = r.uint64();
        break;
      case 18:
        m.name = r.string();
        break;
      case 26:
        m.provider = r.string();
        break;
      case 34: {
        const outer = r.open();
        m.options = append(m.options, readLabel(r));
        r.close(outer);
        break;
      }
      case 40:
        m.shared = r.bool();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.name === undefined || m.provider === undefined) r.incomplete = true;
  return m;
}

export function textVolume_External(m: Volume_External): string {
  let text = "";
  let comma = "{";
  if (m.size !== undefined) {
    text += '{"size":' + jsonUint64(m.size);
    comma = ",";
  }
  text += comma + '"name":' + jsonString(m.name);
  text += ',"provider":' + jsonString(m.provider);
  if (m.options !== undefined && m.options.length > 0) {
    text += ',"options":' + jsonArray(m.options, textLabel);
  }
  text += ',"shared":' + jsonPlain(m.shared ?? false);
  return `${text}}`;
}

export const Volume_External: MessageCodec<Volume_External> = /* @__PURE__ */ messageCodec<Volume_External>("mesosphere.marathon.Volume.External", writeVolume_External, readVolume_External, textVolume_External, [
  ["size", 1, "optional", "uint64"],
  ["name", 2, "required", "string"],
  ["provider", 3, "required", "string"],
  ["options", 4, "repeated", "message", () => Label],
  ["shared", 5, "optional", "bool"],
]);

/** mesosphere.marathon.Volume.SecretFile */
export interface Volume_SecretFile {
  readonly secret: string;
}

export function writeVolume_SecretFile(w: Writer, m: Volume_SecretFile): void {
  if (m.secret === undefined) throw missing();
  w.string(10, m.secret);
}

const ShapeVolume_SecretFile = /* @__PURE__ */ shape();
export function readVolume_SecretFile(r: Reader, into?: Volume_SecretFile): Volume_SecretFile {
  const m = (into ?? new ShapeVolume_SecretFile()) as Mutable<Volume_SecretFile>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.secret = r.string();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.secret === undefined) r.incomplete = true;
  return m;
}

export function textVolume_SecretFile(m: Volume_SecretFile): string {
  let text = "";
  text += '{"secret":' + jsonString(m.secret);
  return `${text}}`;
}

export const Volume_SecretFile: MessageCodec<Volume_SecretFile> = /* @__PURE__ */ messageCodec<Volume_SecretFile>("mesosphere.marathon.Volume.SecretFile", writeVolume_SecretFile, readVolume_SecretFile, textVolume_SecretFile, [
  ["secret", 1, "required", "string"],
]);

/** mesosphere.marathon.Volume.Csi */
export interface Volume_Csi {
  readonly name: string;
  readonly plugin_name: string;
}

export function writeVolume_Csi(w: Writer, m: Volume_Csi): void {
  if (m.plugin_name === undefined) throw missing();
  w.string(18, m.plugin_name);
  if (m.name === undefined) throw missing();
  w.string(10, m.name);
}

const ShapeVolume_Csi = /* @__PURE__ */ shape();
export function readVolume_Csi(r: Reader, into?: Volume_Csi): Volume_Csi {
  const m = (into ?? new ShapeVolume_Csi()) as Mutable<Volume_Csi>;
  while (r.pos < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10:
        m.name = r.string();
        break;
      case 18:
        m.plugin_name = r.string();
        break;
      default:
        r.skip(tag);
    }
  }
  if (m.name === undefined || m.plugin_name === undefined) r.incomplete = true;
  return m;
}

export function textVolume_Csi(m: Volume_Csi): string {
  let text = "";
  text += '{"name":' + jsonString(m.name);
  text += ',"plugin_name":' + jsonString(m.plugin_name);
  return `${text}}`;
}

export const Volume_Csi: MessageCodec<Volume_Csi> = /* @__PURE__ */ messageCodec<Volume_Csi>("mesosphere.marathon.Volume.Csi", writeVolume_Csi, readVolume_Csi, textVolume_Csi, [
  ["name", 1, "required", "string"],
  ["plugin_name", 2, "required", "string"],
]);
