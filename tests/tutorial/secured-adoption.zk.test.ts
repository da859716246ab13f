// Adopts a cluster of the last release that has TLS, passwords, artifacts, a second framework and a dead agent.
import { randomBytes } from "node:crypto";
import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { parseInitOutput, type TestMachine } from "../support/machines/cluster-machines.ts";
import { need } from "../support/needs.ts";
import { adminCurl, adopt, adoptCommand, blockOf, openMachines, retry, tasksAt, waitMs } from "./adoption-steps.ts";

const scheduler = `import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { Scheduler, task } from "mesolite/sdk";
const id = existsSync("id") ? readFileSync("id", "utf8") : undefined;
const scheduler = new Scheduler({
  master: process.env.MESOS_MASTERS,
  credential: { principal: process.env.MESOS_PRINCIPAL, secret: process.env.MESOS_SECRET },
  framework: { name: "batch", id, checkpoint: true },
  queue: true,
  onUpdate: ({ state }) => console.log(state),
});
scheduler.submit(task({ name: "job", command: id ? "true" : "exec sleep 7001", cpus: 0.1, memMiB: 32 }));
writeFileSync("id", await scheduler.start());`;

const store = (size: number): string =>
  JSON.stringify({
    id: "/store",
    cmd: "cat note >> data/notes; exec sleep 7002",
    cpus: size / 100,
    mem: 32,
    fetch: [{ uri: "artifact:///note" }],
    container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size } }] },
  });

