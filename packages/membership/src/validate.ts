/**
 * Validates documents and requests. Unknown fields are accepted and kept, so that during an upgrade an older member daemon does
 * not erase the fields that a newer one has written.
 */
import { type AnySchema, type Infer, joinTokenSchema, machineSchema, userSchema } from "@mesolite/api";
import { array, boolean, integer, literal, object, record, string } from "@mesolite/api/schema";
import { err, ok, type Result, unreachable } from "@mesolite/base";
import type { ClusterState, MachineView } from "./cluster-state.ts";

const sha256 = string(undefined, { pattern: /^[\da-f]{64}$/ });

const commonFields = {
  revision: integer().min(0),
  clusterId: string().min(1),
  name: string().min(1),
  externalZooKeeper: string(undefined, { pattern: /^zk:\/\/[^@]+$/ }).optional(),
  users: array(userSchema.extend({ passwordSha256: sha256 })),
};

const stateSchema = object({
  format: literal(1),
  ...commonFields,
  nextZooKeeperId: integer().min(1),
  machines: array(machineSchema.extend({ keySha256: sha256 })),
  removedIds: array(string()),
  goneAgentIds: array(string()).optional(),
  joinTokens: array(joinTokenSchema.extend({ secretSha256: sha256, isRevoked: boolean().optional() })),
});

const viewSchema = object({ ...commonFields, masters: array(machineSchema).min(1), serviceHashes: record(sha256) });

/** Checks the structure and the invariants of a stored cluster state. */
export function validateClusterState(value: unknown): Result<ClusterState> {
  const problem = problemOf(stateSchema, value, "") ?? brokenInvariant(value as ClusterState);
  return problem === undefined ? ok(value as ClusterState) : err(problem);
}

export function validateMachineView(value: unknown): Result<MachineView> {
  const problem = problemOf(viewSchema, value, "");
  return problem === undefined ? ok(value as MachineView) : err(problem);
}

/** Checks a value against a schema. Defaults are not filled in. The error names the field, and never contains its value. */
export function validate<S extends AnySchema>(schema: S, value: unknown): Result<Infer<S>> {
  const problem = problemOf(schema, value, "");
  return problem === undefined ? ok(value) : err(problem);
}

function brokenInvariant({ machines, removedIds, users, joinTokens, nextZooKeeperId }: ClusterState): string | undefined {
  const zookeeperIds = machines.flatMap(({ zookeeperId }) => zookeeperId ?? []);
  const unique: Readonly<Record<string, readonly unknown[]>> = {
    "machine ID": [...machines.map(({ id }) => id), ...new Set(removedIds)],
    "machine name": machines.map(({ name }) => name.toLowerCase()),
    "machine address": machines.map(({ ip }) => ip),
    "machine key": machines.map(({ keySha256 }) => keySha256),
    "ZooKeeper ID": zookeeperIds,
    "user name": users.map(({ name }) => name),
    "join token ID": joinTokens.map(({ id }) => id),
  };
  const duplicate = Object.entries(unique).find(([, values]) => new Set(values).size < values.length);
  if (duplicate) return `a ${duplicate[0]} occurs twice`;
  if (zookeeperIds.some((id) => id >= nextZooKeeperId)) return "nextZooKeeperId is already in use";
  if (!machines.some(({ role, state }) => role === "master" && state === "member")) return "there is no master";
  return undefined;
}

function problemOf({ shape, annotations }: AnySchema, value: unknown, path: string): string | undefined {
  const field = path === "" ? "the document" : path;
  if (value === undefined) return (annotations.presence ?? "required") === "required" ? `${field} is missing` : undefined;
  if (value === null && annotations.isNullable) return undefined;
  const expect = (isMet: boolean, what: string): string | undefined => (isMet ? undefined : `${field} must be ${what}`);
  const { min = -Infinity, max = Infinity } = annotations;
  const range = (size: number, unit: string): string | undefined =>
    expect(size >= min, `at least ${min}${unit}`) ?? expect(size <= max, `at most ${max}${unit}`);
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  const member = (name: string, schema: AnySchema): string | undefined =>
    problemOf(schema, (value as Record<string, unknown>)[name], path === "" ? name : `${path}.${name}`);
  switch (shape.type) {
    case "string":
      if (typeof value !== "string") return expect(false, "a string");
      return range(value.length, " characters long") ?? expect(shape.pattern?.test(value) ?? true, "in the expected format");
    case "integer":
      return expect(Number.isSafeInteger(value), "an integer") ?? range(value as number, "");
    case "number":
      return expect(Number.isFinite(value), "a number") ?? range(value as number, "");
    case "boolean":
      return expect(typeof value === "boolean", "true or false");
    case "unknown":
      return undefined;
    case "enum":
      return shape.values.includes(value as string) ? undefined : expect(false, shape.values.join(" or "));
    case "array":
      if (!Array.isArray(value)) return expect(false, "a list");
      return range(value.length, " items long") ?? first(value, (item, i) => problemOf(shape.items, item, `${path}[${i}]`));
    case "record":
      return expect(isObject, "an object") ?? first(Object.keys(value as object), (name) => member(name, shape.values));
    case "object":
      return expect(isObject, "an object") ?? first(Object.entries(shape.fields), ([name, schema]) => member(name, schema));
    case "union":
      return expect(
        shape.options.some((option) => problemOf(option, value, path) === undefined),
        "in the expected format",
      );
    case "lazy":
      return problemOf(shape.resolve(), value, path);
    default:
      return unreachable(shape);
  }
}

function first<T>(items: readonly T[], check: (item: T, index: number) => string | undefined): string | undefined {
  for (const [index, item] of items.entries()) {
    const problem = check(item, index);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
