/**
 * Validates documents and requests. Unknown fields are accepted and kept, so that during an upgrade an older member daemon does
 * not erase the fields that a newer one has written.
 */
import {
  type AnySchema,
  type Infer,
  joinTokenSchema,
  machineSchema,
  rebuildSchema,
  sessionFields,
  teamSchema,
  tokenFields,
  userSchema,
} from "@mesolite/api";
import { array, boolean, enumOf, integer, literal, object, record, string, unknown } from "@mesolite/api/schema";
import { err, ok, type Result, unreachable } from "@mesolite/base";
import type { ClusterState, MachineView } from "./cluster-state.ts";
import { stateMigrations, viewMigrations } from "./migrations.ts";
import { parseNetworkRange } from "./network/network-range.ts";
import { linkRecordSchema, networkStateSchema, networkViewSchema } from "./network/network-state.ts";
import { notificationStateSchema, quorumDutySchema } from "./notifications/notification-state.ts";
import { rotationRecordSchema } from "./rotation/rotation-state.ts";
import { machineSettingsSchema, settingsStateSchema } from "./settings/settings-state.ts";
import { upgradeRecordSchema, upgradeTurnSchema } from "./upgrade/upgrade-state.ts";

const sha256 = string(undefined, { pattern: /^[\da-f]{64}$/ });
const publicKey = string(undefined, { pattern: /^[\w-]{43}$/ });

const commonFields = {
  servesIpv6: literal(true).optional(),
  revision: integer().min(0),
  clusterId: string().min(1),
  name: string().min(1),
  externalZooKeeper: string(undefined, { pattern: /^zk:\/\/[^@]+$/ }).optional(),
  rotation: rotationRecordSchema.optional(),
  teams: array(teamSchema.extend({ pending: array(string()).optional() })).optional(),
};

const storedUserSchema = userSchema.extend({
  role: enumOf(["admin", "deployer", "viewer"]),
  framework: object({ groups: array(string()), runAs: array(string()) }).optional(),
  publicKey: publicKey.optional(),
});

const machineRecordSchema = machineSchema.extend({ keySha256: sha256, link: linkRecordSchema.optional() });
/** Checking this many machines takes a few milliseconds, even before the code is optimized. */
const machinesPerStep = 100;

const formatSchema = object({ format: integer().min(1) });

/** The machines are checked separately. */
const stateSchema = formatSchema.extend({
  ...commonFields,
  users: array(
    storedUserSchema.extend({
      passwordSha256: sha256,
      passwordSalt: string().optional(),
      sessions: array(object({ ...sessionFields, passwordSha256: sha256, publicKey })).optional(),
      token: object({ ...tokenFields, name: string().optional() }).optional(),
      ssoSubject: string().optional(),
      ssoGroups: array(string()).optional(),
      ssoAddresses: array(string()).optional(),
      ssoConfirmedAtMs: integer().optional(),
      ssoRefreshToken: string().optional(),
      secretSessions: array(string()).optional(),
      secretSalt: string().optional(),
      issuedToSession: string().optional(),
    }),
  ),
  suspendsSsoRules: literal(true).optional(),
  signsAllBackups: literal(true).optional(),
  nextZooKeeperId: integer().min(1),
  machines: array(unknown()),
  removedIds: array(string()),
  goneAgentIds: array(string()).optional(),
  lostAgentIds: array(string()).optional(),
  droppedMachines: array(machineRecordSchema).optional(),
  adoption: object({ id: string(), atMs: integer(), masters: array(object({ ip: string(), port: integer() })) }).optional(),
  returnedAgentIds: array(string()).optional(),
  joinTokens: array(
    joinTokenSchema.extend({ secretSha256: sha256, isRevoked: boolean().optional(), issuedToSession: string().optional() }),
  ),
  settings: settingsStateSchema.optional(),
  network: networkStateSchema.optional(),
  upgrade: upgradeRecordSchema.optional(),
  rebuilds: array(rebuildSchema).optional(),
  notifications: notificationStateSchema.optional(),
});

const viewSchema = object({
  ...commonFields,
  users: array(
    storedUserSchema.extend({
      sessions: array(object({ publicKey, expiresAtMs: integer() })).optional(),
      token: object({ expiresAtMs: integer(), projects: tokenFields.projects }).optional(),
    }),
  ),
  masters: array(machineSchema).min(1),
  addresses: array(string()).optional(),
  serviceKeys: record(publicKey),
  otherServiceKeys: record(publicKey).optional(),
  settings: machineSettingsSchema.optional(),
  network: networkViewSchema.optional(),
  upgrade: upgradeTurnSchema.optional(),
  quorumDuty: quorumDutySchema.optional(),
});

