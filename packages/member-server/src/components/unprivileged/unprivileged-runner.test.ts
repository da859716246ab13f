import { execFileSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { daemonUids } from "@mesolite/base/daemons";
import { silentLog } from "@mesolite/runtime";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { layoutOf } from "../../machine/layout.ts";
import { readRegularFile, writeIfChanged } from "../../machine/machine-files.ts";
import type { ProcessSpec } from "../process-spec.ts";
import type { Runner } from "../runner.ts";
import { UnprivilegedRunner } from "./unprivileged-runner.ts";

/** A machine whose programs and files are in a directory that only root can enter. Its daemons run the commands in $SCRIPT. */
function machine() {
  const root = mkdtempSync(join(tmpdir(), "it's closed "));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (name: string, text: string, mode = 0o600): string => {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text, { mode });
    return join(root, name);
  };
  const program = write("installation/bin/program", '#!/bin/sh\neval "$SCRIPT"', 0o755);
  const layout = layoutOf(join(root, "machine"));
  let last: ProcessSpec;
  const recorder = {
    ensure: async (_, spec) => void (last = spec),
    status: () => [{ name: "proxy", isRunning: true }],
  } as Runner;
  const runner = new UnprivilegedRunner(recorder, { layout, config: { supervisor: "foreground" }, log: silentLog });
  const start = (name: "proxy" | "zookeeper", ...args: string[]) =>
    runner.ensure(name, { command: program, args: [program, ...args], env: {} });
  const run = (SCRIPT: string): string =>
    execFileSync(last.command, last.args, { env: { SCRIPT, DIR: layout.dir }, encoding: "utf8", stdio: "pipe" }).trim();
  return { root, layout, program, runner, write, start, run };
}

// Only root can change its user ID.
describe.skipIf(process.getuid?.() !== 0)("as root", () => {
  test("the proxy follows a file that only root can read, takes over its old files, and can only bind low ports", async () => {
    const { runner, write, start, run } = machine();
    write("machine/proxy/certificates/old.json", "cached");
    await start("proxy", `--default_key=${write("key.pem", "first")}`);
    expect(runner.warnings()).toEqual([]);
    expect(run('id -u; id -G; cat "${2#*=}" "$DIR"/proxy/*/*')).toBe(`${daemonUids.proxy}\n${daemonUids.proxy}\nfirstcached`);
    expect(run("grep CapEff /proc/self/status")).toMatch(/\s0+400$/);
    write("key.pem", "second");
    await runner.refreshFiles();
    expect(run('cat "${2#*=}"')).toBe("second");
  });

  test("a running proxy gets a file that changes after a quiet time", async () => {
    const { write, start, run } = machine();
    vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 600_000 });
    onTestFinished(() => void vi.useRealTimers());
    const flag = `--default_key=${write("key.pem", "first")}`;
    for (let round = 0; round < 3; round++) await start("proxy", flag);
    write("key.pem", "second");
    await start("proxy", flag);
    expect(run('cat "${2#*=}"')).toBe("second");
  });

  test("the proxy runs as root, with a warning, until it owns the directory of its access log", async () => {
    const { runner, write, start, run } = machine();
    const log = write("logs/access.log", "");
    await start("proxy", `--access_log_file=${log}`);
    expect([run("id -u"), runner.warnings()]).toEqual(["0", [{ code: "runsAsRoot", text: expect.stringContaining("chown") }]]);
    chownSync(dirname(log), daemonUids.proxy, 0);
    await start("proxy", `--access_log_file=${log}`);
    run('id -u >> "${2#*=}"');
    expect([readFileSync(log, "utf8"), runner.warnings()]).toEqual([`${daemonUids.proxy}\n`, []]);
  });

  test("a program that only root can run gives a warning", async () => {
    const { runner, program, start, run } = machine();
    chmodSync(program, 0o700);
    await start("proxy");
    expect([run("id -u"), runner.warnings()[0]?.text]).toEqual(["0", expect.stringContaining("Permission denied")]);
  });

  test("ZooKeeper owns the files that root writes for it, and root follows none of its links", async () => {
    const { layout, program, write, start, run } = machine();
    const [secret, link] = [write("secret", "key"), join(layout.workDir("zookeeper"), "client.pem")];
    write("machine/zookeeper/data/version-2/log.1", "old");
    symlinkSync(secret, link);
    await start("zookeeper", "-cp", program);
    expect(run('id -u; cat "$DIR"/zookeeper/data/*/log.1')).toBe(`${daemonUids.zookeeper}\nold`);
    for (const name of ["data", "data/version-2"])
      expect(() => run(`cd "$DIR/zookeeper"; mv ${name} moved`)).toThrow(/not permitted|denied/);
    await expect(readRegularFile(link)).rejects.toThrow("not a regular file");
    await writeIfChanged(link, "key");
    expect([statSync(link).uid, statSync(secret).uid]).toEqual([daemonUids.zookeeper, 0]);
  });
});
