// Tests image-based pods and apps on container networks, and GPUs. The cluster and its Docker Engine run in a private network
// namespace.
import { writeFileSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { docker, importNginxImage, importShellImage } from "../docker/image.ts";
import { addNetns, type Netns } from "../support/machines/netns.ts";
import { type PrivateDockerd, startPrivateDockerd } from "../docker/private-dockerd.ts";
import { eventually } from "../support/eventually.ts";
import { onMachineWith } from "../support/needs.ts";
import { type Program, repository, runProgram, start } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { type StandInGpus, standInGpus } from "../support/stand-in-gpus.ts";

const scratch = scratchDir("pod-images");
let netns: Netns | undefined;
let engine: PrivateDockerd | undefined;
let gpus: StandInGpus | undefined;
let cluster: Program | undefined;

/** Wraps a command so that it runs in the cluster's network namespace. */
function inside(...command: readonly string[]): [string, readonly string[]] {
  return ["/usr/bin/nsenter", [...(netns?.prefix.slice(1) ?? []), ...command]];
}

/** Runs the CLI in the cluster's network namespace. */
const mesolite = (...args: readonly string[]) => runProgram(...inside(`${repository}/bin/mesolite`, ...args));

async function startCluster(): Promise<void> {
  const flags = [`--docker_socket=${engine?.socket}`, "--containerizers=docker,mesos", "--docker_remove_delay=0secs"];
  flags.push(`--cdi_spec_dirs=${gpus?.directory}`, "--enable_features=gpu_resources", "--gpu_scheduling_behavior=unrestricted");
  const resources = "--resources=cpus:4;mem:2048;disk:4096;gpus:2;ports:[31000-31999]";
  cluster = start(...inside(`${repository}/bin/mesolite`, "up", "--dir", `${scratch.path}/var`, resources, "--", ...flags));
  await cluster.waitForOutput("Ctrl-C ends it");
}

const { beforeAll } = onMachineWith("docker", "netns");
beforeAll(async () => {
  gpus = standInGpus();
  netns = addNetns();
  engine = await startPrivateDockerd({ netns: netns.name });
  importShellImage(engine.socket, "shell:1");
  importNginxImage(engine.socket, "nginx:1");
  await startCluster();
});

afterAll(async () => {
  await cluster?.stop();
  await engine?.stop();
  netns?.remove();
  gpus?.remove();
  scratch.remove();
});

const resources = { cpus: 0.1, mem: 64 };
const pod = {
  id: "/shop",
  networks: [{ mode: "container/bridge" }],
  volumes: [{ name: "pages" }],
  containers: [
    {
      name: "writer",
      image: { kind: "DOCKER", id: "shell:1" },
      exec: { command: { shell: "echo hello > pages/index.html; echo written; exec sleep 1000" } },
      resources,
      environment: { COLOUR: "green" },
      volumeMounts: [{ name: "pages", mountPath: "pages" }],
    },
    {
      name: "web",
      image: { kind: "DOCKER", id: "nginx:1" },
      resources,
      endpoints: [{ name: "http", containerPort: 80, hostPort: 31_080, protocol: ["http"] }],
      healthCheck: { http: { endpoint: "http" }, intervalSeconds: 1, delaySeconds: 0 },
      volumeMounts: [{ name: "pages", mountPath: "/usr/share/nginx/html", readOnly: true }],
    },
  ],
};

async function apply(definition: object, ...options: readonly string[]) {
  const file = `${scratch.path}/pod.json`;
  writeFileSync(file, JSON.stringify(definition));
  return mesolite("apply", file, ...options);
}

/** Returns the pod's container names as `mesolite ps` prints them: `INSTANCE.CONTAINER.ATTEMPT`. */
async function running(): Promise<readonly string[]> {
  const { output } = await mesolite("ps", "/shop");
  return [...output.matchAll(/(\w{8}\.(?:writer|web)\.\d+) +running/g)].map(([, name]) => name ?? "").sort();
}

async function fetchInside(url: string, method = "GET"): Promise<string> {
  const script = `fetch("${url}", { method: "${method}" }).then((answer) => answer.text()).then(console.log)`;
  return (await runProgram(...inside(process.execPath, "-e", script))).output;
}

const containers = (): readonly string[] =>
  docker(engine?.socket ?? "", "ps", "-q")
    .split("\n")
    .filter((id) => id !== "");

test("a pod's containers share a network and a volume, survive an agent restart and exit together", async () => {
  const applied = await apply(pod);
  expect(applied.status, applied.output).toBe(0);
  const names = await running();
  expect(names).toHaveLength(2);
  const [web = "", writer = ""] = names;

  expect(await fetchInside("http://127.0.0.1:31080/")).toContain("hello");
  const exec = async (name: string, command: string) => mesolite("exec", name, "--", "sh", "-c", command);
  expect((await exec(writer, "echo $COLOUR; cat pages/index.html")).output).toBe("green\nhello\n");
  // The other container listens on port 80 (0x50).
  expect((await exec(writer, "grep -c ':0050 ' /proc/net/tcp")).status).toBe(0);
  expect((await exec(web, "echo x > /usr/share/nginx/html/x")).output).toMatch(/read-only/i);
  expect((await mesolite("logs", writer)).output).toContain("written");

  // The containers must survive a kill of the whole cluster process.
  const ids = containers();
  expect(ids).toHaveLength(3); // The third container holds the network namespace.
  await cluster?.stop("SIGKILL");
  await startCluster();
  await eventually("Marathon knows the same containers", async () => String(await running()) === String(names));
  expect(containers()).toEqual(ids);

  docker(engine?.socket ?? "", "kill", ids.at(0) ?? "");
  await eventually("a complete new instance runs", async () => {
    const now = await running();
    return now.length === 2 && now.every((name) => !names.includes(name));
  });

  const nowhere = { ...pod.containers[0], image: { kind: "DOCKER", id: "127.0.0.1:1/nobody/nothing:1" } };
  const broken = await apply({ ...pod, id: "/broken", containers: [nowhere] }, "--no-wait");
  expect(broken.status, broken.output).toBe(0);
  await eventually("explain names the image that cannot be pulled", async () => {
    const { output } = await mesolite("explain", "/broken");
    return /could not pull image 127\.0\.0\.1:1\/nobody\/nothing:1/.test(output);
  });

  for (const id of ["shop", "broken"]) await fetchInside(`http://127.0.0.1:8080/v2/pods/${id}`, "DELETE");
  await eventually("all containers are removed", () => containers().length === 0);
});

test("an app of container type MESOS can also use an image", async () => {
  const applied = await apply({
    id: "/plain",
    container: { type: "MESOS", docker: { image: "nginx:1" }, portMappings: [{ containerPort: 80, hostPort: 31_081 }] },
    networks: [{ mode: "container/bridge" }],
    healthChecks: [{ protocol: "MESOS_HTTP", portIndex: 0, intervalSeconds: 1, delaySeconds: 0 }],
    ...resources,
  });
  expect(applied.status, applied.output).toBe(0);
  expect(await fetchInside("http://127.0.0.1:31081/")).toContain("nginx");
  await fetchInside("http://127.0.0.1:8080/v2/apps/plain", "DELETE");
  await eventually("all containers are removed", () => containers().length === 0);
});

test("a command and a Docker container get different GPUs, and keep them across an agent restart", async () => {
  const report = `${gpus?.probe}; echo "cuda:$CUDA_VISIBLE_DEVICES"; cat /libcuda.so 2> /dev/null; echo end`;
  const app = { cmd: `${report}; exec sleep 1000`, ...resources, gpus: 1, taskKillGracePeriodSeconds: 0 };
  const reportOf = async (definition: { readonly id: string }): Promise<string> => {
    const applied = await apply({ ...app, ...definition });
    expect(applied.status, applied.output).toBe(0);
    let output = "";
    await eventually("the task has reported", async () =>
      (output = (await mesolite("logs", definition.id)).output).includes("end"),
    );
    return output;
  };
  expect(await reportOf({ id: "/train" })).toContain("open:0\ncuda:GPU-aaaa\nend");

  await cluster?.stop("SIGKILL");
  gpus?.renumber();
  await startCluster();
  const inDocker = { id: "/serve", container: { type: "DOCKER", docker: { image: "shell:1" } } };
  expect(await reportOf(inDocker)).toContain("open:1\ncuda:GPU-bbbb\ndriver\nend");
  expect((await mesolite("exec", "/train", "--", "sh", "-c", report)).output).toBe("open:0\ncuda:GPU-aaaa\nend\n");
  expect((await mesolite("ps", "/serve")).output).toMatch(/ GPU +LAST EXIT\n.* 0 +-\n/);
  expect(JSON.parse(await fetchInside("http://127.0.0.1:5051/state")).gpus).toMatchObject([
    { index: 0, id: "GPU-bbbb", assignments: [{ task_id: expect.stringMatching(/^serve/) }] },
    { index: 1, id: "GPU-aaaa", assignments: [{ task_id: expect.stringMatching(/^train/) }] },
  ]);

  for (const id of ["train", "serve"]) await fetchInside(`http://127.0.0.1:8080/v2/apps/${id}`, "DELETE");
  await eventually(
    "the GPUs are released",
    async () => !(await fetchInside("http://127.0.0.1:5051/state")).includes('"assigned":true'),
  );
});

test.each([
  ["images", { image: { kind: "DOCKER", id: "shell:1" } }],
  ["commands", {}],
])("each container of a pod with %s can open only its own GPU", async (id, image) => {
  const exec = { command: { shell: `${gpus?.probe}; exec sleep 1000` } };
  const members = [1, 1, 0].map((count, i) => ({ name: `c${i}`, ...image, exec, resources: { ...resources, gpus: count } }));
  const applied = await apply({ id: `/${id}`, networks: [{ mode: "host" }], containers: members });
  expect(applied.status, applied.output).toBe(0);
  const opened = async () => (await mesolite("logs", `/${id}`)).output.match(/open:\d*/g)?.sort();
  await expect.poll(opened, { interval: 500 }).toEqual(["open:", "open:0", "open:1"]);
  await fetchInside(`http://127.0.0.1:8080/v2/pods/${id}`, "DELETE");
});
