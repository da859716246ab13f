/**
 * The REST routes that set, list and delete secrets. No route returns a value. Apache Marathon has no such routes and leaves
 * secrets to plugins.
 */
import { type JobDefinition, type Secret, type SecretList, secretValueSchema } from "@mesolite/api";
import { err, expiringLoginProblem, isComposeService, ok, registryLoginOf, type Result } from "@mesolite/base";
import { decodeBase64, decodeUtf8, encodeBase64, encodeUtf8 } from "@mesolite/wire";
import { deadlineSeconds } from "../deployments/deployment-timers.ts";
import { forgetSecret, storeSecret } from "../deployments/settle-secrets.ts";
import type { ApiResponse } from "../messages.ts";
import {
  canDecrypt,
  reencrypted,
  remembered,
  type SealedValue,
  type SecretSeal,
  type StoredSecret,
} from "../model/stored-secret.ts";
import { variableOf } from "../model/variables.ts";
import { invalid, type Refusal } from "../refusal.ts";
import { forbidden, secretPath, viewOf, type Caller } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { violation } from "../runspec/failure.ts";
import { jobPath, runSpecOf } from "../runspec/job/run-spec.ts";
import { readJson } from "../runspec/read-json.ts";
import { routeSecrets, namedSecrets, secretNameProblem } from "../runspec/secret-uses.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { wantRevive } from "../state/revive-state.ts";
import { definitionOf } from "../state/spec-of.ts";
import type { Turn } from "../turn.ts";
import { lastHealthy } from "../versions/version-health.ts";
import { flag, json, refusalResponse } from "./responses.ts";
import type { Params, Read, Write } from "./request.ts";

/**
 * The maximum size of a secret. It is small because Linux limits an environment variable to 128 KiB, and because every launch
 * sends the task's secrets to the agent.
 */
export const maxBytes = 64 * 1024;

/** Encrypts the secrets in the body of a write, before it reaches the core. */
export type SealBody = (
  params: Params,
  body: unknown,
  seal: SecretSeal | undefined,
  state: MarathonState,
) => Result<unknown, ApiResponse>;

export const sealBody: SealBody = ([name = ""], body, seal, state) => {
  const sealed = sealValue(state, name, body, seal);
  return sealed.ok ? sealed : err(refusalResponse(sealed.error));
};

/** Encrypts a value and compares it with the stored ones. This runs outside the core, which never sees the plaintext. */
export function sealValue(
  state: MarathonState,
  name: string,
  body: unknown,
  seal: SecretSeal | undefined,
): Result<SealedValue, Refusal> {
  const problem = secretNameProblem(name);
  if (problem !== undefined) return err({ kind: "unprocessable", message: problem });
  const value = readValue(body);
  if (!value.ok) return value;
  if (!seal) return err({ kind: "conflict", code: "featureDisabled", message: noKey });
  const expiry = loginProblem(value.value, name);
  if (expiry !== undefined) return err({ kind: "unprocessable", message: expiry });
  const unusable = seal.certificateProblem?.(value.value, name);
  if (unusable !== undefined) return err(invalid([violation("/", unusable)]));
  return ok(sealBytes(state, name, value.value, seal));
}

/** A login that expires would pass the release, and fail when a task next moves to another machine. */
function loginProblem(value: Uint8Array, name: string): string | undefined {
  const host = registryLoginOf(name)?.registry;
  if (host === undefined) return undefined;
  return expiringLoginProblem(host, /"username"\s*:\s*"([^"]*)"/.exec(decodeUtf8(value))?.[1]);
}

export function sealBytes(state: MarathonState, name: string, value: Uint8Array, seal: SecretSeal): SealedValue {
  const sealed = encodeBase64(seal.encrypt(value, name));
  const stored = state.secrets.get(name);
  const known =
    stored && (stored.keyId === seal.keyId || canDecrypt(state, stored))
      ? [stored.sealed, stored.pending?.sealed ?? [], stored.rotatedOut ?? []].flat()
      : [];
  const isSame = (one = ""): boolean => one.length === sealed.length && (one === sealed || !!seal.matches?.(one, value, name));
  const sameAs = known.find(isSame);
  const earlier = variableOf(name) || (stored && sameAs === stored.sealed) ? [] : state.earlierValues.of(name);
  const earlierVersion = earlier.find((one) => one.reason !== "discarded" && isSame(one.sealed))?.version;
  return { sealed, keyId: seal.keyId, sameAs, earlierVersion };
}

