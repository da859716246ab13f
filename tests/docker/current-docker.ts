// A current Docker with BuildKit and the containerd image store, which runs beside Debian's docker.io.
import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { condaPrograms } from "../support/conda.ts";

/** conda-forge has no engine. Debian keeps only the newest version of a package in a release, so the release is what is pinned. */
const [suite, client, buildx] = ["forky", "29.5.2", "0.34.1"];

export const containerdStoreFlag = "--feature=containerd-snapshotter";

/** Uses the machine's mirror with package lists of its own, and installs nothing. */
const unpackEngine = `mkdir -p lists/partial bin
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
  [ -n "$mirror" ] || { echo 'No Debian mirror is known. Run apt-get update' >&2; exit 1; }
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages] $mirror ${suite} main" > sources.list
  set -- -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$PWD/lists" -o Dir::Cache="$PWD"
  apt-get "$@" update
  apt-get "$@" download docker.io containerd
  for file in *.deb; do dpkg-deb --extract "$file" .; done
  mv usr/sbin/docker* usr/bin/containerd* bin`;

/** Returns the directory of the programs, which the first call downloads. Needs Debian and micromamba. */
export function currentDockerPrograms(): string {
  const programs = join(homedir(), `.cache/mesolite-examples/docker-${suite}-${client}-${buildx}`);
  if (existsSync(programs)) return programs;
  mkdirSync(dirname(programs), { recursive: true });
  const cwd = mkdtempSync(`${programs}-`);
  try {
    execFileSync("sh", ["-ec", unpackEngine], { cwd, stdio: "pipe" });
    copyFileSync(join(condaPrograms("docker-cli", client), "docker"), join(cwd, "bin/docker"));
    copyFileSync(join(condaPrograms("docker-buildx", buildx), "docker-buildx"), join(cwd, "bin/docker-buildx"));
    // Another test file may have been faster.
    if (!existsSync(programs)) renameSync(join(cwd, "bin"), programs);
    return programs;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
