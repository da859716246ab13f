// Moves, backups and restores under faults, on machines from `init` and `join`. The tests share one cluster, and run in this order.
import { mkdirSync } from "node:fs";
import type { Volume, VolumeBackup } from "@mesolite/api";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { openTestMachines, parseInitOutput, type TestMachine, type TestMachines } from "../support/machines/cluster-machines.ts";
import { onMachineWith } from "../support/needs.ts";
import { startS3Server } from "../support/s3-server.ts";
import { scratchDir } from "../support/scratch.ts";

const names = ["m1", "m2", "rescue", "storage", "laptop"] as const;
type Name = (typeof names)[number];

const { beforeAll, afterAll } = onMachineWith("root", "netns", "cgroups", "zookeeper", "restic", "micromamba", "python3");
const on = {} as Record<Name, TestMachine>;
const directory = "/run/nfs/backups";
let scratch: ReturnType<typeof scratchDir> | undefined;
let machines: TestMachines<Name> | undefined;
let s3: Awaited<ReturnType<typeof startS3Server>> | undefined;
let login = "";
const passwords: Record<string, string> = {};

const as = (user: string) => (words: string) => on.laptop.run(`MESOLITE_CONTEXT=${user} mesolite ${words}`);
const [admin, ann, bob] = [as("admin"), as("ann"), as("bob")];
const json = <T>(words: string): Promise<T> => on.laptop.json(`MESOLITE_CONTEXT=ann mesolite ${words} --json`);
const poll = <T>(read: () => Promise<T>) => expect.poll(read, { interval: 500, timeout: 60_000 });
const inApp = (script: string, app = "/shop/db"): Promise<string> => ann(`exec ${app} -- sh -ec 'cd data; ${script}'`);
const logIn = (user: string): Promise<string> =>
  eventually(`${user} logs in`, () =>
    on.laptop.run(`echo ${passwords[user]} | ${login} --name ${user} --principal ${user} --password-stdin`),
  );

