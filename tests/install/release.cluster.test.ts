// @module-tag slow
// Installs the packages of `npm run release` into scratch directories. tests/debian/deb.sh covers apt and systemd.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { afterAll, describe, expect, test, onTestFinished } from "vitest";
import { need } from "../support/needs.ts";
import { repository } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { TestMachine } from "../support/machines/cluster-machines.ts";
import { addMachines } from "../support/machines/machines.ts";

const readJson = (path: string) => JSON.parse(readFileSync(join(repository, path), "utf8"));
const { version, bin } = readJson("package.json") as { version: string; bin: Record<string, string> };
const scratch = scratchDir("release");
afterAll(() => scratch.remove());

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o755 });
}

/** Runs a program with a `node` on the PATH that does not work. */
function run(program: string, ...args: readonly string[]): string {
  write(join(scratch.path, "path/node"), "#!/bin/sh\nexit 18\n");
  const env = { PATH: `${scratch.path}/path:/usr/sbin:/usr/bin:/sbin:/bin` };
  return execFileSync(program, args, { cwd: scratch.path, env, encoding: "utf8", stdio: "pipe" });
}

function release(format: string): string {
  const args = ["scripts/release.mjs", "--no-build", "--fast", "--format", format, "--arch", process.arch, "--out", scratch.path];
  const file = execFileSync(process.execPath, args, { cwd: repository, encoding: "utf8" }).trim();
  expect(run("sha256sum", "--check", "SHA256SUMS")).toContain(`${basename(file)}: OK`);
  return file;
}

describe("npm run release", { timeout: 300_000 }, () => {
  test("the .deb coexists with Apache Mesos, keeps the files of a running build, and keeps data when purged", (context) => {
    need(context, "root", "dpkg");
    const file = release("deb");
    const root = join(scratch.path, "root");
    const home = `${root}/usr/lib/mesolite`;
    const dpkg = (...args: readonly string[]): string =>
      run("dpkg", `--root=${root}`, "--log=/dev/null", "--force-depends,script-chrootless,unsafe-io", ...args);
    const snapshots = (): string[] => readdirSync(home).filter((name) => name.startsWith("dist-"));
    write(`${root}/var/lib/dpkg/status`, "");
    write(`${root}/proc/stat`, "btime 1\n");
    for (const path of ["usr/bin/marathon", "usr/sbin/mesos-master", "usr/local/bin/mesolite", "var/lib/mesolite/data"])
      write(join(root, path), "other");

    expect(dpkg("--install", file)).toContain("/usr/local/bin/mesolite hides");
    expect(run(`${root}/usr/bin/mesolite`, "--version")).toContain(`mesolite ${version} `);
    expect(run(`${root}/usr/bin/mesos-execute`, "--version")).toMatch(/^mesos/);
    expect(["node", "start", "mesos-master"].filter((name) => existsSync(`${root}/usr/bin/${name}`))).toEqual([]);
    expect(readFileSync(`${root}/usr/share/zsh/vendor-completions/_mesolite`, "utf8")).toMatch(/^#compdef/);

    const running = `${home}/${snapshots()[0]}/mesolite.main.js`;
    writeFileSync(running, "console.log(import.meta.filename)");
    expect(run(`${root}/usr/bin/mesolite`)).toBe(`${running}\n`);
    dpkg("--install", file);
    expect(run(process.execPath, running)).toBe(`${running}\n`);
    expect(run(`${root}/usr/bin/mesolite`, "--version")).toContain(version);

    write(`${root}/proc/stat`, "btime 9999999999\n");
    dpkg("--install", file);
    expect(snapshots()).toHaveLength(1);

    const enabled = `${root}/etc/systemd/system/multi-user.target.wants`;
    mkdirSync(enabled, { recursive: true });
    for (const [unit, program] of [
      ["mesolite.service", '"/usr/lib/mesolite/runtime/bin/node"'],
      ["marathon.service", "/usr/bin/marathon"],
    ]) {
      write(`${dirname(enabled)}/${unit}`, `ExecStart=${program}\n`);
      symlinkSync(`../${unit}`, `${enabled}/${unit}`);
    }
    expect(dpkg("--purge", "mesolite")).toContain("The data in /var/lib/mesolite is kept");
    expect(existsSync(home)).toBe(false);
    expect(readdirSync(`${root}/usr/bin`)).toEqual(["marathon"]);
    expect(readFileSync(`${root}/var/lib/mesolite/data`, "utf8")).toBe("other");
    expect(readdirSync(enabled)).toEqual(["marathon.service"]);
    dpkg("--install", file);
    expect(readdirSync(enabled)).toEqual(["marathon.service", "mesolite.service"]);
  });

  test("every command of the tarball uses the included Node.js", () => {
    const directory = join(scratch.path, "with space");
    mkdirSync(directory);
    run("tar", "-xzf", release("tar"), "-C", directory);
    const tree = join(directory, "mesolite");
    expect(run(`${tree}/runtime/bin/node`, "--version")).toBe(`v${readJson("packaging/node.json").version}\n`);
    for (const name of Object.keys(bin)) expect(run(`${tree}/bin/${name}`, "--version")).toMatch(/\d+\.\d+\.\d+/);
    const licences = [
      "LICENSE",
      "NOTICE",
      "runtime/LICENSE",
      "runtime/zookeeper/LICENSE",
      "runtime/zookeeper/NOTICE",
      "dist/third-party-licenses.txt",
    ];
    expect(licences.filter((path) => !existsSync(join(tree, path)))).toEqual([]);
  });

  test("the .rpm installs a program whose init needs no ZooKeeper and no network", async (context) => {
    need(context, "netns", "rpm", "jdk");
    const root = join(scratch.path, "rpm-root");
    // The directory has no shell for the scripts, which are those of the .deb.
    run("rpm", "--root", root, "--install", "--nodeps", "--noscripts", release("rpm"));
    expect(run(`${root}/usr/bin/mesolite`, "--version")).toContain(`mesolite ${version} `);

    const env = { PATH: "/run/package/bin:/usr/sbin:/usr/bin:/sbin:/bin" };
    const spec = { name: "a", ip: "192.168.155.11", mounts: { "/run/package": `${root}/usr` }, env };
    const machines = await addMachines(scratch.path, [spec], TestMachine);
    onTestFinished(machines.remove);
    const [a] = machines.all;
    await a.run("mount -t tmpfs empty /usr/share/java");
    expect(await a.setUp("init")).not.toMatch(/Downloading|Installing/);
    const server = await a.run("ps -ww -o uid=,args= -C java");
    expect(server, "the user ID").toMatch(/^ *-?[1-9]/);
    expect(server).toContain(`${a.dir}/lib/zookeeper-`);
    expect(server).not.toContain("/run/package");
  });
});
