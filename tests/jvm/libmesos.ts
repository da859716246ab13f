// Installs Apache's own build of libmesos 1.11.0 from PyPI, with the Python 2.7 and OpenSSL 1.0 that it needs from conda-forge.
import { execFileSync } from "node:child_process";
import { existsSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

export const libmesosHome = join(homedir(), ".cache/mesolite-examples/libmesos");
export const libmesosPython = `env LD_LIBRARY_PATH=${libmesosHome}/lib ${libmesosHome}/bin/python -u`;

export function installLibmesos(): void {
  const marker = join(libmesosHome, "installed");
  if (existsSync(marker)) return;
  rmSync(libmesosHome, { recursive: true, force: true });
  const packages = ["python=2.7.15", "openssl=1.0.2", "libcurl=7.64.0", "libapr", "setuptools=44.0.0", "pip"];
  execFileSync("micromamba", ["create", "--yes", "--prefix", libmesosHome, "--channel", "conda-forge", ...packages]);
  const python = (...args: readonly string[]): unknown => execFileSync(join(libmesosHome, "bin/python"), ["-m", ...args]);
  python("pip", "install", "mesos.interface==1.11.0", "protobuf==3.17.3");
  python("easy_install", "--no-deps", "--always-unzip", "mesos.scheduler==1.11.0"); // pip cannot install an egg.
  // Only the replicated log calls Subversion, so any library satisfies the loader.
  for (const name of ["delta", "subr"]) symlinkSync("libz.so.1", join(libmesosHome, `lib/libsvn_${name}-1.so.1`));
  writeFileSync(marker, "");
}