test(
  "a secured cluster of the last release is adopted, after a first attempt was undone",
  { tags: ["slow"], timeout: 1_200_000 },
  async (context) => {
    need(context, "root", "netns", "zookeeper");
    const { m1, w1, w2 } = await openMachines(["m1", "w1", "w2"], "6dfa721d8");
    const zk = `zk://keeper:sesame@${m1.ip}:2181`;
    m1.write("key", randomBytes(32));
    await m1.run(`printf 'dataDir=/var/lib/zookeeper\\nclientPort=2181\\nadmin.enableServer=false\\n' > /etc/zookeeper/conf/zoo.cfg
    echo 1 > /var/lib/zookeeper/myid; /usr/share/zookeeper/bin/zkServer.sh start
    mesolite certs /tmp/tls --host ${m1.ip} ${w1.ip} ${w2.ip}
    printf 'ann a\\nagent b\\nscheduler c\\nBatch_1 d\\n' > credentials; printf c > secret; mkdir /var/lib/files; echo hello > /var/lib/files/note
    ln -s /run/npm/lib/node_modules .`);
    const withTls = (name: string): string => `set -a; . /tmp/tls/${name}.env;`;
    const startLeaders = (): void => {
      m1.start(`${withTls("master")} exec mesos-master --zk=${zk}/mesos --quorum=1 --work_dir=/var/lib/mesos --ip=${m1.ip} --no-hostname_lookup \\
      --credentials=$PWD/credentials --authenticate_agents --authenticate_http_frameworks --authenticate_http_readonly --weights=apps=3`);
      m1.start(`${withTls("marathon")} exec marathon --master ${zk}/mesos --zk ${zk}/apps --hostname ${m1.ip} --framework_name apps --mesos_role apps \\
      --mesos_authentication_principal scheduler --mesos_authentication_secret_file secret --secret_key_file key --artifact_store file:///var/lib/files`);
    };
    const startAgent = (machine: TestMachine): void => {
      cpSync(m1.pathOf("/tmp/tls"), machine.pathOf("/tmp/tls"), { recursive: true });
      machine.write("credential", "agent b");
      machine.start(`${withTls("agent")} exec mesos-slave --master=${zk}/mesos --work_dir=/var/lib/mesos --ip=${machine.ip} --no-hostname_lookup \\
      --credential=$PWD/credential --resources='cpus:4;cpus(spare):1;mem:1024'`);
    };
    startLeaders();
    startAgent(w1);
    const oldUrl = `http://${m1.ip}:8080`;
    m1.write("store.json", store(10));
    m1.write("scheduler.mjs", scheduler);
    await retry(m1, `curl -fsS ${oldUrl}/v2/apps`);
    await m1.run(`mesolite apply store.json --marathon ${oldUrl}`);
    startAgent(w2);
    m1.write(
      "web.json",
      JSON.stringify({
        id: "/web",
        cmd: "exec sleep 7003",
        cpus: 0.1,
        mem: 32,
        instances: 2,
        constraints: [["hostname", "UNIQUE"]],
      }),
    );
    await m1.run(`mesolite apply web.json --marathon ${oldUrl}`);
    const tasks = await tasksAt(m1, `curl -fsS ${oldUrl}`);
    for (const machine of [m1, w1]) await machine.install();

    const first = parseInitOutput(await adopt(m1));
    expect(await m1.run(`${blockOf("adopt.md", "--undo")} --yes`)).toContain("is undone");
    await expect(w1.run(adoptCommand(w1, first.agentToken))).rejects.toThrow("No master in the join token responds");
    await w2.powerOff();
    await m1.install("6dfa721d8");
    startLeaders();
    expect(await tasksAt(m1, `curl -fsS ${oldUrl}`)).toEqual(tasks);
    await retry(m1, `curl -fsS --cacert /tmp/tls/ca.pem -u ann:a https://${m1.ip}:5050/state | grep -q '"activated_slaves":1'`);
    await m1.install();
    const batch = m1.start(
      `${withTls("agent")} MESOS_MASTERS=https://${m1.ip}:5050 MESOS_PRINCIPAL=Batch_1 MESOS_SECRET=d exec node scheduler.mjs`,
    );
    await batch.waitForOutput("TASK_RUNNING", waitMs);
    const processIds = (): Promise<string> => w1.run("pgrep -xf 'sleep 700[123]'");
    const pids = await processIds();
    expect(pids.match(/\d+/g)).toHaveLength(3);

    const output = await adopt(m1);
    await batch.stop("SIGKILL");
    expect(output).toContain("The old passwords stop working: Batch_1, agent, ann, scheduler");
    expect(output).not.toContain("sesame");
    const { agentToken, password } = parseInitOutput(output);
    const curl = `${adminCurl(m1, password)} https://${m1.ip}`;
    await adopt(w1, agentToken);
    await expect(m1.run(`curl -fsS --cacert ${m1.dir}/ca.pem -u ann:a https://${m1.ip}:5050/state`)).rejects.toThrow("401");
    await expect(m1.run("mesolite init --adopt --undo --yes")).rejects.toThrow("Other machines have joined: w1");
    await expect(w1.run("mesolite join --adopt --undo --yes")).rejects.toThrow("cannot be undone");

    // The same command restarts the machine. The agent then reports the frameworks to a master that has not seen them.
    await m1.member?.stop();
    await adopt(m1);
    await m1.run(output.match(/(?<=sudo )mesolite (user add|framework config).*/g)?.join("\n") ?? "false");
    await m1.start(". batch-1-config/env.sh; exec node scheduler.mjs").waitForOutput("TASK_FINISHED", waitMs);
    expect(await tasksAt(m1, `${curl}:8443`)).toEqual(tasks);
    expect(await processIds()).toBe(pids);
    expect(await m1.json(`${curl}:5050/weights`)).toEqual([{ role: "apps", weight: 3 }]);

    expect((await m1.attempt("mesolite cluster status")).output).toContain(`adoption: ${w2.ip}.`);
    await m1.run(`mesolite drain ${w2.ip} --gone --yes`);
    await retry(m1, "pgrep -xf 'sleep 7003'");
    expect((await m1.attempt("mesolite cluster status")).output).not.toContain("adoption");

    const reservedMiB = async (): Promise<number | undefined> => {
      const { slaves } = await m1.json<{ slaves: { reserved_resources: { apps?: { disk: number } } }[] }>(
        `${curl}:5050/slaves?slave_id=${tasks[0]?.slaveId}`,
      );
      return slaves[0]?.reserved_resources.apps?.disk;
    };
    m1.write("store.json", store(20));
    await m1.run("mesolite apply store.json");
    await expect.poll(() => w1.run("cat /var/lib/mesos/volumes/roles/apps/*/notes")).toBe("hello\nhello\n");
    expect(await reservedMiB()).toBe(20);
    await m1.run("mesolite remove /store --volumes --yes");
    await expect.poll(reservedMiB).toBeUndefined();
  },
);
