// @module-tag slow
/** Tests a TLS-only cluster that uses certificates from `mesolite certs`, and the migration of a running cluster to TLS. */
import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { useClusterTls } from "../../packages/net/src/index.ts";
import { eventually } from "../support/eventually.ts";
import { TestFramework } from "../support/framework.ts";
import { repository, runProgram } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { type Owner, startableCluster, variablesOf } from "../support/tls-cluster.ts";

const scratch = scratchDir("tls");
const certificates = `${scratch.path}/certs`;
const ca = `${certificates}/ca.pem`;
const variables = (owner: Owner, more?: Record<string, string>) => variablesOf(certificates, owner, more);
const newCluster = () => startableCluster(scratch.path);

beforeAll(async () => {
  expect((await runProgram("mesolite", ["certs", certificates])).status).toBe(0);
});
afterAll(() => scratch.remove());

/** Uses curl as an independent client. */
async function curl(url: string, ...more: string[]): Promise<string> {
  return (await runProgram("/usr/bin/curl", ["-sS", "--max-time", "20", "--cacert", ca, ...more, url])).output;
}

test("a TLS-only cluster runs apps and serves the CLI and other clients", async () => {
  const cluster = await newCluster();
  const { master, agent, marathon, https } = cluster.ports;
  cluster.master(variables("master"));
  cluster.agent(variables("agent"));
  cluster.marathon(variables("marathon"), "--disable_http", '--acls={"permissive":true}');
  const urls = { MESOLITE_MASTER: `https://127.0.0.1:${master}`, MESOLITE_MARATHON: `https://127.0.0.1:${https}` };
  const run = (program: string, ...args: string[]) =>
    runProgram(program, args, { env: variables("you", urls), timeoutMs: 60_000 });
  await eventually("the agent is registered", async () =>
    (await curl(`${urls.MESOLITE_MASTER}/state-summary`)).includes('"TASK_'),
  );
  await eventually("Marathon leads", async () => (await curl(`${urls.MESOLITE_MARATHON}/ping`)) === "pong");

  const app = `${scratch.path}/app.json`;
  writeFileSync(app, JSON.stringify({ id: "/web", cmd: "echo the shop is open; exec sleep 1000", cpus: 0.1, mem: 32 }));
  expect((await run("mesolite", "apply", app)).output).toContain("/web runs at");
  expect((await run("mesolite", "ps")).output).toMatch(/\/web .* running/);
  expect((await run("mesolite", "logs", "/web")).output).toContain("the shop is open"); // The logs come from the agent through the master.
  expect(await run("mesolite", "exec", "/web", "--", "echo", "inside")).toEqual({ status: 0, output: "inside\n" });
  expect((await run("mesolite", "explain", "/web")).output).toContain("1 of 1 instance running");
  expect((await run("mesos-execute", `--master=${urls.MESOLITE_MASTER}`, "--name=once", "--command=true")).status).toBe(0);
  expect((await run("mesos-ps", `--master=${urls.MESOLITE_MASTER}`)).output).toContain("marathon");

  const { frameworkId } = JSON.parse(await curl(`${urls.MESOLITE_MARATHON}/v2/info`)) as { frameworkId: string };
  const [task] = (
    JSON.parse(await curl(`${urls.MESOLITE_MARATHON}/v2/apps//web/tasks`)) as { tasks: { id: string; slaveId: string }[] }
  ).tasks;
  // With ACLs, Marathon fetches and filters the statistics itself.
  expect(await curl(`${urls.MESOLITE_MARATHON}/agents/${task?.slaveId}/monitor/statistics`)).toContain(task?.id);
  const terminal = `${urls.MESOLITE_MASTER}/terminals?framework_id=${frameworkId}&task_id=${task?.id}`;
  expect(await curl(terminal, "-X", "POST", "-i", "-N", "--max-time", "3")).toMatch(
    /^HTTP\/1.1 200 OK\r\n[^]*Mesolite-Terminal: /,
  );

  const events = await curl(`${urls.MESOLITE_MARATHON}/v2/events`, "-N", "--max-time", "2", "-H", "Accept: text/event-stream");
  expect(events).toContain("event: event_stream_attached");
  expect(await curl(`${urls.MESOLITE_MARATHON}/v2/info`)).toContain(`"mesos_leader_ui_url":"${urls.MESOLITE_MASTER}/"`);
  for (const port of [master, agent, https])
    expect(await curl(`http://127.0.0.1:${port}/`)).toBe("This port requires TLS: use https:// instead of http://\n");
  expect(await curl(`http://127.0.0.1:${marathon}/ping`)).toMatch(/Failed to connect|refused/i);
  const untrusted = await runProgram("mesolite", ["ps", "--master", urls.MESOLITE_MASTER]);
  expect(untrusted).toMatchObject({
    status: 1,
    output: expect.stringMatching(
      /^TLS connection to https:\/\/\S+ failed: the peer's certificate is not signed by a trusted CA.*MESOLITE_CA_FILE.*\n$/,
    ),
  });
});

