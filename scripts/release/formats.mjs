// The package formats. `pack` gets the `tree` with its Node.js inside a scratch `directory`, and returns the package's path.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { root } from "../prepare.mjs";
import { completionFiles, pinnedNode } from "./node-runtime.mjs";
import { zookeeperVersion } from "./zookeeper-jars.mjs";

export const formats = {
  deb: { tool: "dpkg-deb", install: "apt install dpkg, or dnf install dpkg", pack: packDeb },
  rpm: { tool: "rpmbuild", install: "apt install rpm, or dnf install rpm-build", pack: packRpm },
  tar: { tool: "tar", install: "apt install tar, or dnf install tar", pack: packTarball },
};

const home = "/usr/lib/mesolite";

function packTarball({ directory, tree, manifest, arch, isFast }) {
  const file = join(directory, `mesolite-${manifest.version}-linux-${arch}.tar.gz`);
  pointUnitsAt(tree, "/opt/mesolite");
  normalizeModes(tree);
  run(directory, "tar", "-c", "-I", isFast ? "gzip -1" : "gzip", "-f", file, "--owner=0", "--group=0", "--sort=name", "mesolite");
  return file;
}

function packDeb({ directory, tree, manifest, arch, isFast }) {
  const debianArch = { x64: "amd64", arm64: "arm64" }[arch];
  const staged = stageSystemFiles(directory, tree, manifest, "vendor-completions");
  const [sizeKiB] = run(staged, "du", "-sk", "usr").split("\t");
  const write = (name, text, mode) => writeFileSync(join(staged, "DEBIAN", name), text, { mode });
  const script = (call) => `#!/bin/sh\n${installScripts(manifest)}\n${call}\n`;
  mkdirSync(join(staged, "DEBIAN"));
  write("control", template("control", { VERSION: manifest.version, ARCH: debianArch, SIZE: sizeKiB }));
  write("md5sums", run(staged, "find", "usr", "-type", "f", "-exec", "md5sum", "{}", "+"));
  write("postinst", script("after_install"), 0o755);
  write("prerm", script('[ "$1" != remove ] || before_remove'), 0o755);
  normalizeModes(staged);
  const file = join(directory, `mesolite_${manifest.version}_${debianArch}.deb`);
  // The control archive always uses gzip, which Node.js can read on any laptop.
  const compression = ["--no-uniform-compression", ...(isFast ? ["-Zgzip", "-z1"] : ["-Zxz"])];
  run(directory, "dpkg-deb", "--root-owner-group", ...compression, "--build", staged, file);
  return file;
}

function packRpm({ directory, tree, manifest, arch, isFast }) {
  const rpmArch = { x64: "x86_64", arm64: "aarch64" }[arch];
  const staged = stageSystemFiles(directory, tree, manifest, "site-functions");
  normalizeModes(staged);
  const spec = template("mesolite.spec", { VERSION: manifest.version, SCRIPTS: installScripts(manifest).replaceAll("%", "%%") });
  writeFileSync(join(directory, "mesolite.spec"), spec);
  const macros = {
    staged,
    _topdir: directory,
    _dbpath: join(directory, "db"),
    _buildhost: "localhost",
    _binary_payload: isFast ? "w1.gzdio" : "w6T.xzdio",
  };
  const definitions = Object.entries(macros).map(([name, value]) => `--define=${name} ${value}`);
  run(directory, "rpmbuild", "-bb", "--quiet", `--target=${rpmArch}-linux`, ...definitions, "mesolite.spec");
  return join(directory, "RPMS", rpmArch, `mesolite-${manifest.version}-1.${rpmArch}.rpm`);
}

/** Moves the tree into a new directory that stands for /, and returns that directory. */
function stageSystemFiles(directory, tree, manifest, zshDirectory) {
  const staged = join(directory, "staged");
  const place = (path) => {
    mkdirSync(dirname(join(staged, path)), { recursive: true });
    return join(staged, path);
  };
  const link = (path, target) => symlinkSync(relative(dirname(path), join(home, target)), place(path));
  pointUnitsAt(tree, home);
  for (const name of Object.keys(manifest.bin)) {
    if (name.startsWith("mesolite")) link(`/usr/bin/${name}`, `bin/${name}`);
    const program = join(tree, `dist/${name}.js`);
    if (!existsSync(program)) continue;
    renameSync(program, join(tree, `dist/${name}.main.js`));
    writeFileSync(program, template("entry.js", { PROGRAM: `${name}.main.js` }));
  }
  link("/usr/share/bash-completion/completions/mesolite", `completions/${completionFiles.bash}`);
  link(`/usr/share/zsh/${zshDirectory}/_mesolite`, `completions/${completionFiles.zsh}`);
  link("/usr/share/fish/vendor_completions.d/mesolite.fish", `completions/${completionFiles.fish}`);
  for (const name of ["CHANGELOG.md", "README.md", "docs", "examples"]) link(`/usr/share/doc/mesolite/${name}`, name);
  writeFileSync(place("/usr/share/doc/mesolite/copyright"), copyrightText(tree));
  renameSync(tree, place(home));
  return staged;
}

function copyrightText(tree) {
  return `${readFileSync(join(tree, "NOTICE"), "utf8")}
Mesolite: ${home}/LICENSE, on Debian also /usr/share/common-licenses/Apache-2.0
Bundled libraries: ${home}/dist/third-party-licenses.txt
Node.js ${pinnedNode.version}: ${home}/runtime/LICENSE
Apache ZooKeeper ${zookeeperVersion} and its libraries: LICENSE and NOTICE in ${home}/runtime/zookeeper
`;
}

/** `start`, the old name of `marathon`, is too generic for /usr/bin. */
function installScripts(manifest) {
  const classic = Object.keys(manifest.bin).filter((name) => !name.startsWith("mesolite") && name !== "start");
  return template("scripts.sh", { CLASSIC_COMMANDS: classic.join(" ") });
}

/** On systemd's search path, the units could find the programs of Apache Mesos, or none. */
function pointUnitsAt(tree, installed) {
  for (const name of readdirSync(join(tree, "systemd"))) {
    const path = join(tree, "systemd", name);
    writeFileSync(path, readFileSync(path, "utf8").replace(/^ExecStart=/m, `$&${installed}/bin/`));
  }
}

/** Helper programs run as the users of tasks, so the modes must not depend on the builder's umask. */
function normalizeModes(directory) {
  run(directory, "chmod", "-R", "u=rwX,go=rX,a-s", ".");
}

function template(name, values) {
  return readFileSync(join(root, "packaging", name), "utf8").replaceAll(/@([A-Z_]+)@/g, (_, key) => values[key]);
}

function run(cwd, program, ...args) {
  return execFileSync(program, args, { cwd, encoding: "utf8" });
}
