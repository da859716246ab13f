// Launches, scales, updates and deletes a pod of two containers that share a volume.
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

interface Status {
  readonly status: string;
  readonly instances: readonly {
    readonly id: string;
    readonly status: string;
    readonly containers: readonly {
      readonly containerId: string;
      readonly endpoints: readonly { readonly allocatedHostPort?: number }[];
    }[];
  }[];
}

const scratch = scratchDir("pods");
const dir = `${scratch.path}/var`;
let running: Program | undefined;
let url = "";

beforeAll(async () => {
  const [master, agent, marathon] = await freePorts(3);
  const ports = ["--master-port", `${master}`, "--agent-port", `${agent}`, "--marathon-port", `${marathon}`];
  url = `http://127.0.0.1:${marathon}`;
  running = start("mesolite", ["up", "--dir", dir, ...ports]);
  await running.waitForOutput("Ctrl-C ends it");
});

afterAll(async () => {
  await running?.stop();
  await runProgram("mesolite", ["down", "--dir", dir]);
  scratch.remove();
});

const volumeMounts = [{ name: "shared", mountPath: "data" }];
const resources = { cpus: 0.1, mem: 32 };

/** Each instance's writer writes `text`, and its server serves it. */
function pod(text: string, instances: number): Record<string, unknown> {
  const server = `require('http').createServer((_, answer) => answer.end(require('fs').readFileSync('data/said'))).listen(+process.env.ENDPOINT_HTTP, '127.0.0.1')`;
  return {
    id: "/pod",
    scaling: { kind: "fixed", instances },
    volumes: [{ name: "shared" }],
    containers: [
      { name: "writer", exec: { command: { shell: `echo ${text} > data/said; exec sleep 1000` } }, resources, volumeMounts },
      {
        name: "server",
        exec: { command: { argv: [process.execPath, "-e", server] } },
        resources,
        volumeMounts,
        endpoints: [{ name: "http", hostPort: 0 }],
        healthCheck: { http: { endpoint: "http" }, intervalSeconds: 1, delaySeconds: 0 },
      },
    ],
  };
}

/**
 * Waits until `count` instances are healthy and no deployment is in progress.
 * @returns the servers' responses, by instance
 */
async function settled(count: number): Promise<ReadonlyMap<string, string>> {
  const { instances } = await eventually(
    `${count} instances are healthy`,
    async () => {
      const [status, deployments] = await Promise.all([
        json<Status>(`${url}/v2/pods/pod::status`),
        json<readonly unknown[]>(`${url}/v2/deployments`),
      ]);
      const isWell = status.status === "STABLE" && status.instances.every((instance) => instance.status === "STABLE");
      return isWell && status.instances.length === count && deployments.length === 0 && status;
    },
    60_000,
  );
  const said = instances.map(async ({ id, containers }) => {
    const port = containers.flatMap(({ endpoints }) => endpoints)[0]?.allocatedHostPort;
    return [id, (await (await fetch(`http://127.0.0.1:${port}`)).text()).trim()] as const;
  });
  return new Map(await Promise.all(said));
}

test("a pod is launched, scaled, updated and deleted as a unit", async () => {
  await json(`${url}/v2/pods/pod`, { method: "PUT", body: pod("hello", 1) });
  const first = await settled(1);
  expect([...first.values()]).toEqual(["hello"]);

  await json(`${url}/v2/pods/pod`, { method: "PUT", body: pod("hello", 2) });
  const both = await settled(2);
  expect([...both.values()]).toEqual(["hello", "hello"]);
  expect([...both.keys()]).toEqual(expect.arrayContaining([...first.keys()]));

  await json(`${url}/v2/pods/pod`, { method: "PUT", body: pod("goodbye", 2) });
  const changed = await settled(2);
  expect([...changed.values()]).toEqual(["goodbye", "goodbye"]);
  for (const id of both.keys()) expect(changed.has(id)).toBe(false);

  const listed = await runProgram("mesolite", ["ps", "/pod", "--marathon", url]);
  expect(listed.output.match(/\/pod +\w{8}\.(?:writer|server)\.1 +running/g)).toHaveLength(4);

  expect((await fetch(`${url}/v2/pods/pod`, { method: "DELETE" })).status).toBe(202);
  await eventually("the pod is removed completely", async () => {
    const tasks = await runProgram("mesolite", ["ps", "--marathon", url]);
    return !tasks.output.includes("/pod") && (await fetch(`${url}/v2/pods/pod`)).status === 404;
  });
});
