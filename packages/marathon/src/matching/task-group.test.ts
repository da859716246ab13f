import type { Offer, Resource } from "@mesolite/wire";
import { expect, test } from "vitest";
import { defaultConfig } from "../config.ts";
import { newPod, readRawPod } from "../runspec/pod/read-pod.ts";
import { launchGroup } from "./task-group.ts";

const offer: Offer = {
  id: { value: "o" },
  framework_id: { value: "f" },
  agent_id: { value: "a" },
  hostname: "node-1",
  resources: [],
};
const cpus = (value: number, role?: string): Resource => ({
  name: "cpus",
  type: "SCALAR",
  scalar: { value },
  reservations: role === undefined ? undefined : [{ type: "STATIC", role }],
});
const ports: Resource = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 31_000, end: 31_001 }] } };

/** Builds the launch of a pod that was matched with these resources and host ports. */
function launch(given = {}, resources: readonly Resource[] = [], hostPorts: readonly (number | undefined)[] = []) {
  const raw = readRawPod({ id: "/g/pod", ...given });
  if (!raw.ok) throw new Error(JSON.stringify(raw.error));
  const pod = newPod(raw.value, "/", defaultConfig, "v", new Map());
  const common = { incarnation: 1, stagedAtMs: 0, ipAddresses: [] };
  const left = [...hostPorts];
  const containers = pod.containers.map(({ name, endpoints }) => ({
    name,
    isChecked: false,
    condition: "Provisioned" as const,
    sinceMs: 0,
    task: { ...common, id: name, hostPorts: left.splice(0, endpoints.length).filter((port) => port !== undefined) },
  }));
  const task = { ...common, id: "executor", hostPorts: [], containers };
  const { launch_group } = launchGroup(
    pod,
    task,
    offer,
    { resources, executorResources: [], disks: [], hostPorts },
    defaultConfig,
    "f",
  );
  return { executor: launch_group?.executor, tasks: launch_group?.task_group.tasks ?? [] };
}

const one = { name: "one", exec: { command: { shell: "run" } }, resources: { cpus: 1 } };
const two = { ...one, name: "two" };

test("divides resources from several reservations among the containers", () => {
  const { tasks } = launch({ containers: [one, two] }, [cpus(1.5, "r"), cpus(0.5)]);
  expect(tasks.map(({ resources }) => resources)).toEqual([[cpus(1, "r")], [cpus(0.5, "r"), cpus(0.5)]]);
});

test("fetches an artifact: URI from the leader's artifact store", () => {
  const { tasks } = launch({ containers: [{ ...one, artifacts: [{ uri: "artifact:///web/app.tgz" }] }] }, [cpus(1)]);
  expect(tasks[0]?.command?.uris?.[0]?.value).toBe("http://localhost:8080/v2/artifacts/web/app.tgz");
});

test("gives each container the ports of its endpoints and points health checks at them", () => {
  const containers = [
    { ...one, endpoints: [{ name: "a", hostPort: 0 }] },
    { ...two, endpoints: [{ name: "b", hostPort: 0 }], healthCheck: { http: { endpoint: "b", scheme: "HTTPS", path: "/up" } } },
  ];
  const { tasks } = launch({ containers }, [ports], [31_001, 31_000]);
  expect(tasks.map(({ resources }) => resources?.[0]?.ranges?.range?.[0]?.begin)).toEqual([31_001, 31_000]);
  expect(tasks[1]?.health_check).toMatchObject({ type: "HTTP", http: { scheme: "https", port: 31_000, path: "/up" } });
});

test("puts a container network on the executor, with the port mappings of all containers", () => {
  const endpoints = [{ name: "a", containerPort: 80, hostPort: 0 }];
  const image = { kind: "DOCKER", id: "busybox" };
  const { executor, tasks } = launch(
    { containers: [{ ...one, endpoints, image }, two], networks: [{ mode: "container/bridge" }] },
    [ports],
    [31_000],
  );
  expect(executor?.container?.network_infos).toMatchObject([
    { name: "mesos-bridge", port_mappings: [{ host_port: 31_000, container_port: 80, protocol: "tcp" }] },
  ]);
  expect(tasks.map(({ container }) => container?.mesos?.image?.docker?.name)).toEqual(["busybox", undefined]);
  expect(tasks[0]?.discovery?.ports?.ports).toMatchObject([{ number: 80, name: "a" }]);
});

test("configures shared memory for the whole pod or for one container", () => {
  const linuxInfo = { ipcInfo: { mode: "PRIVATE", shmSize: 64 } };
  const { executor, tasks } = launch({ containers: [{ ...one, linuxInfo }, two], linuxInfo });
  const wanted = { type: "MESOS", linux_info: { ipc_mode: "PRIVATE", shm_size: 64 } };
  expect(executor?.container).toMatchObject(wanted);
  expect(tasks.map(({ container }) => container)).toMatchObject([wanted, undefined]);
});

test.each([
  [{ shell: "run it" }, undefined, { shell: true, value: "run it", arguments: undefined }],
  [{ argv: ["run", "it"] }, undefined, { shell: false, value: "run", arguments: ["run", "it"] }],
  [{ argv: ["it"] }, false, { shell: false, value: undefined, arguments: ["it"] }],
])("builds the command %j with overrideEntrypoint %s", (command, overrideEntrypoint, wanted) => {
  const { tasks } = launch({ containers: [{ ...one, exec: { command, overrideEntrypoint } }] });
  expect(tasks[0]?.command).toMatchObject(wanted);
});
