// `mesolite volume-disk` on a machine whose apps keep writing, with power cuts that lose unsynchronized data.
import { execFileSync } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { openTestMachines } from "../support/machines/cluster-machines.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";

/** Acknowledges each durable number outside the volume. */
const counter = (data: string, acks: string): string => `trap 'echo > ${data}/stopped; exit' TERM
  while :; do n=$(date +%s%N) && echo $n >> ${data}/numbers && sync ${data}/numbers ${data} && echo $n >> ${acks}; sleep 0.2; done`;
const persistent = { containerPath: "data", mode: "RW", persistent: {} };
const apps = [
  { id: "command", cmd: counter("data", "/tmp/acks/command"), container: { type: "MESOS", volumes: [persistent] } },
  {
    id: "docker",
    cmd: counter("/data", "/acks/docker"),
    container: {
      type: "DOCKER",
      docker: { image: "box:1" },
      volumes: [
        persistent,
        { containerPath: "/data", hostPath: "data", mode: "RW" },
        { containerPath: "/acks", hostPath: "/tmp/acks", mode: "RW" },
      ],
    },
  },
];

test.for(["file", "device"])("the volumes move to XFS on a %s", { tags: ["slow"], timeout: 600_000 }, async (kind, context) => {
  need(context, "root", "restic");
  const scratch = scratchDir("volume-disk");
  const onHost = (script: string): string => execFileSync("sh", ["-ec", script], { cwd: scratch.path, encoding: "utf8" }).trim();
  const machines = await openTestMachines({ directory: scratch.path, names: ["m1"], diskGiB: 6 });
  const device = onHost("truncate -s 1G device; losetup --find --show device");
  onTestFinished(async () => {
    await machines.close();
    onHost(`losetup --detach ${device}`);
    scratch.remove();
  });
  const { m1 } = machines.byName;
  const volumes = `${m1.dir}/agent/volumes`;
  const start = async (): Promise<void> => {
    await m1.startEngine();
    await m1.setUp("init", "--marathon.backup_repository=/tmp/repository --marathon.backup_passphrase=correct-horse-battery");
  };
  const cutPower = async (whileOff = ":"): Promise<void> => {
    await m1.powerOff();
    await m1.boot();
    await m1.run(whileOff);
    await start();
  };
  const succeeds = (script: string) => eventually(script, () => m1.run(`sleep 0.3; ${script}`).then(() => true), 120_000);
  const expectAllWrites = async (fileSystem: string): Promise<void> => {
    await m1.run("touch since");
    for (const { id } of apps) await succeeds(`[ /tmp/acks/${id} -nt since ]`);
    const lost = `sort /tmp/acks/* > acked; cat ${volumes}/roles/*/*/numbers | tr -d '\\0' | sort | comm -23 acked -`;
    expect(await m1.run(`${lost}; findmnt -no FSTYPE -T ${volumes} | tail -1`)).toBe(`${fileSystem}\n`);
  };
  const expectRefusal = (options: string, text: string) =>
    expect(m1.run(`mesolite volume-disk ${options}`)).rejects.toThrow(text);

  await m1.install();
  await start();
  await m1.run(`mkdir -m 777 /tmp/acks; programs='/bin/sh /bin/date /bin/sync /bin/sleep'
    tar -ch $programs $(ldd $programs | grep -o '/lib[^ ]*' | sort -u) | docker import - box:1`);
  for (const app of apps) {
    m1.write("app.json", JSON.stringify({ ...app, cpus: 0.1, mem: 64, maxLaunchDelaySeconds: 2 }));
    await m1.run("mesolite apply app.json");
  }
  const target = kind === "file" ? "--size 1G" : `--device ${device}`;
  await expectRefusal(target, "add --yes");
  await expectRefusal("--yes --size 100MB", "too small");
  await expectRefusal("--yes --size 1TB", "not enough disk space");
  for (const fill of [`mkfs.ext4 -q ${device}`, `echo raw > ${device}`]) {
    await m1.run(fill);
    await expectRefusal(`--yes --device ${device}`, "contains data");
    await m1.run(`wipefs --all ${device} && dd if=/dev/zero of=${device} bs=1M count=1`);
  }
  await expectRefusal(`--yes ${target} 9< $(ls ${volumes}/roles/*/*/numbers | head -1)`, "still uses a volume");
  await expectAllWrites("ext4");

  await m1.start(`exec mesolite volume-disk --yes ${target}`).waitForOutput("Stopping the tasks", 60_000);
  await cutPower();
  await expectAllWrites("ext4");
  await m1.run(`rm -f ${volumes}/roles/*/*/stopped; mesolite volume-disk --yes ${target}`);
  await expectAllWrites("xfs");
  expect(await m1.run(`cat ${volumes}/roles/*/*/stopped`)).toBe("\n\n");
  if (kind === "file") expect(await m1.run(`losetup -nO DIO -j ${volumes}.xfs`)).toMatch(/^ *1\n$/);

  // A power cut just after the decision leaves this state.
  await cutPower(`rm -r ${volumes}; mv ${volumes}.old ${volumes}; sed -i s/done/switching/ ${m1.dir}/agent/volume-disk.json`);
  await expectAllWrites("xfs");
  onHost(`truncate -s 2G device; losetup --set-capacity ${device}`);
  expect(await m1.run(`mesolite volume-disk ${kind === "file" ? "--size 2G" : ""}`)).toMatch(/1\.\d GiB of 2 GiB/);
  await expectRefusal("--size 1G", kind === "file" ? "cannot shrink" : "already in");

  const [hide, show] =
    kind === "file"
      ? [`mv ${volumes}.xfs ${volumes}.away`, `mv ${volumes}.away ${volumes}.xfs; mesolite volume-disk`]
      : [`printf none > ${device}`, `printf XFSB > ${device}`];
  await cutPower(hide);
  // A task may have failed with the same words, but only if Marathon launched it before the agent's first report.
  for (const command of ["explain /command", "explain /docker", "doctor"])
    await succeeds(
      `mesolite ${command} | tr -s ' \\n' ' ' | grep -E '(cannot use|without disks): The volume disk is not mounted'`,
    );
  await m1.run(show);
  await expectAllWrites("xfs");

  // Docker has its own way to pause, which the watchdog must also end. The stopped member daemon cannot restart the agent.
  const killer = m1.start(`docker events --filter event=pause --since 1s | { read -r _; cd ${m1.dir}/run
    kill -STOP $(cut -d' ' -f1 member.pid); kill -KILL $(cut -d' ' -f1 agent.pid); echo killed; }`);
  const backup = m1.attempt("mesolite volumes backup /docker");
  await killer.waitForOutput("killed", 120_000);
  await expectAllWrites("xfs");
  m1.signal("member", "SIGCONT");
  m1.member?.child.kill("SIGCONT"); // nsenter stops together with its child.
  await backup;
  await succeeds("mesolite volumes backup /docker");

  const mount = /sudo (mount \S+ (\S+))/.exec(await m1.run("mesolite leave --force --yes"));
  await m1.run(`${mount?.[1]}; ls ${mount?.[2]}/roles/*/*/numbers`);
});
