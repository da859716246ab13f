import { once } from "node:events";
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { isAlive, startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { TestFramework } from "../support/framework.ts";
import { json } from "../support/http.ts";
import { runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

describe("a program that cannot start prints a one-line error and cleans up", () => {
  const scratch = scratchDir("refused");
  const work = `--work_dir=${scratch.path}/work`;
  const master = ["--ip=127.0.0.1", "--port=0", work];
  const agent = [
    "--ip=127.0.0.1",
    "--port=0",
    work,
    `--runtime_dir=${scratch.path}/run`,
    "--master=127.0.0.1:1",
    "--no-hostname_lookup",
  ];
  const marathon = [
    "--master",
    "127.0.0.1:1",
    "--http_address",
    "127.0.0.1",
    "--http_port",
    "0",
    "--data_dir",
    `${scratch.path}/marathon`,
  ];

  beforeAll(() => {
    writeFileSync(`${scratch.path}/file`, "");
  });
  afterAll(() => scratch.remove());

  test.each<[string, string, string[], RegExp]>([
    ["an unknown flag", "mesos-master", [...master, "--wrok_dir=/x"], /wrok_dir.*work_dir/s],
    ["a repeated flag", "mesos-master", [...master, work], /work_dir/],
    ["a flag without its value", "mesos-master", [...master, "--cluster"], /--cluster/],
    ["a bad duration", "mesos-master", [...master, "--allocation_interval=soon"], /--allocation_interval.*"soon"/s],
    ["a bad number", "mesos-agent", [...agent, "--gc_disk_headroom=much"], /--gc_disk_headroom/],
    [
      "incomplete image settings",
      "mesos-agent",
      [...agent, '--image_gc_config={"image_disk_headroom":0.1}'],
      /--image_gc_config: expected JSON such as/,
    ],
    ["a share above 1", "mesos-agent", [...agent, "--gc_disk_headroom=10"], /--gc_disk_headroom=10: .* 0\.0 to 1\.0/],
    [
      "a margin in percent",
      "mesos-agent",
      [...agent, "--resource_estimator=usage", "--revocable_cpu_margin=20"],
      /--revocable_cpu_margin=20: .* 0\.95/,
    ],
    ["a zero poll interval", "mesos-agent", [...agent, "--disk_watch_interval=0secs"], /--disk_watch_interval/],
    ["bad resources", "mesos-agent", [...agent, "--resources=cpus:many"], /--resources/],
    ["bad attributes", "mesos-agent", [...agent, "--attributes=:"], /--attributes/],
    ["a bad master", "mesos-agent", [...agent.filter((a) => !a.startsWith("--master")), "--master=what is this"], /--master/],
    ["no master", "mesos-agent", agent.filter((a) => !a.startsWith("--master")), /--master/],
    ["no work_dir", "mesos-master", ["--ip=127.0.0.1", "--port=0"], /--work_dir/],
    [
      "a work_dir that is a file",
      "mesos-master",
      ["--ip=127.0.0.1", "--port=0", `--work_dir=${scratch.path}/file/x`],
      /--work_dir=.*file/,
    ],
    ["an unknown containerizer", "mesos-slave", [...agent, "--containerizers=rocket"], /--containerizers.*rocket/],
    [
      "docker without an engine",
      "mesos-slave",
      [...agent, "--containerizers=docker", `--docker_socket=${scratch.path}/no.sock`],
      /no\.sock.*--docker_socket|--docker_socket.*no\.sock/s,
    ],
    ["an unknown registry", "mesos-master", [...master, "--registry=etcd"], /--registry=etcd/],
    ["a zero interval", "mesos-master", [...master, "--registry_gc_interval=0secs"], /--registry_gc_interval.*more than 0secs/],
    ["a missing credentials file", "mesos-master", [...master, `--credentials=${scratch.path}/none`], /--credentials=.*ENOENT/],
    [
      "an empty credentials file",
      "mesos-master",
      [...master, `--credentials=${scratch.path}/file`],
      /--credentials=.*no credential/,
    ],
    ["a missing credential file", "mesos-agent", [...agent, `--credential=${scratch.path}/none`], /--credential=.*ENOENT/],
    ["an unknown timeout", "mesos-master", [...master, "--adaptive_timeouts=x"], /--adaptive_timeouts.*agent_ping_timeout/],
    ["a negative retention", "mesos-master", [...master, "--usage_retention_days=-1"], /--usage_retention_days.*0 to 3660/],
    ["a zero ping interval", "mesos-master", [...master, "--agent_ping_timeout=0secs"], /--agent_ping_timeout.*at least 1secs/],
    [
      "a zero allocation interval",
      "mesos-master",
      [...master, "--allocation_interval=0secs"],
      /--allocation_interval.*more than 0secs/,
    ],
    [
      "invalid amounts",
      "mesos-master",
      [...master, "--min_allocatable_resources=cpus:1|garbage"],
      /--min_allocatable_resources=cpus:1\|garbage: .*garbage/,
    ],
    ["a negative count", "mesos-master", [...master, "--registry_max_agent_count=-1"], /--registry_max_agent_count.*0 or more/],
    [
      "a factor above 1",
      "mesos-master",
      [...master, "--allocator_agent_recovery_factor=1.5"],
      /--allocator_agent_recovery_factor=1\.5.*0 to 1/,
    ],
    [
      "authentication without credentials",
      "mesos-master",
      [...master, "--authenticate_http_readonly"],
      /readonly: .* --credentials=PATH/,
    ],
    ["a rule with a typo", "mesos-master", [...master, '--acls={"run_task":[]}'], /--acls: .*"run_task": did you mean run_tasks/],
    [
      "unreadable secrets",
      "mesos-agent",
      [...agent, `--http_credentials=${scratch.path}/none`],
      /--http_credentials=.*: cannot read the file/,
    ],
    ["a non-local address", "mesos-master", ["--ip=192.0.2.1", "--port=0", work], /--ip/],
    ["an invalid range", "mesos-master", ["--trusted_clients=10/8", "--port=0", work], /--trusted_clients.*CIDR/],
    ["an unknown Marathon flag", "marathon", [...marathon, "--framwork_name", "x"], /framwork_name.*framework_name/s],
    ["an unknown limit", "marathon", [...marathon, "--adaptive_limits", "x"], /adaptive_limits.*launch_tokens/],
    ["an autoscaling interval of 0", "marathon", [...marathon, "--autoscale_interval", "0"], /autoscale_interval.*1000/],
    ["a data_dir that is a file", "marathon", [...marathon.slice(0, -1), `${scratch.path}/file/x`], /--data_dir=.*file/],
  ])("%s", async (_name, program, args, expectedError) => {
    const { status, output } = await runProgram(program, args, { timeoutMs: 15_000 });
    expect(output).toMatch(expectedError);
    expect(output).not.toMatch(/\n {4}at /); // No stack trace.
    expect(status).toBeGreaterThan(0);
  });

  test("Marathon uses its own exit statuses for an invalid flag and a port in use", async () => {
    expect((await runProgram("marathon", [...marathon, "--nonsense"])).status).toBe(112);
    const server = createServer().listen(0, "127.0.0.1");
    await new Promise((resolve) => server.once("listening", resolve));
    const { port } = server.address() as { port: number };
    const taken = await runProgram("start", [...marathon.slice(0, 4), "--http_port", `${port}`, ...marathon.slice(6)]);
    server.close();
    expect(taken.status).toBe(111);
    expect(taken.output).toContain("--http_port");
  });

  test("a master fails to start on a port that is in use", async () => {
    const server = createServer().listen(0, "127.0.0.1");
    await new Promise((resolve) => server.once("listening", resolve));
    const { port } = server.address() as { port: number };
    const taken = await runProgram("mesos-master", ["--ip=127.0.0.1", `--port=${port}`, work]);
    server.close();
    expect(taken.status).toBe(1);
    expect(taken.output).toContain("--port");
    // The failed master closed its store, so another master can use the directory immediately.
    const next = start("mesos-master", master);
    await next.waitForOutput("leads at");
    expect(await next.stop()).toBe(0);
  });

  test("--help and --version work", async () => {
    expect(await runProgram("mesos-master", ["--version"])).toEqual({ status: 0, output: "mesos 1.12.0\n" });
    const help = await runProgram("mesos-agent", ["--help"]);
    expect(help.status).toBe(0);
    expect(help.output).toContain("--containerizers=VALUE");
  });

  test("an agent and a Marathon without a master keep retrying and log it once", async () => {
    const [port] = await freePorts(1);
    const lonely = start("mesos-agent", [
      ...agent.filter((a) => !a.startsWith("--master")),
      `--master=127.0.0.1:${port}`,
      "--registration_backoff_factor=10ms",
    ]);
    const waiting = start("marathon", ["--master", `127.0.0.1:${port}`, ...marathon.slice(2)]);
    try {
      await waiting.waitForOutput("; retrying");
      await new Promise((resolve) => setTimeout(resolve, 3_000));
      expect(isAlive(lonely.pid) && isAlive(waiting.pid)).toBe(true);
      expect(waiting.output().match(/; retrying/g)).toHaveLength(1);
      expect(
        lonely
          .output()
          .split("\n")
          .filter((line) => line.includes(`${port}`)).length,
      ).toBeLessThan(3);
    } finally {
      await lonely.stop();
      await waiting.stop();
    }
  });
});

describe("invalid requests get the documented 4xx status and break nothing", () => {
  let cluster: TestCluster;
  let framework: TestFramework;

  beforeAll(async () => {
    cluster = await startCluster("requests");
    framework = await TestFramework.start(cluster.masterAddress, "requests");
  });
  afterAll(async () => {
    await framework?.end();
    await cluster?.stop();
  });

  const post = async (
    path: string,
    body: string | Uint8Array<ArrayBuffer>,
    contentType = "application/json",
  ): Promise<number> => {
    const response = await fetch(`http://${cluster.masterAddress}${path}`, {
      method: "POST",
      body,
      headers: { "Content-Type": contentType, Accept: "application/json" },
    });
    await response.arrayBuffer();
    return response.status;
  };

  test.each<[string, string, string | Uint8Array<ArrayBuffer>, string, number]>([
    ["malformed JSON", "/api/v1", "{", "application/json", 400],
    ["JSON of the wrong shape", "/api/v1", "[1,2]", "application/json", 400],
    ["a wrong type", "/api/v1", '{"type": {"a": 1}}', "application/json", 400],
    ["malformed protobuf", "/api/v1", Uint8Array.of(0xff, 0xff, 0xff), "application/x-protobuf", 400],
    [
      "malformed protobuf at the scheduler endpoint",
      "/api/v1/scheduler",
      Uint8Array.of(0x0a, 0x7f),
      "application/x-protobuf",
      400,
    ],
    ["an unknown content type", "/api/v1/scheduler", "x", "text/plain", 415],
    ["an oversized body", "/api/v1", " ".repeat(65 * 2 ** 20), "application/json", 413],
  ])("%s", async (_name, path, body, contentType, status) => {
    expect(await post(path, body, contentType)).toBe(status);
    expect((await fetch(`http://${cluster.masterAddress}/health`)).status).toBe(200);
  });

  test("the master survives garbage bytes and corrupt libprocess messages", async () => {
    const [host = "", port = ""] = cluster.masterAddress.split(":");
    const say = (bytes: string): Promise<void> =>
      new Promise((resolve) => {
        const socket = connect(Number(port), host, () => socket.end(bytes));
        socket.on("error", () => resolve());
        socket.on("close", () => resolve());
        socket.resume();
      });
    await say("\0\0\0\0nonsense\r\n\r\n");
    await say(
      "POST /master/mesos.internal.RegisterSlaveMessage HTTP/1.1\r\nUser-Agent: libprocess/slave(1)@127.0.0.1:1\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
    );
    await say(
      "POST /master/mesos.internal.RegisterSlaveMessage HTTP/1.1\r\nUser-Agent: libprocess/slave(1)@127.0.0.1:1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n\xff\xff\r\n0\r\n\r\n",
    );
    expect((await fetch(`http://${cluster.masterAddress}/health`)).status).toBe(200);
    expect(isAlive(cluster.master.pid)).toBe(true);
  });

  test("an invalid task ID in ACCEPT results in TASK_ERROR", async () => {
    for (const id of ["../../etc", "a/b", "..", "x".repeat(300)]) {
      await framework.launch({ name: "bad", id, command: "true" });
      const status = await framework.reaches(id, "TASK_ERROR");
      expect(status.message).toBeTruthy();
    }
  });

  test("files outside the sandbox cannot be read by path or symlink", async () => {
    const id = await framework.launch({
      name: "links",
      command: "ln -s /etc etc; ln -s /etc/passwd passwd; echo mine > mine; sleep 1000",
    });
    await framework.reaches(id, "TASK_RUNNING");
    const sandbox = `/frameworks/${framework.id}/executors/${id}/runs/latest`;
    const read = async (path: string): Promise<{ status: number; text: string }> => {
      const response = await fetch(`http://${cluster.agentAddress}/files/read?offset=0&path=${encodeURIComponent(path)}`);
      return { status: response.status, text: await response.text() };
    };
    expect(await eventually("the file exists", async () => (await read(`${sandbox}/mine`)).text.includes("mine"))).toBe(true);
    for (const path of [
      `${sandbox}/passwd`,
      `${sandbox}/etc/passwd`,
      `${sandbox}/../../../../../../../../etc/passwd`,
      "/etc/passwd",
      `${sandbox}/%2e%2e/x`,
      `${cluster.directory}/agent/meta`,
    ]) {
      const { status, text } = await read(path);
      expect([400, 404], path).toContain(status);
      expect(text).not.toContain("root:");
    }
    for (const path of ["/../../../etc/passwd", "/%2e%2e/%2e%2e/etc/passwd"]) {
      const response = await fetch(`http://${cluster.masterAddress}/files/read?offset=0&path=${path}`);
      expect(response.status).toBe(404);
    }
    await framework.kill(id);
    await framework.reaches(id, "TASK_KILLED");
  });

  test("a task with an unreachable URI fails and reports the reason", async () => {
    const [port] = await freePorts(1);
    const uri = `http://127.0.0.1:${port}/nothing.tar.gz`;
    const id = await framework.launch({ name: "nofile", command: "true", uris: [uri] });
    const status = await framework.reaches(id, "TASK_FAILED");
    expect(status.reason).toBe("REASON_CONTAINER_LAUNCH_FAILED");
    expect(status.message).toContain(uri);
  });

  test("the sandbox of a task with an unusual but valid ID is served", async () => {
    const id = "a task:with (odd) names";
    mkdirSync(`${cluster.directory}/odd`, { recursive: true });
    symlinkSync("/etc", `${cluster.directory}/odd/link`);
    await framework.launch({ name: "odd", id, command: "echo odd" });
    await framework.reaches(id, "TASK_FINISHED");
    const path = `/frameworks/${framework.id}/executors/${id}/runs/latest`;
    const listed = await json<{ path: string }[]>(`http://${cluster.agentAddress}/files/browse?path=${encodeURIComponent(path)}`);
    expect(listed.map((file) => file.path.split("/").at(-1)).toSorted()).toEqual(["stderr", "stdout"]);
    expect(readdirSync(`${cluster.directory}/odd`)).toEqual(["link"]);
  });
});

test("Marathon stays responsive when peers send too much, read nothing or never respond", async () => {
  const scratch = scratchDir("marathon-input");
  const silent = createServer((socket) => void socket.on("error", () => {})).listen(0, "127.0.0.1");
  await once(silent, "listening");
  const [port = 0] = await freePorts(1);
  const target = `http://127.0.0.1:${(silent.address() as AddressInfo).port}/events`;
  const where = ["--master", "127.0.0.1:1", "--http_address", "127.0.0.1", "--http_port", `${port}`, "--hostname", "127.0.0.1"];
  const callbacks = ["--event_subscriber", "http_callback", "--http_endpoints", target];
  const bounds = ["--http_event_callback_slow_consumer_timeout", "500", "--event_stream_max_outstanding_messages", "20"];
  const marathon = start("marathon", [...where, ...callbacks, ...bounds, "--data_dir", `${scratch.path}/data`]);
  const url = `http://127.0.0.1:${port}`;
  const post = async (path: string, body: string): Promise<number> => {
    const answer = await fetch(`${url}${path}`, { method: "POST", body });
    await answer.arrayBuffer();
    return answer.status;
  };
  try {
    await marathon.waitForOutput("Marathon listens");
    const stalledClient = connect(port, "127.0.0.1")
      .pause()
      .on("error", () => {});
    stalledClient.write("GET /v2/events HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n");
    const megabytes = "x".repeat(10 * 2 ** 20);
    expect(await post("/v2/apps", JSON.stringify({ id: "/a", cmd: megabytes }))).toBe(413);
    expect(await post("/v2/groups", megabytes)).toBe(400);
    expect(await post("/v2/groups", "[".repeat(1000))).toBe(400);
    expect((await fetch(`${url}/v2/apps?label=${",".repeat(8000)}`)).status).toBe(422);
    // Each app produces an event of its own size for both subscribers.
    const cmd = "x".repeat(500_000);
    for (let i = 0; i < 60; i++) expect(await post("/v2/apps", JSON.stringify({ id: `/a${i}`, cmd, instances: 0 }))).toBe(201);
    await marathon.waitForOutput("Closed the event stream of 127.0.0.1: the client reads too slowly");
    await marathon.waitForOutput(`Failed to post events to ${target}: `);
    expect(await (await fetch(`${url}/ping`)).text()).toBe("pong");
    stalledClient.destroy();
  } finally {
    await marathon.stop();
    silent.close();
    scratch.remove();
  }
});
