import type { MarathonState, StoredSecret } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

export const project = { id: "/shop", web: "/shop/web", unchanged: "/shop/db", secret: "shop/key" };

interface SentRelease {
  /** The command of each app, by ID. That of `project.web` is unique to the release. */
  readonly commands: Readonly<Record<string, string>>;
  /** The value of the secret, which only increases. It is negative in a release that cannot succeed. */
  readonly secret: number;
}

/**
 * Checks that a project always has all definitions of one release, and that its secret has the value of the last release that
 * succeeded.
 */
export class WholeReleases {
  readonly #sent = new Map<string | undefined, SentRelease>();
  #isAcknowledged = false;
  #unchangedVersion: string | undefined;
  readonly #decrypt: (secret: StoredSecret) => string;

  constructor(decrypt: (secret: StoredSecret) => string) {
    this.#decrypt = decrypt;
  }

  sent(release: SentRelease): void {
    this.#sent.set(release.commands[project.web], release);
  }

  acknowledged({ root }: MarathonState): void {
    this.#isAcknowledged = true;
    this.#unchangedVersion ??= root.apps.get(project.unchanged)?.versionInfo.lastConfigChangeAt;
  }

  check({ root, secrets, releases }: MarathonState): void {
    const apps = [...root.apps.values()].filter(({ id }) => id.startsWith(`${project.id}/`));
    const stored = secrets.get(project.secret);
    if (apps.length === 0 && !stored && !this.#isAcknowledged) return;
    const defined = textOf(apps);
    const release = this.#sent.get(root.apps.get(project.web)?.cmd);
    if (!release || defined !== textOf(Object.entries(release.commands).map(([id, cmd]) => ({ id, cmd }))))
      throw new Violation("releases", `no release has the definitions ${defined}`);
    if (defined !== textOf(releases.of(project.id).at(-1)?.content.apps ?? []))
      throw new Violation("releases", `the newest recorded release does not have the definitions ${defined}`);
    const value = stored ? Number(this.#decrypt(stored)) : 0;
    if (value < 0) throw new Violation("releases", `the secret has the value ${value} of a release that has not succeeded`);
    const succeeded = releases.of(project.id).filter(({ kind, outcome }) => kind === "update" && outcome === "succeeded");
    const values = succeeded.flatMap(({ content }) => content.apps.flatMap(({ cmd }) => this.#sent.get(cmd)?.secret ?? []));
    if (value < Math.max(1, ...values)) throw new Violation("releases", `the secret has returned to its value ${value}`);
    const version = root.apps.get(project.unchanged)?.versionInfo.lastConfigChangeAt;
    if (version !== (this.#unchangedVersion ?? version))
      throw new Violation("releases", `${project.unchanged} was restarted, although no release changes it`);
  }

  /** At quiescence, no value is pending, and every task has the stored one. */
  checkValues({ secrets }: MarathonState, ofTasks: readonly string[]): void {
    const stored = secrets.get(project.secret);
    if (stored?.pending) throw new Violation("releases", "the secret has a pending value at quiescence");
    const other = ofTasks.find((value) => !stored || value !== this.#decrypt(stored));
    if (other !== undefined)
      throw new Violation("releases", `a task runs with the value ${other}, which the secret does not have`);
  }
}

function textOf(apps: readonly { readonly id: string; readonly cmd?: string | undefined }[]): string {
  return JSON.stringify(apps.map(({ id, cmd }) => `${id}: ${cmd}`).sort());
}