export const noKey =
  "Marathon has no key to encrypt secrets with. Start every Marathon of this cluster with --secret_key_file=FILE. " +
  "FILE must contain the same 32 bytes on every host. To create it, run: head -c 32 /dev/urandom > FILE";

/** The error messages must not reveal the value. */
function readValue(body: unknown): Result<Uint8Array, Refusal> {
  const read = readJson(secretValueSchema, body);
  if (!read.ok) return err(invalid([violation("/", 'must be {"value": "TEXT"}, or {"base64": "..."} for binary data')]));
  const { value, base64 } = read.value;
  if ((value === undefined) === (base64 === undefined)) return err(invalid([violation("/", "must have either value or base64")]));
  const bytes = base64 === undefined ? encodeUtf8(value ?? "") : decodeBase64(base64);
  if (!bytes) return err(invalid([violation("/base64", "is not valid Base64")]));
  if (bytes.length === 0) return err(invalid([violation("/", "a secret must not be empty")]));
  if (bytes.length > maxBytes)
    return err(invalid([violation("/", `a secret must not exceed ${maxBytes} bytes; this one has ${bytes.length}`)]));
  return ok(bytes);
}

export const listSecrets: Read = (state, _params, request) => {
  const names = [...state.secrets.keys()]
    .filter((name) => !variableOf(name) && !forbidden(state, request, "view_apps", secretPath(name)))
    .sort();
  const users = usersBySecret(state, request);
  const { seal } = request;
  const encryption = seal?.countPending && { keyId: seal.keyId, pending: seal.countPending() };
  return json<SecretList>({
    secrets: names.map((name) => secretJson(state, state.secrets.get(name)!, users.get(name))),
    encryption,
  });
};

export const putSecret: Write = (turn, [name = ""], request) => {
  const { state } = turn;
  const isNew = !state.secrets.has(name);
  const refusal = forbidden(state, request, isNew ? "create_apps" : "update_apps", secretPath(name));
  if (refusal) return refusalResponse(refusal);
  const secret = withValue(turn, name, request.body as SealedValue);
  saveSecrets(turn, [secret]);
  return json(secretJson(state, secret, usersBySecret(state, request, name).get(name)), isNew ? 201 : 200);
};

/** The result has no pending value, so no outcome of a release in progress reverts the request. */
export function withValue(
  { state, timestamp, principal }: Turn,
  name: string,
  { sealed, keyId, sameAs }: SealedValue,
): StoredSecret {
  const old = state.secrets.get(name);
  const next = { name, sealed, keyId, changedAt: timestamp, changedBy: principal };
  if (!old) return next;
  const same = reencrypted(state.reencryptions.get(name), sameAs);
  const replaced = [old.rotatedOut ?? [], old.sealed, old.pending?.sealed ?? []].flat().filter((one) => one !== same);
  const isInProject = (app: App): boolean => isComposeService(app) && namedSecrets(app).includes(name);
  const isRemembered = replaced.length > 0 && !variableOf(name) && [...state.root.apps.values()].some(isInProject);
  const rotatedOut = isRemembered ? remembered(replaced) : undefined;
  if (old.sealed === same)
    return {
      ...old,
      changedAt: timestamp,
      valueSince: old.valueSince ?? old.changedAt,
      rotatedOut: rotatedOut ?? old.rotatedOut,
      pending: undefined,
    };
  return { ...next, rotatedOut, release: old.pending?.sealed === same ? old.pending?.release : undefined };
}

export function saveSecrets(turn: Turn, secrets: readonly StoredSecret[]): void {
  for (const secret of secrets) storeSecret(turn, secret);
  wakeUsers(turn, new Set(secrets.map(({ name }) => name)));
}

export const deleteSecret: Write = (turn, [name = ""], request) => {
  const { state } = turn;
  const refusal = forbidden(state, request, "delete_apps", secretPath(name));
  if (refusal) return refusalResponse(refusal);
  if (!state.secrets.has(name))
    return refusalResponse({ kind: "notFound", code: "secretNotFound", message: `Secret '${name}' does not exist` });
  // An app that uses the secret blocks the deletion even if the caller may not view that app. The error message lists such apps
  // as "others".
  const users = usersBySecret(state, request, name, () => "others").get(name);
  if (users && !flag(request.query, "force")) {
    const shown = [...users.apps, ...users.jobs];
    const names = `${shown.slice(0, 10).join(", ")}${shown.length > 10 ? `, and ${shown.length - 10} more` : ""}`;
    const message = `Secret '${name}' is used by ${names}. New tasks cannot start without the secret. To delete it anyway, use '?force=true'`;
    return refusalResponse({ kind: "conflict", code: "inUse", message });
  }
  forgetSecret(turn, name);
  return { status: 204 };
};

