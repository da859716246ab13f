/** The index survives the loss of the leading master and the leading Marathon, and the app can be updated afterwards. */
import { readFileSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { download } from "../../tests/examples/readme.ts";
import { eventually } from "../../tests/support/eventually.ts";
import { json } from "../../tests/support/http.ts";
import { need } from "../../tests/support/needs.ts";
import { type Program, repository, runProgram, start } from "../../tests/support/program.ts";
import { freePorts, scratchDir } from "../../tests/support/scratch.ts";
import { type Ensemble, startEnsemble } from "../../tests/zookeeper/ensemble.ts";

const scratch = scratchDir("elasticsearch-leaders");
const folder = scratch.path;
let ensemble: Ensemble | undefined;
const agents: { readonly program: Program; readonly flags: readonly string[] }[] = [];
const others: Program[] = [];

afterAll(async () => {
  for (const { program, flags } of agents) {
    await program.stop("SIGKILL");
    await start("mesos-agent", [...flags, "--recover=cleanup"]).exited(60_000);
  }
  for (const program of others) await program.stop("SIGKILL");
  await ensemble?.stop();
  scratch.remove();
});

test("an index survives the failover of the master and Marathon", async (context) => {
  need(context, "root", "maven", "zookeeper");
  await download("elasticsearch");
  ensemble = await startEnsemble(1);
  const zk = `zk://${ensemble.connectString}`;
  const [masterPort = 0, agentPort = 0, marathonPort = 0] = await freePorts(3);
  const addresses = [1, 2, 3].map((host) => `127.0.0.${host}`);

  const masters = new Map(
    addresses.map((ip, i) => [
      `master@${ip}:${masterPort}`,
      start("mesos-master", [
        `--work_dir=${folder}/master-${i}`,
        `--zk=${zk}/mesos`,
        "--quorum=2",
        `--ip=${ip}`,
        `--port=${masterPort}`,
        "--no-hostname_lookup",
      ]),
    ]),
  );
  others.push(...masters.values());
  for (const [i, ip] of addresses.slice(0, 2).entries()) {
    const flags = [
      `--work_dir=${folder}/agent-${i}`,
      `--runtime_dir=${folder}/run-${i}`,
      `--fetcher_cache_dir=${folder}/fetch-${i}`,
      `--master=${zk}/mesos`,
      `--ip=${ip}`,
      `--hostname=${ip}`,
      `--port=${agentPort}`,
      "--resources=cpus:4;mem:2048;disk:4096;ports:[30000-30999]",
    ];
    agents.push({ program: start("mesos-agent", flags), flags });
  }
  const startMarathon = (ip: string): Program => {
    const flags = [`--master=${zk}/mesos`, `--zk=${zk}/marathon`, `--hostname=${ip}`];
    const program = start("marathon", [...flags, `--http_address=${ip}`, `--http_port=${marathonPort}`]);
    others.push(program);
    return program;
  };
  const marathons = new Map(addresses.slice(0, 2).map((ip) => [`${ip}:${marathonPort}`, startMarathon(ip)]));
  const [marathon = ""] = marathons.keys();

  const apply = async (edition: string): Promise<void> => {
    const definition = JSON.parse(readFileSync(`${repository}/examples/elasticsearch/elasticsearch.json`, "utf8")) as object;
    const app = JSON.stringify({ ...definition, labels: { edition }, env: { MARATHON: `http://${marathon}` } });
    const line = `echo '${app}' | ${repository}/bin/mesolite apply --marathon http://${marathon} -`;
    const { status, output } = await runProgram("/bin/sh", ["-c", line], { timeoutMs: 900_000 });
    expect(status, output).toBe(0);
  };
  const ask = async <Answer>(path: string, body?: string): Promise<Answer> => {
    const { tasks } = await json<Tasks>(`http://${marathon}/v2/apps//elasticsearch/tasks`);
    const [{ host, ports }] = tasks as [Tasks["tasks"][number]];
    const answer = await fetch(`http://${host}:${ports[0]}${path}`, body === undefined ? {} : { method: "POST", body });
    return (await answer.json()) as Answer;
  };

  await eventually("a Marathon leads", () => json(`http://${marathon}/v2/leader`), 60_000);
  await apply("1");
  const books = readFileSync(`${repository}/examples/elasticsearch/books.ndjson`, "utf8");
  expect(await ask("/_bulk?refresh=true", books)).toMatchObject({ errors: false });

  const { leader: leadingMarathon } = await json<{ leader: string }>(`http://${marathon}/v2/leader`);
  const { pid: leadingMaster } = await json<{ pid: string }>(`http://${addresses[0]}:${masterPort}/state`);
  const before = await json<Tasks>(`http://${marathon}/v2/apps//elasticsearch/tasks`);
  await masters.get(leadingMaster)?.stop("SIGKILL");
  await marathons.get(leadingMarathon)?.stop("SIGKILL");
  startMarathon(leadingMarathon.split(":")[0] ?? "");
  await eventually(
    "another Marathon leads, under another master",
    async () => {
      const { leader } = await json<{ leader: string }>(`http://${marathon}/v2/leader`);
      const info = await json<{ marathon_config: { mesos_leader_ui_url: string } }>(`http://${marathon}/v2/info`);
      const isOld = info.marathon_config.mesos_leader_ui_url.includes(leadingMaster.replace("master@", ""));
      return leader !== leadingMarathon && !isOld;
    },
    120_000,
  );
  const after = await json<Tasks>(`http://${marathon}/v2/apps//elasticsearch/tasks`);
  expect(after.tasks.map(({ id }) => id).sort()).toEqual(before.tasks.map(({ id }) => id).sort());
  expect(await ask("/books/_count")).toMatchObject({ count: 5, _shards: { failed: 0 } });
  await apply("2");
  expect(await ask("/books/_count")).toMatchObject({ count: 5, _shards: { failed: 0 } });
});

interface Tasks {
  readonly tasks: readonly { readonly id: string; readonly host: string; readonly ports: readonly number[] }[];
}
