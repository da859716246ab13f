/** Checks the `Authorization` header of basic authentication against `USER:HASH` lines. */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import type { CertificateKey } from "@mesolite/api";
import { errorMessage, programBeside } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";
import type { PasswordResult } from "../extension.ts";

interface User {
  readonly hash: string;
  /** The digest of the last correct password, which saves a slow check for each request. */
  accepted?: string;
}

interface Check {
  readonly key: string;
  readonly password: string;
  readonly hash: string;
  readonly settle: (result: PasswordResult) => void;
}

const program = new URL(programBeside(import.meta.url, "password-hash-program"));
const maxChecksPerClient = 16;
const maxChecks = 500;
/** The thread takes about 10 MB. */
const idleMs = 30_000;

export class PasswordChecker {
  readonly #log: Log;
  readonly #users = new WeakMap<object, ReadonlyMap<string, User>>();
  /** The slow checks of each client. Clients take turns, so that one that guesses cannot lock out the others. */
  readonly #queues = new Map<string, Check[]>();
  /** A browser sends many requests with the same password at once. */
  readonly #pending = new Map<string, Promise<PasswordResult>>();
  #worker: Worker | undefined;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(log: Log) {
    this.#log = log;
  }

  check(
    entry: Pick<CertificateKey, "users"> | undefined,
    authorization: string,
    client: string,
  ): PasswordResult | Promise<PasswordResult> {
    if (!entry?.users) return "unavailable";
    const encoded = /^basic +([a-z\d+/]{1,1024}={0,2})$/i.exec(authorization)?.[1];
    const [name, password] = splitAtColon(Buffer.from(encoded ?? "", "base64").toString());
    if (name === "") return "rejected";
    const users =
      this.#users.get(entry) ??
      new Map<string, User>(
        entry.users
          .split("\n")
          .map(splitAtColon)
          .map(([one, hash]) => [one, { hash }]),
      );
    this.#users.set(entry, users);
    const user = users.get(name);
    // An unknown name takes as long as a known one.
    const { hash } = user ?? users.values().next().value!;
    const key = digest("sha256", `${hash}${password}`);
    if (user?.accepted === key) return "accepted";
    const conclude = (result: PasswordResult): PasswordResult => {
      if (result !== "accepted") return result;
      if (user) user.accepted = key;
      return user ? result : "rejected";
    };
    const fast = fastHash(password, hash);
    if (fast !== undefined) return conclude(digest("sha256", fast) === digest("sha256", hash) ? "accepted" : "rejected");
    return (this.#pending.get(key) ?? this.#enqueue({ key, password, hash }, client))?.then(conclude) ?? "busy";
  }

  #enqueue(check: Omit<Check, "settle">, client: string): Promise<PasswordResult> | undefined {
    const queue = this.#queues.get(client) ?? [];
    if (queue.length >= maxChecksPerClient || this.#pending.size >= maxChecks) return undefined;
    const result = new Promise<PasswordResult>((settle) => void queue.push({ ...check, settle }));
    this.#queues.set(client, queue);
    if (this.#pending.set(check.key, result).size === 1) void this.#run();
    return result;
  }

  async #run(): Promise<void> {
    clearTimeout(this.#idleTimer);
    for (const [client, queue] of this.#queues) {
      const check = queue.shift()!;
      check.settle(await this.#compare(check));
      this.#pending.delete(check.key);
      this.#queues.delete(client);
      if (queue.length > 0) this.#queues.set(client, queue);
    }
    this.#worker?.unref();
    this.#idleTimer = setTimeout(() => this.#stopWorker(), idleMs).unref();
  }

  async #compare({ password, hash }: Check): Promise<PasswordResult> {
    try {
      this.#worker ??= new Worker(program, { execArgv: [] });
      this.#worker.postMessage([password, hash], []);
      const [matches] = (await once(this.#worker, "message")) as [boolean];
      return matches ? "accepted" : "rejected";
    } catch (error) {
      this.#log.error(`Cannot check a password: ${errorMessage(error)}`);
      this.#stopWorker();
      return "unavailable";
    }
  }

  #stopWorker(): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
  }
}

function splitAtColon(text: string): readonly [string, string] {
  const colon = text.indexOf(":");
  return [text.slice(0, Math.max(0, colon)), text.slice(colon + 1)];
}

function digest(algorithm: string, text: string): string {
  return createHash(algorithm).update(text).digest("base64");
}

/** Hashes a password in the way of `hash`, unless that is slow. Marathon turns plain passwords into `$sha256$SALT$DIGEST`. */
function fastHash(password: string, hash: string): string | undefined {
  if (hash.startsWith("{SHA}")) return `{SHA}${digest("sha1", password)}`;
  const [, scheme, salt] = hash.split("$");
  return scheme === "sha256" ? `$sha256$${salt}$${digest("sha256", `${salt}${password}`)}` : undefined;
}
