import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";

export interface Repositories {
  readonly root: string;
  /** Runs a script in a directory below the root. `save FILE TEXT` commits a file. */
  sh(this: void, directory: string, script: string): string;
}

/** Creates `origin.git` with one commit on `main`, and its clones `ann` and `bob`. */
export function repositories(files: Readonly<Record<string, string>>): Repositories {
  const root = mkdtempSync(join(tmpdir(), "mesolite-git-"));
  writeFileSync(join(root, "config"), "[user]\nname = test\nemail = test@example.com\n[init]\ndefaultBranch = main\n");
  vi.stubEnv("GIT_CONFIG_GLOBAL", join(root, "config"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });
  const save = 'save() { echo "$2" > "$1"; git add "$1"; git commit -qm "$1 $2"; }';
  const sh = (directory: string, script: string): string =>
    execFileSync("sh", ["-ec", `${save}\n${script}`], { cwd: join(root, directory), encoding: "utf8", stdio: "pipe" }).trim();
  sh(".", 'git init -q --bare origin.git; git clone -q "file://$PWD/origin.git" ann');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(root, "ann", name, ".."), { recursive: true });
    writeFileSync(join(root, "ann", name), text);
  }
  sh("ann", "git add .; git commit -qm first; git push -qu origin main");
  sh(".", 'git clone -q "file://$PWD/origin.git" bob');
  return { root, sh };
}