test("an executor connects to its agent, and a framework to its master, over TLS", async () => {
  const cluster = await newCluster();
  cluster.master(variables("master"));
  cluster.agent(variables("agent"));
  const program = `${scratch.path}/executor.mjs`;
  const sdk = JSON.stringify(`${repository}/dist/sdk.js`);
  writeFileSync(program, `import { runExecutor } from ${sdk};\nrunExecutor({ launch: async (task) => ({ data: task.text }) });`);
  vi.stubEnv("MESOLITE_CA_FILE", ca);
  useClusterTls(undefined); // An earlier test file in this process may have read the environment already.
  onTestFinished(() => {
    vi.unstubAllEnvs();
    useClusterTls(undefined);
  });
  const framework = await TestFramework.start(`https://127.0.0.1:${cluster.ports.master}`, "executors");
  const executor = { id: "e", command: `${process.execPath} ${program}` };
  const { data } = await framework.reaches(await framework.launch({ name: "a", executor, data: "secret" }), "TASK_FINISHED");
  expect(new TextDecoder().decode(data)).toBe("secret");
  await framework.end();
});

test("a cluster with a running app migrates to TLS one daemon at a time, in any order", async () => {
  const cluster = await newCluster();
  const { master, marathon } = cluster.ports;
  const half = { LIBPROCESS_SSL_SUPPORT_DOWNGRADE: "true" };
  const daemons = { agent: cluster.agent({}), marathon: cluster.marathon({}), master: cluster.master({}) };
  const url = `http://127.0.0.1:${marathon}`;
  const tasks = async () => JSON.parse(await curl(`${url}/v2/apps//web/tasks`)) as { tasks: { id: string; state: string }[] };
  const isConnected = async (scheme: string, taskId: string | undefined): Promise<boolean> => {
    const state = JSON.parse(await curl(`${scheme}://127.0.0.1:${master}/state`)) as {
      activated_slaves: number;
      frameworks: { active: boolean; tasks: { id: string; state: string }[] }[];
    };
    const [framework] = state.frameworks;
    if (state.activated_slaves !== 1 || !framework?.active) return false;
    return framework.tasks.some(({ id, state: now }) => id === taskId && now === "TASK_RUNNING");
  };
  await eventually("Marathon leads", async () => (await curl(`${url}/ping`)) === "pong");
  await curl(
    `${url}/v2/apps`,
    "-d",
    JSON.stringify({ id: "/web", cmd: "exec sleep 1000", cpus: 0.1, mem: 32 }),
    "-H",
    "Content-Type: application/json",
  );
  const taskId = await eventually(
    "the app runs",
    async () => (await tasks()).tasks.find(({ state }) => state === "TASK_RUNNING")?.id,
  );

  for (const [more, scheme] of [
    [half, "http"],
    [{}, "https"],
  ] as const)
    for (const name of ["marathon", "agent", "master"] as const) {
      await daemons[name].stop();
      daemons[name] = cluster[name](variables(name, { ...more, MESOSPHERE_KEYSTORE_PATH: "" }));
      // The last round starts with the daemons that only connect. A daemon can require TLS only once all of its clients use it.
      await eventually(`the cluster works with ${name} over ${scheme}`, async () =>
        isConnected(more === half ? "http" : "https", taskId),
      );
    }
  expect((await tasks()).tasks.map(({ id }) => id)).toEqual([taskId]);
});

test("invalid certificate settings fail the start with a one-line error", async () => {
  const [flags, good] = [["--registry=in_memory", "--ip=127.0.0.1", "--port=0"], variables("master")];
  const text = `${scratch.path}/text`;
  writeFileSync(text, "no certificate");
  const cases: [Record<string, string>, RegExp][] = [
    [{ LIBPROCESS_SSL_ENABLED: "true" }, /LIBPROCESS_SSL_CERT_FILE and LIBPROCESS_SSL_KEY_FILE are missing/],
    [{ ...good, LIBPROCESS_SSL_KEY_FILE: "" }, /LIBPROCESS_SSL_KEY_FILE is required/],
    [{ ...good, LIBPROCESS_SSL_CERT_FILE: "/nowhere" }, /LIBPROCESS_SSL_CERT_FILE=\/nowhere: no such file/],
    [{ ...good, LIBPROCESS_SSL_KEY_FILE: `${certificates}/agent.key` }, /the key does not match the certificate/],
    [{ ...good, LIBPROCESS_SSL_CA_FILE: text }, /LIBPROCESS_SSL_CA_FILE=\S+: expected certificates in PEM format/],
    [{ ...good, LIBPROCESS_SSL_CIPHERS: "ROT13" }, /LIBPROCESS_SSL_CIPHERS=ROT13: OpenSSL supports none of these ciphers/],
    [{ ...good, LIBPROCESS_SSL_ECDH_CURVES: "round" }, /LIBPROCESS_SSL_ECDH_CURVES=round: OpenSSL does not support these curves/],
  ];
  for (const [env, sentence] of cases) {
    const { status, output } = await runProgram("mesos-master", flags, { env });
    expect({ status, lines: output.trim().split("\n") }).toEqual({ status: 1, lines: [expect.stringMatching(sentence)] });
  }
  const store = `${scratch.path}/store.p12`;
  const pair = ["-in", `${certificates}/marathon.pem`, "-inkey", `${certificates}/marathon.key`];
  await runProgram("/usr/bin/openssl", ["pkcs12", "-export", ...pair, "-out", store, "-passout", "pass:right"]);
  const marathon = ["--master=127.0.0.1:1", `--data_dir=${scratch.path}/none`, `--ssl_keystore_path=${store}`];
  const { status, output } = await runProgram("marathon", [...marathon, "--ssl_keystore_password=wrong"]);
  expect({ status, output }).toEqual({
    status: 112,
    output: expect.stringMatching(/--ssl_keystore_path=\S+: the password is wrong\n$/),
  });
});