/** The app appends consecutive numbers to a file. */
function deploy(id: string, volume: object, user = ann): Promise<string> {
  const cmd =
    "touch data/log; n=$(wc -l < data/log | tee data/start); while :; do n=$((n + 1)); echo $n >> data/log; sleep 0.2; done";
  const container = { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", ...volume }] };
  return user(`apply - <<'JSON'\n${JSON.stringify({ id, cmd, cpus: 0.5, mem: 256, container })}\nJSON`);
}

async function current(app = "/shop/db") {
  const volume = await eventually(`${app} uses a volume`, async () =>
    (await json<Volume[]>(`volumes ${app}`)).find(({ state }) => state === "in-use"),
  );
  const machine = on[volume.machine as Name];
  const path = (await machine.run(`find ${machine.dir} -path '*/volumes/roles/*' -name '${volume.persistenceId}'`)).trim();
  return { id: volume.id, machine, other: machine === on.m1 ? on.m2 : on.m1, path };
}

async function moveTo(machine: Name, app = "/shop/db"): Promise<void> {
  if ((await current(app)).machine !== on[machine]) await ann(`volumes move ${app} --to ${machine} --yes`);
}

const writeData = (mib: number, file = "big"): Promise<string> =>
  inApp(`head -c ${mib}M /dev/urandom > ${file}; md5sum big* > sums`);

async function expectOneWriter(): Promise<void> {
  const grows = "n=$(wc -l < log); sleep 1; cp log copy; m=$(wc -l < copy); test $m -gt $n; seq $m | cmp - copy";
  await poll(() => inApp(`${grows}; md5sum -c sums`)).toContain("big: OK");
  expect(await json("ps /shop/db")).toMatchObject([{ state: "running" }]);
}

/** Runs a command over a slow link, and causes the fault while the sender is sending the data. */
async function interrupted(words: string, sender: TestMachine, fault: () => unknown): Promise<string> {
  await sender.run("tc qdisc add dev eth0 root tbf rate 24mbit burst 64k latency 50ms");
  const command = ann(words);
  command.catch(() => {});
  try {
    const sent = async (): Promise<number> => Number(/Sent (\d+)/.exec(await sender.run("tc -s qdisc show dev eth0"))?.[1]);
    await eventually("the transfer is in progress", async () => (await sent()) > 3e6, 60_000);
    await fault();
  } finally {
    await sender.run("tc qdisc del dev eth0 root");
  }
  return command;
}

function step(title: string, run: () => Promise<void>): void {
  test(title, { tags: ["slow"], retry: 0, timeout: 400_000 }, async ({ onTestFailed }) => {
    onTestFailed(async () => {
      console.log(machines?.logTails());
      console.log((await on.laptop.attempt("export MESOLITE_CONTEXT=ann; mesolite volumes; mesolite volumes operations")).output);
    });
    await run();
  });
}

beforeAll(async () => {
  scratch = scratchDir("volume-faults");
  const nfs = { "/run/nfs": `${scratch.path}/nfs` };
  mkdirSync(nfs["/run/nfs"]);
  machines = await openTestMachines({ directory: scratch.path, names, mounts: { m1: nfs, m2: nfs, rescue: nfs }, diskGiB: 4 });
  Object.assign(on, machines.byName);
  await Promise.all([on.m1, on.m2, on.rescue, on.laptop].map((machine) => machine.install()));
  await on.m1.setUp("init");
  const welcome = await eventually("init prints the password", () => parseInitOutput(on.m1.member?.output() ?? ""));
  [login, passwords["admin"]] = [welcome.login, welcome.password];
  await Promise.all([on.m2.setUp(`join ${welcome.agentToken}`), logIn("admin")]);
  for (const [user, group] of Object.entries({ ann: "/shop", bob: "/blog" })) {
    const add = `MESOLITE_CONTEXT=admin mesolite user add ${user} --role deployer --group ${group} --json`;
    passwords[user] = (await on.laptop.json<{ password: string }>(add)).password;
    await logIn(user);
  }
  await deploy("/shop/db", { named: { name: "orders" } });
  await writeData(40);
}, 400_000);

afterAll(async () => {
  await s3?.stop();
  await machines?.close();
  scratch?.remove();
});

for (const victim of ["the source agent", "the target agent", "Marathon"])
  step(`a move survives the crash of ${victim}`, async () => {
    const { machine, other, path } = await current();
    const kill = (): void =>
      victim === "Marathon"
        ? on.m1.signal("marathon", "SIGKILL")
        : (victim === "the source agent" ? machine : other).signal("agent", "SIGKILL");
    expect(await interrupted(`volumes move /shop/db --to ${other.name} --yes`, machine, kill)).toContain("Moved");
    const moved = await current();
    expect(moved.machine.name).toBe(other.name);
    const oldLog = await machine.run(`cat '${path}/log'`);
    await expectOneWriter();
    expect(await machine.run(`cat '${path}/log'`)).toBe(oldLog);
    // The first line that the new task wrote follows the last one of the old task.
    expect(Number(await inApp("cat start"))).toBe(oldLog.split("\n").length - 1);
  });

step("a move fails if the target's disk fills up, and works when there is space again", async () => {
  await moveTo("m1");
  const move = "volumes move /shop/db --to m2 --yes";
  const filler = "/var/lib/mesolite/filler";
  const fill = () => on.m2.run(`fallocate -l 4G ${filler} || truncate -s -5M ${filler}`);
  try {
    await expect(interrupted(move, on.m1, fill)).rejects.toThrow(/failed: .*(full|space)/);
    await expectOneWriter();
    expect((await current()).machine.name).toBe("m1");
  } finally {
    await on.m2.run(`rm -f ${filler}`);
  }
  await poll(() => ann(move)).toContain("Moved");
  await expectOneWriter();
});

step("a shared directory becomes the repository, but not with a wrong passphrase", async () => {
  await expect(ann("volumes backup /shop/db")).rejects.toThrow("config set backup.repository");
  await on.m1.run("RESTIC_PASSWORD=another restic init --repo /run/nfs/other");
  await expect(admin("config set backup.repository=/run/nfs/other backup.passphrase=mistaken")).rejects.toThrow(/is wrong/);
  await admin(`config set backup.repository ${directory}`);
  expect(await ann("volumes backup /shop/db")).toContain("Saved");
  expect(await ann("volumes")).toMatch(/in-use.* (ago|now)/);
});

step("a restore with --at brings back owners, attributes and links, and follows no link", async () => {
  const { machine, path } = await current();
  await machine.run(`mkdir /root/outside; echo private > /root/outside/host-file; cd '${path}'; mkdir kept; cd kept
    ln -s /root/outside absolute; ln -s ${"../".repeat(12)}root/outside/host-file relative
    echo first > file; ln file hard; chown -h 1234:5678 file absolute; chmod 2750 file
    python3 -c 'import os; os.setxattr("file", "user.color", b"blue")'`);
  const describe = async (): Promise<string> => {
    const now = await current();
    return now.machine.run(`cd '${now.path}/kept'; stat -c '%N %u:%g %a %h' .. * /root/outside; cat file /root/outside/*
      python3 -c 'import os; print(os.getxattr("file", "user.color"))'`);
  };
  const before = await describe();
  await ann("volumes backup /shop/db");
  // The time as a user copies it from the list.
  const time = /\d\S+Z/.exec(await ann("volumes backups /shop/db"))?.[0];
  await machine.run(`echo second > '${path}/kept/file'`);
  await ann("volumes backup /shop/db");
  await expect(ann("volumes restore /shop/db --yes --at 2001-01-01T00:00")).rejects.toThrow("The oldest is from");
  await ann(`volumes restore /shop/db --yes --at ${time}`);
  expect(await describe()).toBe(before);
  await ann("volumes restore /shop/db --yes");
  expect(await describe()).toBe(before.replace("first", "second"));
  const files = await on.m1.run(
    `restic -r ${directory} -p ${on.m1.dir}/private/backup-passphrase ls --no-lock --tag target=/shop/orders latest`,
  );
  expect(files).toContain("kept/absolute");
  expect(files).not.toContain("host-file");
  await expectOneWriter();
});

step("another team can neither list nor restore the backups", async () => {
  await deploy("/blog/db", { named: { name: "orders", backup: { enabled: false } } }, bob);
  const [backup] = await json<VolumeBackup[]>("volumes backups /shop/db");
  expect(backup?.target).toBe("/shop/orders");
  for (const list of ["backups", "backups /shop/db", "operations"])
    expect(JSON.parse(await bob(`volumes ${list} --json`))).toEqual([]);
  for (const source of ["--from /shop/db", "--from /shop/orders", `--from ${(await current()).id}`, `--backup ${backup?.id}`])
    await expect(bob(`volumes restore /blog/db --yes ${source}`)).rejects.toThrow("There is no backup");
  await expect(bob("volumes restore /shop/db --yes")).rejects.toThrow("is neither a volume nor an app");
});

step("an S3 server that goes away fails backups and restores, and the app continues", async () => {
  s3 = await startS3Server(`${on.storage.root}/s3`, { host: on.storage.host });
  await admin(`config set ${s3.settings.join(" ")} backup.schedule=off`);
  await ann("volumes backup /shop/db");
  const { id, machine } = await current();
  const [backup, restore] = ["volumes backup /shop/db --timeout 90secs", "volumes restore /shop/db --yes --timeout 90secs"];
  const unreachable = "Cannot reach the backup repository";
  const disconnect = (): void => on.storage.setLink(false);
  onTestFinished(() => on.storage.setLink(true));

  await writeData(20, "big2"); // The upload takes long enough to be interrupted.
  await expect.soft(interrupted(backup, machine, disconnect)).rejects.toThrow(unreachable);
  await expectOneWriter();
  for (const words of [backup, restore]) await expect(ann(words)).rejects.toThrow(unreachable);
  on.storage.setLink(true);
  await poll(() => ann(backup)).toContain("Saved");
  await expect(interrupted(restore, on.storage, disconnect)).rejects.toThrow(unreachable);
  await expectOneWriter();
  expect((await current()).id).toBe(id);
});

step("the apps of a removed machine wait for a restore, and do not start empty", async () => {
  await admin(`config set backup.repository ${directory}`);
  await s3?.stop();
  await deploy("/shop/queue", { persistent: { size: 20 } });
  const apps = ["/shop/db", "/shop/queue"];
  for (const app of apps) {
    await moveTo("m2", app);
    await inApp(`echo ${app} > name`, app);
    await ann(`volumes backup ${app}`);
  }
  await on.m2.powerOff();
  await poll(() => admin("cluster remove m2 --yes")).toContain("m2");
  for (const app of apps) await poll(() => ann(`explain ${app} || true`)).toContain("mesolite volumes restore");
  await deploy("/shop/cache", { persistent: { size: 20 } }); // Marathon has had offers from the remaining machine.
  for (const app of apps) {
    expect(await json(`ps ${app}`)).not.toContainEqual(expect.objectContaining({ state: "running" }));
    await ann(`volumes restore ${app} --yes`);
    expect(await inApp("cat name", app)).toBe(`${app}\n`);
  }
  await expectOneWriter();
});

step("init --restore brings back apps and data, also of an app that was first saved just before the loss", async () => {
  const passphrase = (await admin("backup --show-passphrase 2>/dev/null")).trim();
  await deploy("/shop/new", { named: { name: "new-files" } });
  await inApp("echo /shop/new > name", "/shop/new");
  await ann("volumes backup /shop/new");
  await on.m1.powerOff();

  const init = `init --restore ${directory} --passphrase-file passphrase`;
  on.rescue.write("passphrase", "a mistaken one");
  await expect(on.rescue.setUp(init)).rejects.toThrow("The passphrase is wrong");
  on.rescue.write("passphrase", passphrase);
  await on.rescue.setUp(init);
  await on.rescue.run("mesolite user resume --all");
  login = login.replace(on.m1.ip, on.rescue.ip);
  await on.laptop.run("rm -r .config/mesolite");
  await logIn("ann");
  expect.soft(await ann("volumes")).toContain("/shop/new");
  for (const app of ["/shop/db", "/shop/queue", "/shop/new"]) await poll(() => inApp("cat name", app)).toBe(`${app}\n`);
  await expectOneWriter();
  // An app without a backup waits for its machine, which is only unreachable, and gets no empty volume.
  expect(await json("volumes /shop/cache")).toMatchObject([{ machine: "m1" }]);
});
