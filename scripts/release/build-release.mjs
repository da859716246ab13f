import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { formats } from "./formats.mjs";
import { addRuntime, pinnedNode } from "./node-runtime.mjs";
import { packNpmPackage } from "./npm-package.mjs";
import { addZooKeeper } from "./zookeeper-jars.mjs";

/** @throws if the request is invalid, or needs a tool that is missing */
export function checkRequest(request) {
  checkChoices("--format", request.formats, [...Object.keys(formats), "npm"]);
  checkChoices("--arch", request.architectures, Object.keys(pinnedNode.integrity));
  if (request.version !== undefined && !/^\d+\.\d+\.\d+$/.test(request.version))
    throw new Error(`--version ${request.version}: expected three numbers, such as 1.2.3`);
  for (const [name, { tool, install }] of Object.entries(formats))
    if (request.formats.includes(name) && spawnSync(tool, ["--version"]).error)
      throw new Error(`The format ${name} needs ${tool}. Install it (${install}), or select other formats with --format`);
}

function checkChoices(option, given, known) {
  const unknown = given.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`${option} ${unknown}: expected one of ${known.join(", ")}`);
}

/**
 * Packs the current build into the directory `out`. Every format is made from the npm package.
 * @returns the paths of the packages
 */
export function buildRelease({ formats: wanted, architectures = ["x64"], out, version, isFast = false, report = () => {} }) {
  const work = mkdtempSync(join(tmpdir(), "mesolite-release-"));
  const files = [];
  const publish = (built) => {
    const file = join(out, basename(built));
    copyFileSync(built, file);
    writeChecksums(out);
    files.push(file);
    report(file);
  };
  try {
    mkdirSync(out, { recursive: true });
    const npmPackage = packNpmPackage(work, version);
    if (wanted.includes("npm")) publish(npmPackage);
    for (const arch of new Set(architectures))
      for (const [name, format] of Object.entries(formats)) {
        if (!wanted.includes(name)) continue;
        const directory = join(work, name);
        const tree = join(directory, "mesolite");
        mkdirSync(tree, { recursive: true });
        execFileSync("tar", ["-xzf", npmPackage, "-C", tree, "--strip-components=1", "--touch"]);
        const manifest = JSON.parse(readFileSync(join(tree, "package.json"), "utf8"));
        addRuntime(tree, manifest, arch, work);
        addZooKeeper(tree);
        publish(format.pack({ directory, tree, manifest, arch, isFast }));
        rmSync(directory, { recursive: true });
      }
    return files;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** Also lists the packages of earlier runs, so that a release can be built one format at a time. */
function writeChecksums(out) {
  const names = readdirSync(out).filter((name) => /^mesolite.*\.(deb|rpm|tar\.gz|tgz)$/.test(name));
  const sha256 = (path) => createHash("sha256").update(readFileSync(path)).digest("hex");
  writeFileSync(join(out, "SHA256SUMS"), names.map((name) => `${sha256(join(out, name))}  ${name}\n`).join(""));
}
