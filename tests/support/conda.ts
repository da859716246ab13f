import { execFileSync } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

/** Installs a package from conda-forge in the cache, and returns the directory of its programs. Needs micromamba. */
export function condaPrograms(name: string, version: string): string {
  const home = join(homedir(), `.cache/mesolite-examples/${name}-${version}`);
  if (!existsSync(join(home, "installed"))) {
    rmSync(home, { recursive: true, force: true });
    execFileSync("micromamba", ["create", "--yes", "--prefix", home, "--channel", "conda-forge", `${name}=${version}`]);
    writeFileSync(join(home, "installed"), "");
  }
  return join(home, "bin");
}
