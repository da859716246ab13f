import type { CopyTransfer, DirectoryQuery, HostPathQuery, Transfer, TransferRequest, UploadQuery } from "@mesolite/base";
import { HttpError } from "@mesolite/net";

/** Returns the path of the first invalid field. Unknown fields are allowed, because Marathon may be newer than the agent. */
type Check = (value: unknown, path: string) => string | undefined;

/** Each volume is a mount, and part of one command line. */
const maxListLength = 256;

function is(test: (value: unknown) => boolean): Check {
  return (value, path) => (test(value) ? undefined : path);
}

function optional(check: Check): Check {
  return (value, path) => (value === undefined ? undefined : check(value, path));
}

function list(check: Check, minLength = 0, maxLength = maxListLength): Check {
  return (value, path) =>
    Array.isArray(value) && value.length >= minLength && value.length <= maxLength
      ? value.map((item, index) => check(item, `${path}[${index}]`)).find(Boolean)
      : path;
}

function object(fields: Readonly<Record<string, Check>>): Check {
  return (value, path) =>
    isObject(value)
      ? Object.entries(fields)
          .map(([name, check]) => check(value[name], `${path}.${name}`))
          .find(Boolean)
      : path;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

const text = is((value) => typeof value === "string" && !value.includes("\0"));
const flag = is((value) => typeof value === "boolean");
const amount = is((value) => typeof value === "number" && value >= 0);
const snapshotId = is((value) => typeof value === "string" && /^[\da-f]{8,64}$/.test(value));
const pathLike = (form: RegExp): Check =>
  is((value) => typeof value === "string" && form.test(value) && !/\0|(^|\/)\.\.?(\/|$)/.test(value));
const [segment, absolutePath] = [pathLike(/^[^/]+$/), pathLike(/^(\/[^/]+)+$/)];
const location = object({ role: text, persistenceId: text, hostPath: is((value) => value === undefined) });
const readable = object({ role: text, persistenceId: text, hostPath: optional(absolutePath) });
const savedData = { snapshotId, name: segment };
const hook = object({ frameworkId: text, taskId: text, before: optional(text), after: optional(text), timeoutMs: amount });
const consistency = { hooks: list(hook), maxPauseMs: optional(amount) };
const repository = object({
  location: text,
  passphrase: text,
  environment: (value, path) => (isObject(value) ? list(text)(Object.values(value), path) : path),
});
const copy = object({
  sourceAgentId: text,
  volumes: list(object({ from: location, to: location }), 1),
  isFinal: flag,
});

const requests: Readonly<Record<Transfer["kind"], Check>> = {
  copy: object({ transfer: copy, source: optional(object({ address: text, grant: text })) }),
  backup: object({
    transfer: object({
      volumes: list(object({ from: readable, name: text, isLive: optional(flag) }), 1),
      tags: list(text),
      parentSnapshotId: optional(snapshotId),
      ...consistency,
    }),
    repository,
  }),
  restore: object({ transfer: object({ volumes: list(object({ snapshotId, name: text, to: location }), 1) }), repository }),
  import: object({ transfer: object({ to: location, maxBytes: optional(amount) }) }),
  export: object({ transfer: object({ from: readable, ...consistency }) }),
  hostRestore: object({ transfer: object({ ...savedData, path: absolutePath, key: segment, isFinal: flag }), repository }),
  verify: object({ transfer: object({ volumes: list(object(savedData), 1) }), repository }),
  download: object({ transfer: object({ ...savedData, path: pathLike(/^(?!\/)/) }), repository }),
  pull: object({
    transfer: object({
      image: pathLike(/^\S+$/),
      imageIds: optional(list(segment)),
      owner: optional(object({ frameworkId: text, executorId: text, roles: list(text) })),
    }),
    pullConfig: optional(text),
  }),
};
const hasKind = object({ transfer: object({ kind: is((kind) => typeof kind === "string" && Object.hasOwn(requests, kind)) }) });

/** @throws HttpError */
export function parseTransferRequest(body: Uint8Array): TransferRequest {
  return parse(body, (value, path) => hasKind(value, path) ?? requests[(value as TransferRequest).transfer.kind](value, path));
}

/** @throws HttpError */
export function parseCopyTransfer(body: Uint8Array): CopyTransfer {
  return parse(body, copy);
}

/** @throws HttpError */
export function parseUploadQuery(body: Uint8Array): UploadQuery {
  const hash = is((value) => typeof value === "string" && /^[\da-f]{64}$/.test(value));
  const uri = is((value) => typeof value === "string" && /^(artifact|https?):\/\/.*\/[\da-f]{64}$/.test(value));
  return parse(body, object({ volume: location, uri, earlier: optional(list(hash)), index: optional(hash) }));
}

/** @throws HttpError */
export function parseDirectoryQuery(body: Uint8Array): DirectoryQuery {
  const path = is((value) => typeof value === "string" && value.startsWith("/") && !value.split("/").includes(".."));
  return parse(body, object({ volume: readable, path }));
}

/** @throws HttpError */
export function parseHostPathQueries(body: Uint8Array): readonly HostPathQuery[] {
  return parse(body, list(object({ path: text, agentId: segment }), 0, Infinity));
}

function parse<T>(body: Uint8Array, check: Check): T {
  let value: unknown;
  try {
    value = JSON.parse(Buffer.from(body).toString());
  } catch {
    throw new HttpError(400, "The body is not valid JSON");
  }
  const invalid = check(value, "body");
  if (invalid !== undefined) throw new HttpError(400, `${invalid} is missing or invalid`);
  return value as T;
}
