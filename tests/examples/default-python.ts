// Gives test machines the `python3` of this process's PATH, which may be newer than Debian's.
import { execFileSync } from "node:child_process";
import { existsSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

/**
 * Installs packages from PyPI once, into a directory of the examples' cache, which it returns.
 * @param release the name and version that show that the directory is current
 */
export function pipInstall(name: string, release: string, ...args: readonly string[]): string {
  const installed = join(homedir(), ".cache/mesolite-examples", name);
  if (existsSync(join(installed, `${release}.dist-info`))) return installed;
  const part = `${installed}.${process.pid}`;
  execFileSync("python3", ["-m", "pip", "install", "--quiet", "--target", part, ...args], { stdio: "pipe" });
  rmSync(installed, { recursive: true, force: true });
  renameSync(part, installed);
  return installed;
}

/** Returns the directories that a machine must see, and the shell lines that put that Python, with mpi4py, on its tasks' PATH. */
export function defaultPython(): { readonly directories: readonly string[]; readonly setUp: string } {
  const script = "import os, sys; print(sys.base_prefix); print(os.path.realpath(sys.executable))";
  const [prefix = "", program] = execFileSync("python3", ["-c", script], { encoding: "utf8" }).split("\n");
  const packages = pipInstall("mpi4py", "mpi4py-4.1.2", "mpi4py==4.1.2");
  const setUp = `mkdir /run/local-bin; cp -r ${packages} /run/python-packages
printf '%s\\n' '#!/bin/sh' 'PYTHONPATH=\${PYTHONPATH:+$PYTHONPATH:}/run/python-packages exec ${program} "$@"' > /run/local-bin/python3
chmod 755 /run/local-bin/python3; mount -t overlay bin -o lowerdir=/run/local-bin:/usr/local/bin /usr/local/bin`;
  return { directories: [prefix, packages], setUp };
}
