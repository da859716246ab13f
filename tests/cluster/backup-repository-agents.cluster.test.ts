// @module-tag slow
// A real agent and Marathon with an append-only repository that loses files.
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { backupServers } from "../support/backup-servers.ts";
import { startCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { runProgram, start } from "../support/program.ts";
import { freePorts } from "../support/scratch.ts";

test("a backup fails until the repair, and the manual's commands restore the next one", { timeout: 600_000 }, async (context) => {
  need(context, "root", "restic", "rclone");
  const cluster = await startCluster("repository", []);
  onTestFinished(() => cluster.stop());
  const [dir, [port]] = [cluster.directory, await freePorts(1)];
  const [url, served] = [`http://127.0.0.1:${port}`, `${dir}/served/prod`];
  const values = { ...(await backupServers.rest(dir)), passphrase: "p", schedule: "off" };
  const marathon = start("marathon", [
    ...[
      `--master=${cluster.masterAddress}`,
      "--http_address=127.0.0.1",
      `--http_port=${port}`,
      "--hostname=127.0.0.1",
      `--data_dir=${dir}/marathon`,
    ],
    ...Object.entries(values).map(([name, value]) => `--backup_${name}=${value}`),
  ]);
  onTestFinished(async () => void (await marathon.stop("SIGKILL")));
  await eventually("Marathon is registered", async () => (await json<{ frameworkId?: string }>(`${url}/v2/info`)).frameworkId);
  const container = { type: "MESOS", volumes: [{ containerPath: "mount", named: { name: "data" } }] };
  await json(`${url}/v2/apps`, {
    method: "POST",
    body: { id: "/shop/db", cmd: "touch mount/table; sleep 900", cpus: 0.1, mem: 32, container },
  });
  const sh = (script: string): string =>
    execFileSync("sh", ["-ec", script], {
      cwd: dir,
      encoding: "utf8",
      env: { PATH: process.env["PATH"], HOME: dir, RESTIC_PASSWORD: "p" },
    }).trim();
  const table = randomBytes(40 * 2 ** 20);
  writeFileSync(await eventually("the task runs", () => sh(`find ${dir}/agent -name table`) || undefined), table);
  const backUp = () =>
    runProgram("mesolite", ["volumes", "backup", "/shop/db"], { env: { MESOLITE_MARATHON: url }, timeoutMs: 200_000 });
  const manual =
    /^restic -r .* restore .*/m.exec(readFileSync(new URL("../../docs/reference/backups.md", import.meta.url), "utf8"))?.[0] ??
    "";
  async function expectRestorableBackup(): Promise<void> {
    const { status, output } = await backUp();
    expect(status, output).toBe(0);
    rmSync(`${dir}/out`, { recursive: true, force: true });
    sh(manual.replace("/mnt/nfs/backups", `${served} --no-cache --no-lock`));
    expect(readFileSync(`${dir}/${manual.split(" ").at(-1)}/table`).equals(table)).toBe(true);
  }
  await expectRestorableBackup();

  sh(`rm $(ls -S ${served}/data/*/* | head -1)`);
  const snapshots = readdirSync(`${served}/snapshots`);
  expect(await backUp()).toMatchObject({ status: 1, output: expect.stringMatching(/damaged: the pack \w+ is missing/) });
  expect(readdirSync(`${served}/snapshots`)).toEqual(snapshots);
  const damage = async () => (await json<{ damage?: string }>(`${url}/v2/volume-backups`)).damage;
  await expect.poll(damage, { timeout: 200_000 }).toMatch(/has been repaired.*cannot be restored/);
  await expectRestorableBackup();
  await expect.poll(damage, { timeout: 200_000 }).not.toContain("cannot be restored");

  sh(`rm ${served}/index/*`);
  await expectRestorableBackup();
  // This repair leaves a parent snapshot whose loss Marathon does not know of.
  sh(`find ${served}/data -size +1M -delete; restic -r ${served} rebuild-index`);
  await expectRestorableBackup();
});