interface Users {
  readonly apps: string[];
  readonly jobs: string[];
}

function secretJson(state: MarathonState, secret: StoredSecret, { apps, jobs }: Users = { apps: [], jobs: [] }): Secret {
  const { name, changedAt, changedBy } = secret;
  return { name, changedAt, changedBy, apps, jobs, problem: canDecrypt(state, secret) ? undefined : "sealed with another key" };
}

/**
 * @param only restricts the result to this secret
 * @param hiddenName returns the placeholder for an app that the caller may not view; without it, such apps are omitted
 */
function usersBySecret(
  state: MarathonState,
  caller: Caller,
  only?: string,
  hiddenName?: () => string,
): ReadonlyMap<string, Users> {
  const canView = viewOf(state, caller);
  const found = new Map<string, Users>();
  const listed = new Set<string>();
  const add = (kind: keyof Users, id: string, path: string, names: readonly string[]): void => {
    if (names.length === 0) return;
    const shown = canView(path) ? id : hiddenName?.();
    if (shown === undefined) return;
    for (const name of names) {
      const key = `${kind} ${name} ${shown}`;
      if ((only !== undefined && name !== only) || listed.has(key)) continue;
      listed.add(key);
      const users = found.get(name) ?? { apps: [], jobs: [] };
      found.set(name, users);
      users[kind].push(shown);
    }
  };
  for (const app of definitionsInUse(state)) add("apps", app.id, app.id, namedSecrets(app));
  // The definitions of running instances do not count here, because the proxies serve only the current routes.
  for (const app of [...state.root.apps.values(), ...rollbackTargets(state)]) add("apps", app.id, app.id, routeSecrets(app));
  for (const { run, spec } of state.jobs.runs.all()) add("jobs", run.job.id, jobPath(run.job.id), namedSecrets(spec));
  for (const job of only === undefined ? state.jobs.jobs.values() : state.jobs.bySecret.declaring(only))
    add("jobs", job.id, jobPath(job.id), secretsOfJob(state, job));
  return found;
}

const jobSecrets = new WeakMap<JobDefinition, readonly string[]>();

/** Returns the names of the secrets that a job uses. They are cached, because finding them requires building a run spec. */
function secretsOfJob({ config, root }: MarathonState, job: JobDefinition): readonly string[] {
  const known = jobSecrets.get(job);
  if (known) return known;
  const hasSecrets = Object.keys(job.run.secrets).length > 0;
  const names = hasSecrets ? namedSecrets(runSpecOf(job, jobPath(job.id), config, root.version)) : [];
  jobSecrets.set(job, names);
  return names;
}

/**
 * Returns the app definitions that are in use: the current definitions, the older definitions of instances that are still
 * running, and the rollback targets of deployments in progress.
 */
function definitionsInUse(state: MarathonState): ReadonlySet<App> {
  const { root, instances } = state;
  const found = new Set<App | undefined>(root.apps.values());
  for (const instance of instances.all()) {
    if (instance.goal === "Running" && root.apps.has(instance.appId)) found.add(definitionOf(state, instance));
  }
  return new Set([...found, ...rollbackTargets(state)].flatMap((app) => app ?? []));
}

function rollbackTargets(state: MarathonState): readonly App[] {
  const found = new Set<App | null | undefined>();
  for (const { plan } of state.deployments.values()) {
    if (plan.isReturn) continue;
    const mayTimeOut = deadlineSeconds(plan) !== undefined;
    for (const [id, { before, after }] of Object.entries(plan.change.apps)) {
      if (after || mayTimeOut) found.add(before).add(plan.proven?.[id]).add(lastHealthy(state, id));
    }
  }
  return [...found].flatMap((app) => app ?? []);
}

/**
 * Unblocks the launches of apps and jobs that were waiting for the secrets. Running tasks keep the value that they started with.
 */
export function wakeUsers(turn: Turn, names: ReadonlySet<string>): void {
  const specs = [...definitionsInUse(turn.state), ...[...turn.state.jobs.runs.all()].map(({ spec }) => spec)];
  for (const app of specs) {
    if (!namedSecrets(app).some((name) => names.has(name))) continue;
    wantRevive(turn, app.role);
    turn.touchedApps.add(app.id);
  }
}
