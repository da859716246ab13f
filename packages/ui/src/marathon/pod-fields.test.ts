import { expect, test } from "vitest";
import { type Draft, fieldsOf } from "./form-fields.ts";
import { emptyPod, podForm } from "./pod-fields.ts";

const fieldAt = (pod: Draft, path: string) => fieldsOf(podForm.partsOf(pod)).find((field) => field.path === path)!;
const write = (pod: Draft, path: string, typed: string): Draft => fieldAt(pod, path).write(pod, typed);
const containers = (first: Draft, more: Draft = {}): Draft => ({ ...more, containers: [first] });

test.each<[string, string, Draft, Draft]>([
  ["/scaling/instances", "3", containers({}), containers({}, { scaling: { kind: "fixed", instances: 3 } })],
  ["/containers/0/exec", "sleep 1", containers({}), containers({ exec: { command: { shell: "sleep 1" } } })],
  ["/containers/0/exec", "", containers({ exec: { command: { shell: "sleep 1" } } }), containers({})],
  ["/containers/0/image", "nginx", containers({}), containers({ image: { kind: "DOCKER", id: "nginx" } })],
  ["/containers/0/endpoints", "http", containers({}), containers({ endpoints: [{ name: "http", hostPort: 0 }] })],
  [
    "/containers/0/endpoints",
    "http:80",
    containers({}, { networks: [{ mode: "host" }] }),
    containers({ endpoints: [{ name: "http", hostPort: 0, containerPort: 80 }] }, { networks: [{ mode: "container/bridge" }] }),
  ],
  [
    "/containers/0/endpoints",
    "http",
    containers({ endpoints: [{ name: "http", hostPort: 0, containerPort: 80 }] }, { networks: [{ mode: "container/bridge" }] }),
    containers({ endpoints: [{ name: "http", hostPort: 0 }] }, { networks: [{ mode: "container/bridge" }] }),
  ],
  [
    "/containers/0/volumeMounts",
    "shared=data",
    containers(
      { volumeMounts: [{ name: "share", mountPath: "data" }] },
      { volumes: [{ name: "logs", host: "/var/log" }, { name: "share" }] },
    ),
    containers(
      { volumeMounts: [{ name: "shared", mountPath: "data" }] },
      { volumes: [{ name: "logs", host: "/var/log" }, { name: "shared" }] },
    ),
  ],
  [
    "/containers/0/healthCheck",
    "/ok",
    containers({ endpoints: [{ name: "web" }] }),
    containers({ endpoints: [{ name: "web" }], healthCheck: { http: { endpoint: "web", path: "/ok" } } }),
  ],
  [
    "/scheduling/placement/constraints",
    "hostname UNIQUE",
    containers({}),
    containers({}, { scheduling: { placement: { constraints: [{ fieldName: "hostname", operator: "UNIQUE" }] } } }),
  ],
])("%s = %j changes only that field of a pod's JSON", (path, typed, before, after) => {
  const changed = write(before, path, typed);
  expect(changed).toEqual(after);
  expect(fieldAt(changed, path).read(changed)).toBe(typed);
});

test("editing or clearing the constraints of a pod keeps its deadline and canaries", () => {
  const upgrade = { deadlineSeconds: 600, canary: { instances: 1, pauseSeconds: 60 } };
  const path = "/scheduling/placement/constraints";
  const constrained = write(containers({}, { scheduling: { upgrade } }), path, "hostname UNIQUE");
  expect(constrained["scheduling"]).toMatchObject({ upgrade, placement: {} });
  expect(write(constrained, path, "")["scheduling"]).toEqual({ upgrade });
});

test("adds and removes containers with unique names, and keeps at least one", () => {
  const two = podForm.add!.to(emptyPod);
  const three = podForm.add!.to(two);
  expect(three["containers"]).toMatchObject([{ name: "main" }, { name: "container-2" }, { name: "container-3" }]);
  const [, , second] = podForm.partsOf(three);
  const left = second!.remove!(three);
  expect(podForm.add!.to(left)["containers"]).toMatchObject([{ name: "main" }, { name: "container-3" }, { name: "container-4" }]);
  expect(podForm.partsOf(emptyPod)[1]!.remove).toBeUndefined();
});

test("lets two containers use the same variable name for different secrets", () => {
  let pod: Draft = { containers: [{ name: "a" }, { name: "b" }, { name: "c" }] };
  pod = write(pod, "/containers/0/environment", "KEY=secret:shop/a");
  pod = write(pod, "/containers/1/environment", "KEY=secret:shop/b");
  pod = write(pod, "/containers/2/environment", "KEY=secret:shop/a");
  expect(pod["secrets"]).toEqual({ KEY: { source: "shop/a" }, "KEY-2": { source: "shop/b" } });
  expect(fieldAt(pod, "/containers/1/environment").read(pod)).toBe("KEY=secret:shop/b");
});

test("displays any JSON that the user enters", () => {
  for (const odd of [null, 1, "x", {}, [null, 1, "x", [], { endpoints: [null], volumeMounts: 1, environment: 2, exec: null }]]) {
    const pod = { containers: odd, volumes: odd, scheduling: { placement: { constraints: odd } }, scaling: odd };
    for (const field of fieldsOf(podForm.partsOf(pod))) expect(typeof field.read(pod)).toBe("string");
  }
});