/** Checks the structure and the invariants of a stored cluster state, and migrates it. */
export function validateClusterState(value: unknown): Result<ClusterState> {
  const steps = validateClusterStateInSteps(value);
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

/** Like {@link validateClusterState}, but pauses between the steps of a large state, so that a daemon can do other work. */
export function* validateClusterStateInSteps(value: unknown): Generator<void, Result<ClusterState>> {
  const numbered = validate(formatSchema, value);
  const tooNew = numbered.ok ? stateMigrations.problemWith(numbered.value.format) : undefined;
  if (tooNew !== undefined) return err(tooNew);
  const outline = validate(stateSchema, value);
  if (!outline.ok) return outline;
  const { machines } = outline.value;
  for (const [index, machine] of machines.entries()) {
    if (index % machinesPerStep === 0 && machines.length > machinesPerStep) yield;
    const problem = check(machineRecordSchema, machine);
    if (problem !== undefined) return err(`machines[${index}]${problem}`);
  }
  const stored = value as ClusterState;
  const problem = brokenInvariant(stored);
  if (problem !== undefined) return err(problem);
  const state = stateMigrations.dueAt(stored.format).reduce((before, apply) => apply(before), stored);
  return ok({ ...state, format: Math.max(state.format, stateMigrations.format) });
}

export function validateMachineView(value: unknown): Result<MachineView> {
  const problem = problemOf(viewSchema, value);
  if (problem !== undefined) return err(problem);
  return ok(viewMigrations.dueAt(1).reduce((before, apply) => apply(before), value as MachineView));
}

/** Checks a value against a schema. Defaults are not filled in. The error names the field, and never contains its value. */
export function validate<S extends AnySchema>(schema: S, value: unknown): Result<Infer<S>> {
  const problem = problemOf(schema, value);
  return problem === undefined ? ok(value) : err(problem);
}

function brokenInvariant({
  machines,
  removedIds,
  users,
  teams = [],
  joinTokens,
  nextZooKeeperId,
  network,
}: ClusterState): string | undefined {
  const zookeeperIds = machines.flatMap(({ zookeeperId }) => zookeeperId ?? []);
  const unique: Readonly<Record<string, readonly unknown[]>> = {
    "machine ID": [...machines.map(({ id }) => id), ...new Set(removedIds)],
    "machine name": machines.map(({ name }) => name.toLowerCase()),
    "machine address": machines.map(({ ip }) => ip),
    "machine key": machines.map(({ keySha256 }) => keySha256),
    "WireGuard key": machines.flatMap(({ link }) => link?.key ?? []),
    subnet: machines.flatMap(({ link }) => link?.slot ?? []),
    "ZooKeeper ID": zookeeperIds,
    "user name": users.map(({ name }) => name),
    "team name": teams.map(({ name }) => name),
    "join token ID": joinTokens.map(({ id }) => id),
  };
  const duplicate = Object.entries(unique).find(([, values]) => new Set(values).size < values.length);
  if (duplicate) return `a ${duplicate[0]} occurs twice`;
  if (network?.range !== undefined && !parseNetworkRange(network.range)) return "network.range is invalid";
  if (zookeeperIds.some((id) => id >= nextZooKeeperId)) return "nextZooKeeperId is already in use";
  if (!machines.some(({ role, state }) => role === "master" && state === "member")) return "there is no master";
  return undefined;
}

function problemOf(schema: AnySchema, value: unknown): string | undefined {
  const problem = check(schema, value);
  return problem?.startsWith(" ") ? `the document${problem}` : problem?.replace(/^\./, "");
}

/**
 * Returns the path below `value` followed by the problem, as in `.ports.agent is missing`. Nothing is allocated for a valid scalar,
 * because the state of a large cluster has 30,000 of them.
 */
function check({ shape, annotations }: AnySchema, value: unknown): string | undefined {
  if (value === undefined) return (annotations.presence ?? "required") === "required" ? " is missing" : undefined;
  if (value === null && annotations.isNullable) return undefined;
  switch (shape.type) {
    case "string":
      if (typeof value !== "string") return " must be a string";
      return shape.pattern?.test(value) === false
        ? " has an invalid format"
        : checkRange(annotations, value.length, " characters long");
    case "integer":
      return Number.isSafeInteger(value) ? checkRange(annotations, value as number) : " must be an integer";
    case "number":
      return Number.isFinite(value) ? checkRange(annotations, value as number) : " must be a number";
    case "boolean":
      return typeof value === "boolean" ? undefined : " must be true or false";
    case "unknown":
      return undefined;
    case "enum":
      return shape.values.includes(value as string) ? undefined : ` must be ${shape.values.join(" or ")}`;
    case "array":
      if (!Array.isArray(value)) return " must be a list";
      for (let i = 0; i < value.length; i++) {
        const problem = check(shape.items, value[i]);
        if (problem !== undefined) return `[${i}]${problem}`;
      }
      return checkRange(annotations, value.length, " items long");
    case "record":
    case "object":
      if (typeof value !== "object" || value === null || Array.isArray(value)) return " must be an object";
      for (const name in shape.type === "object" ? shape.fields : value) {
        const problem = check(
          shape.type === "object" ? shape.fields[name]! : shape.values,
          (value as Record<string, unknown>)[name],
        );
        if (problem !== undefined) return `.${name}${problem}`;
      }
      return undefined;
    case "union":
      return shape.options.every((option) => check(option, value) !== undefined) ? " has an invalid format" : undefined;
    case "lazy":
      return check(shape.resolve(), value);
    default:
      return unreachable(shape);
  }
}

function checkRange({ min, max }: AnySchema["annotations"], size: number, unit = ""): string | undefined {
  if (min !== undefined && size < min) return ` must be at least ${min}${unit}`;
  return max !== undefined && size > max ? ` must be at most ${max}${unit}` : undefined;
}
