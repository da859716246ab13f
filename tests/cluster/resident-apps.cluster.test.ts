// @module-tag slow
// Tests that an app with a persistent volume keeps its data when tasks and daemons are killed or restarted.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { docker, importShellImage } from "../docker/image.ts";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { engineSocket as socket, has, need } from "../support/needs.ts";
import { type Program, start } from "../support/program.ts";
import { freePorts } from "../support/scratch.ts";

interface Task {
  readonly id: string;
  readonly state: string;
  readonly localVolumes: readonly { readonly persistenceId: string }[];
}

interface Explanation {
  readonly causes: readonly { readonly kind: string; readonly text: string }[];
}

let cluster: TestCluster;
let marathon: Program;
let port = 0;

beforeAll(async () => {
  // An agent becomes unreachable after 3 s.
  const containerizers = has("engine") ? ["--containerizers=docker,mesos", "--docker_remove_delay=0secs"] : [];
  cluster = await startCluster("resident-apps", containerizers, undefined, undefined, [
    "--agent_ping_timeout=1secs",
    "--max_agent_ping_timeouts=3",
  ]);
  [port = 0] = await freePorts(1);
  marathon = startMarathon();
  await eventually("Marathon is registered", async () => {
    const { frameworkId } = await json<{ frameworkId?: string }>(url("/v2/info"));
    return frameworkId !== undefined;
  });
});

afterAll(async () => {
  await marathon?.stop("SIGKILL");
  await cluster?.stop();
});

function startMarathon(): Program {
  const listens = ["--http_address", "127.0.0.1", "--http_port", `${port}`, "--hostname", "127.0.0.1"];
  return start("marathon", ["--master", cluster.masterAddress, ...listens, "--data_dir", `${cluster.directory}/marathon`]);
}

function url(path: string): string {
  return `http://127.0.0.1:${port}${path}`;
}

const volumes = (app = "db"): string => `${cluster.directory}/agent/volumes/roles/${app}`;

/** Returns the lines that the app's tasks have written. Each task writes its ID. */
function written(app: string): readonly string[] {
  const [volume = "none"] = readdirSync(volumes(app));
  return readFileSync(`${volumes(app)}/${volume}/file`, "utf8")
    .trimEnd()
    .split("\n");
}

/** Waits until the app runs with this incarnation number, and checks that the file is intact. */
async function expectIncarnation(incarnation: number, app = "db"): Promise<void> {
  const running = await eventually(
    `task ${incarnation} runs`,
    async () => {
      const { tasks } = await json<{ tasks: Task[] }>(url(`/v2/apps/${app}/tasks`));
      return tasks.find(({ id, state }) => state === "TASK_RUNNING" && id.endsWith(`._app.${incarnation}`));
    },
    60_000,
  );
  const instance = running.id.replace(/\d+$/, "");
  const expected = Array.from({ length: incarnation }, (_, i) => `${instance}${i + 1}`);
  await eventually("the task has written to the file", () => written(app).length === incarnation, 5_000);
  expect(written(app)).toEqual(expected);
  expect(readdirSync(volumes(app))).toEqual(running.localVolumes.map(({ persistenceId }) => persistenceId));
}

const restart = (): Promise<unknown> => json(url("/v2/apps/db/restart"), { method: "POST" });

test("the data survives every kind of restart and failure", { timeout: 300_000 }, async () => {
  const app = {
    id: "/db",
    cmd: "echo $MESOS_TASK_ID >> data/file; sleep 100000",
    cpus: 0.1,
    mem: 32,
    container: { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 64 } }] },
  };
  await json(url("/v2/apps"), { method: "POST", body: app });
  await expectIncarnation(1);

  await restart();
  await expectIncarnation(2);

  await eventually("the update is accepted", () =>
    json(url("/v2/apps/db"), { method: "PUT", body: { env: { A: "1" }, mem: 48 } }),
  );
  await expectIncarnation(3);

  cluster.killAgent();
  await cluster.startAgent();
  await expectIncarnation(3);
  await restart();
  await expectIncarnation(4);

  await cluster.replaceMaster();
  await expectIncarnation(4);
  await restart();
  await expectIncarnation(5);

  await marathon.stop("SIGKILL");
  marathon = startMarathon();
  await eventually("Marathon responds", restart);
  await expectIncarnation(6);
});

test("the app waits for its unreachable agent, and explain gives the reason", { timeout: 120_000 }, async () => {
  cluster.killAgent();
  const cause = await eventually("the cause is known", async () => {
    const { causes } = await json<Explanation>(url("/v2/apps/db/explain"));
    return causes.find(({ kind }) => kind === "waitsForData");
  });
  expect(cause.text).toMatch(
    /^the data of 1 instance is on agent 127.0.0.1, which is unreachable.*volumes restore \/db.*kill --wipe/,
  );
  await cluster.startAgent();
  await expectIncarnation(6);
});

test("in a Docker container, the volume is mounted where the image expects it", { timeout: 120_000 }, async (context) => {
  need(context, "engine");
  const image = "mesolite-test/resident:1";
  importShellImage(socket, image);
  const app = {
    id: "/image",
    cmd: "cd /var/lib/image && echo $MESOS_TASK_ID >> file && grep $MESOS_TASK_ID $MESOS_SANDBOX/data/file && exec sleep 100000",
    cpus: 0.1,
    mem: 64,
    container: {
      type: "DOCKER",
      docker: { image },
      volumes: [
        { containerPath: "data", persistent: { size: 64 } },
        { containerPath: "/var/lib/image", hostPath: "data", mode: "RW" },
      ],
    },
  };
  try {
    await json(url("/v2/apps"), { method: "POST", body: app });
    await expectIncarnation(1, "image");
    await json(url("/v2/apps/image/restart"), { method: "POST" });
    await expectIncarnation(2, "image");
    await json(url("/v2/apps/image?deleteVolumes=true"), { method: "DELETE" });
    await eventually("its container is gone", () => docker(socket, "ps", "-aq", "--filter", `ancestor=${image}`) === "");
  } finally {
    docker(socket, "rmi", "-f", image);
  }
});

test("deleting the app with its volumes deletes its data", { timeout: 120_000 }, async () => {
  await json(url("/v2/apps/db?deleteVolumes=true"), { method: "DELETE" });
  await eventually("the volume is gone", () => !existsSync(volumes()) || readdirSync(volumes()).length === 0);
  await eventually("nothing is reserved any more", async () => {
    const { slaves } = await json<{ slaves: { reserved_resources: object }[] }>(`http://${cluster.masterAddress}/slaves`);
    return slaves.every(({ reserved_resources }) => Object.keys(reserved_resources).length === 0);
  });
});
