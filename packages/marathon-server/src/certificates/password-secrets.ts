/** The secrets of `basicAuth`. Their users reach the proxies through the key feed, without the plain passwords. */
import { createHash, randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { listenersOf } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { type Encrypted, type MarathonState, servedDefinitionOf, type Sliced } from "@mesolite/marathon";
import type { SecretBox } from "@mesolite/service";
import { decryptText } from "./encrypted-text.ts";
import type { KeyEntry } from "./key-feed.ts";

export type PasswordProblems = readonly (readonly [secret: string, problem: string])[];

export class PasswordSecrets {
  readonly #box: SecretBox | undefined;
  readonly #onProblems: (problems: PasswordProblems) => void;
  readonly #parsed = new WeakMap<Encrypted, Result<string>>();
  #root: MarathonState["root"] | undefined;
  /** The proxy groups that need each secret. */
  #groups = new Map<string, Set<string>>();
  #problems: PasswordProblems = [];

  constructor(box: SecretBox | undefined, onProblems: (problems: PasswordProblems) => void) {
    this.#box = box;
    this.#onProblems = onProblems;
  }

  /** Returns whether the secrets that the routes use have changed. */
  *follow(root: MarathonState["root"]): Sliced<boolean> {
    if (root === this.#root) return false;
    const [previous, found] = [this.#groups, new Map<string, Set<string>>()];
    for (const app of root.apps.values()) {
      const service = app.expose && [app.expose].flat().some(({ basicAuth }) => basicAuth) && servedDefinitionOf(root, app);
      for (const { basicAuth, groups } of service ? [...service.routes, ...listenersOf(service)] : [])
        if (basicAuth)
          for (const group of groups) found.set(basicAuth.secret, (found.get(basicAuth.secret) ?? new Set<string>()).add(group));
      yield service ? 1 : 0.05;
    }
    [this.#root, this.#groups] = [root, found];
    return !isDeepStrictEqual(previous, found);
  }

  *entries(secrets: MarathonState["secrets"]): Sliced<readonly KeyEntry[]> {
    const entries: KeyEntry[] = [];
    const problems: [string, string][] = [];
    for (const [name, groups] of this.#groups) {
      const secret = secrets.get(name);
      if (!secret) continue;
      const text = this.#parsed.has(secret) ? undefined : decryptText(this.#box, secret, name);
      if (text !== undefined) this.#parsed.set(secret, parseUsers(text));
      const users = this.#parsed.get(secret);
      if (!users?.ok) problems.push([name, users?.error ?? "Marathon cannot decrypt it"]);
      // If Marathon has the wrong key, the entry has no users, and the proxies keep those that they have.
      if (users?.ok !== false)
        entries.push({ id: `users:${name}`, hosts: [{ host: "", groups: [...groups] }], users: users?.value });
      yield 1 + (text?.length ?? 0) / 50;
    }
    if (!isDeepStrictEqual(problems, this.#problems)) this.#onProblems((this.#problems = problems));
    return entries;
  }

  replacementProblem(value: Uint8Array, name: string): string | undefined {
    const users = this.#groups.has(name) ? parseUsers(Buffer.from(value).toString()) : undefined;
    return users?.ok === false
      ? `the secret ${name} is used for basicAuth, and the new value is unusable: ${users.error}`
      : undefined;
  }
}

const maxLines = 1_000;
const maxNameLength = 255;
/** A check at a higher cost than 14 would take seconds, during which the logins of all routes wait. */
const supportedHash = /^(\$2[aby]\$(0[4-9]|1[0-4])\$[./A-Za-z\d]{53}|\$(apr)?1\$[^$]{1,8}\$[./A-Za-z\d]{22}|\{SHA\}[\w+/]{27}=)$/;
/** Such a value must not become a plain password, which everyone who has seen the hash would know. */
const anyHash = /^(\$\$?[\w-]+\$.*\$|\{[A-Z\d-]+\})/;
const cryptHash = /^(?=.+[A-Z])[./A-Za-z\d]{12}[.26AEIMQUYcgkosw]$/;

/** Returns `USER:HASH` lines. An error never quotes the text. */
export function parseUsers(text: string): Result<string> {
  const lines = text.trimEnd().split(/\r\n?|\n/, maxLines + 1);
  if (lines.length > maxLines) return err(`it has more than ${maxLines} lines`);
  const users = new Map<string, string>();
  for (const [i, line] of lines.map((one) => one.trim()).entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const [, name, password] = /^([^:]+):(.+)$/.exec(line) ?? [];
    if (!name || !password || name.length > maxNameLength || line.includes("\0"))
      return err(`line ${i + 1} is not USER:PASSWORD in UTF-8`);
    if (users.has(name)) return err(`line ${i + 1} repeats a user`);
    if (cryptHash.test(password))
      return err(`line ${i + 1} looks like an insecure crypt hash; use "htpasswd -nB USER", or a longer password`);
    const isHash = supportedHash.test(password);
    if (!isHash && anyHash.test(password))
      return err(`line ${i + 1} has an unsupported hash; create it with "htpasswd -nB USER", and do not double the $ signs`);
    users.set(name, isHash ? password : saltedHash(password));
  }
  return users.size === 0 ? err("it has no user") : ok([...users].map((user) => user.join(":")).join("\n"));
}

function saltedHash(password: string): string {
  const salt = randomBytes(12).toString("base64");
  return `$sha256$${salt}$${createHash("sha256").update(`${salt}${password}`).digest("base64")}`;
}
