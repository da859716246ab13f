// Backups and exports of a volume that a task keeps writing to, read back with plain restic and tar.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterAll, describe, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { onMachineWith } from "../support/needs.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts } from "../support/scratch.ts";

/** Counts in the first and the last file, so `a` is never more than one ahead. Writes to mapped files leave no trace in their times. */
const counter = `
import mmap, os, sys, time
os.chdir("data")
def mapped(name, size):
    open(name, "ab").write(b"" if os.path.exists("pid") else bytes(size))
    return mmap.mmap(os.open(name, os.O_RDWR), 8)
a, z = mapped("a", 8), mapped("z", 8)
cold, hot = int(sys.argv[1]), int(sys.argv[2])
for i in range(cold): open(f"m{i}", "wb").write(b"x" * 2**20)
busy = open("busy", "wb", 0); busy.write(b"x" * 2**20 * hot)
open("pid", "w").write(str(os.getpid()))
for n in range(1, 10**6):
    a[:] = z[:] = n.to_bytes(8, "little")
    os.pwrite(busy.fileno(), a[:], 0)
    time.sleep(0.001)
`;
const passphrase = "correct horse battery";

describe.for([
  { disk: "the host's file system", tags: [] },
  { disk: "XFS", tags: ["slow"] },
])("on $disk", ({ disk, tags }) => {
  let cluster: TestCluster;
  let marathon: Program;
  let url = "";

  onMachineWith("root", "restic").beforeAll(async () => {
    cluster = await startCluster("consistent", [], (directory) => {
      if (disk !== "XFS") return () => {};
      mkdirSync(`${directory}/agent`);
      execFileSync("sh", ["-ec", "truncate -s 8G disk; mkfs.xfs -q disk; mount -o loop disk agent"], { cwd: directory });
      return () => void execFileSync("umount", ["--lazy", `${directory}/agent`]);
    });
    const [port] = await freePorts(1);
    url = `http://127.0.0.1:${port}`;
    marathon = start("marathon", [
      ...[`--master=${cluster.masterAddress}`, "--http_address=127.0.0.1", `--http_port=${port}`, "--hostname=127.0.0.1"],
      ...[`--data_dir=${cluster.directory}/marathon`, `--backup_repository=${cluster.directory}/repository`],
      ...[`--backup_passphrase=${passphrase}`, "--backup_schedule=off", "--min_revive_offers_interval=200"],
    ]);
    await eventually("Marathon is registered", async () => (await json<{ frameworkId?: string }>(`${url}/v2/info`)).frameworkId);
  });

  afterAll(async () => {
    await marathon?.stop("SIGKILL");
    await cluster?.stop();
  });

  const attempt = (...args: string[]) => runProgram("mesolite", args, { env: { MESOLITE_MARATHON: url }, timeoutMs: 100_000 });
  async function mesolite(...args: string[]): Promise<string> {
    const { status, output } = await attempt(...args);
    expect(status, output).toBe(0);
    return output;
  }
  const onlyEntry = (directory: string): string => `${directory}/${readdirSync(directory)[0]}`;
  const count = (directory: string, name = "a"): number => readFileSync(`${directory}/${name}`).readUInt32LE();
  const expectCounting = (live: string) => expect.poll(() => count(live)).toBeGreaterThan(count(live));
  const untilPaused = (live: string) =>
    expect
      .poll(() => readFileSync(`/proc/${readFileSync(`${live}/pid`, "utf8")}/stat`, "utf8"), { interval: 2 })
      .toContain(") T ");

  /** Returns the directory of the volume. */
  async function deploy(id: string, coldMiB: number, hotMiB: number, backup = {}): Promise<string> {
    const container = { type: "MESOS", volumes: [{ containerPath: "data", persistent: { backup } }] };
    const cmd = `exec /usr/bin/python3 -c '${counter}' ${coldMiB} ${hotMiB}`;
    await json(`${url}/v2/apps`, { method: "POST", body: { id, cmd, cpus: 0.1, mem: 200, container } });
    return eventually("the task has counted for a while", () => {
      const live = onlyEntry(`${cluster.directory}/agent/volumes/roles/${id}`);
      return count(live) > (coldMiB > 0 ? 2_500 : 100) && live;
    });
  }

  async function backUpAndRead(id: string): Promise<string> {
    const snapshot = /as backup (\w+)/.exec(await mesolite("volumes", "backup", id))?.[1] ?? "";
    const target = mkdtempSync(`${cluster.directory}/restored-`);
    const env = { ...process.env, RESTIC_PASSWORD: passphrase, RESTIC_REPOSITORY: `${cluster.directory}/repository` };
    execFileSync("restic", ["restore", "--no-cache", "--no-lock", snapshot, "--target", target], { env });
    return onlyEntry(`${target}/volumes`);
  }

  function expectOneMoment(directory: string, notBefore: number): void {
    expect(count(directory)).toBeGreaterThanOrEqual(notBefore);
    for (const name of ["z", "busy"]) expect([0, 1], name).toContain(count(directory) - count(directory, name));
  }

  test.for([
    ["quiet", 40, 0, 2],
    ["busy", 0, 40, 1],
  ] as const)("backups of a %s volume are from one moment", { tags }, async ([id, coldMiB, hotMiB, backups]) => {
    const live = await deploy(id, coldMiB, hotMiB);
    for (let round = 0; round < backups; round++) {
      const before = count(live);
      expectOneMoment(await backUpAndRead(id), before);
    }
    await expectCounting(live);
  });

  test("an export runs the commands, and an import of half of it changes nothing", { tags }, async () => {
    const live = await deploy("small", 0, 1, { before: "echo dumped > data/dump", after: "rm data/dump" });
    const directory = mkdtempSync(`${cluster.directory}/exported-`);
    await mesolite("volumes", "export", "small", `${directory}.tar`);
    execFileSync("tar", ["-C", directory, "-xf", `${directory}.tar`]);
    expectOneMoment(directory, 100);
    expect([readdirSync(directory).includes("dump"), readdirSync(live).includes("dump")]).toEqual([true, false]);
    writeFileSync(`${directory}.half`, readFileSync(`${directory}.tar`).subarray(0, 500_000));
    expect(await attempt("volumes", "import", "small", `${directory}.half`, "--yes")).toMatchObject({ status: 1 });
    expect((await attempt("volumes", "import", "small", `${directory}.tar`)).output).toContain("add --yes");
    await expectCounting(live);
    await mesolite("volumes", "import", "small", `${directory}.tar`, "--yes");
    expect(await mesolite("volumes", "small")).toContain("old copy");
  });

  test("a failing command fails the backup, and the command after it still runs", { tags }, async () => {
    const live = await deploy("locked", 0, 0, { before: "echo no lock >&2; exit 7", after: "touch data/unlocked" });
    expect(await attempt("volumes", "backup", "locked")).toMatchObject({
      status: 1,
      output: expect.stringMatching(/backup.before failed.*7/),
    });
    expect(readdirSync(live)).toContain("unlocked");
    expect(await mesolite("volumes", "backups", "locked")).toContain("There are no backups");
  });

  test.for(["SIGKILL", "SIGSTOP"] as const)("a pause ends although the agent gets %s", { tags: ["slow"] }, async (signal) => {
    const id = signal.toLowerCase();
    const live = await deploy(id, 40, 30, { maxPauseSeconds: 3 });
    const saved = attempt("volumes", "backup", id);
    await untilPaused(live);
    process.kill(cluster.agent.pid, signal);
    await expectCounting(live);
    if (signal === "SIGKILL") await cluster.startAgent();
    else process.kill(cluster.agent.pid, "SIGCONT");
    expect((await saved).output).toContain(signal === "SIGKILL" ? "as backup" : "within a pause of 3 s");
  });

  test("an agent that crashes during the pause resumes the task, and the backup is repeated", { tags }, async () => {
    const live = await deploy("crash", 0, 1);
    const saved = backUpAndRead("crash");
    await untilPaused(live);
    cluster.killAgent();
    await cluster.startAgent();
    expectOneMoment(await saved, 100);
    await expectCounting(live);
  });
});
