import { TaskInfo } from "@mesolite/wire";
import { expect, test } from "vitest";
import { pickPorts, task } from "./task.ts";

test("builds a shell command from plain values", () => {
  const built = task({
    name: "web",
    id: "web.1",
    command: "exec serve",
    cpus: 0.5,
    memMiB: 64,
    diskMiB: 10,
    ports: [31001, 31000],
    env: { A: "1" },
    labels: { tier: "front" },
    uris: ["http://h/a.tgz"],
    killGraceMs: 1_500,
  });
  expect(TaskInfo.toJson({ ...built, agent_id: { value: "S0" } })).toMatchObject({
    name: "web",
    task_id: { value: "web.1" },
    command: {
      shell: true,
      value: "exec serve",
      environment: { variables: [{ name: "A", value: "1" }] },
      uris: [{ value: "http://h/a.tgz" }],
    },
    resources: [
      { name: "cpus", scalar: { value: 0.5 } },
      { name: "mem", scalar: { value: 64 } },
      { name: "disk", scalar: { value: 10 } },
      { name: "ports", ranges: { range: [{ begin: 31_000, end: 31_001 }] } },
    ],
    labels: { labels: [{ key: "tier", value: "front" }] },
    kill_policy: { grace_period: { nanoseconds: 1_500_000_000 } },
  });
});

test("a program repeats its name as first argument", () => {
  expect(task({ name: "x", command: ["sleep", "5"] }).command).toMatchObject({
    shell: false,
    value: "sleep",
    arguments: ["sleep", "5"],
  });
});

test("an image runs under Docker unless the Mesos containerizer is selected", () => {
  expect(task({ name: "x", dockerImage: "nginx", dockerNetwork: "BRIDGE" })).toMatchObject({
    command: { shell: false },
    container: { type: "DOCKER", docker: { image: "nginx", network: "BRIDGE" } },
  });
  expect(task({ name: "x", dockerImage: "nginx", containerizer: "mesos" }).container).toEqual({
    type: "MESOS",
    mesos: { image: { type: "DOCKER", docker: { name: "nginx" } } },
  });
});

test("ids are unique by default", () => {
  expect(task({ name: "x" }).task_id.value).toMatch(/^x\.[\da-f-]{36}$/);
  expect(task({ name: "x" }).task_id).not.toEqual(task({ name: "x" }).task_id);
});

test("picks the lowest ports of all ranges", () => {
  const ports = [
    {
      name: "ports",
      type: "RANGES",
      ranges: {
        range: [
          { begin: 10, end: 11 },
          { begin: 5, end: 5 },
        ],
      },
    },
  ] as const;
  expect(pickPorts(ports, 2)).toEqual([5, 10]);
  expect(pickPorts(ports, 3)).toEqual([5, 10, 11]);
  expect(pickPorts(ports, 4)).toBeUndefined();
});

test("the executor gets the command and its own memory", () => {
  const executor = { command: "node fetcher.mjs", env: { A: "1" }, data: "settings" };
  const built = task({ name: "page", data: "é", executor, labels: { tier: "front" } });
  expect(built).toMatchObject({ data: new Uint8Array([0xc3, 0xa9]), labels: { labels: [{ key: "tier", value: "front" }] } });
  expect(built.command).toBeUndefined();
  expect(built.executor).toMatchObject({
    type: "CUSTOM",
    executor_id: { value: "default" },
    command: { shell: true, value: "node fetcher.mjs", environment: { variables: [{ name: "A", value: "1" }] } },
    resources: [
      { name: "cpus", scalar: { value: 0.1 } },
      { name: "mem", scalar: { value: 128 } },
    ],
    data: new TextEncoder().encode("settings"),
  });
});

test.each([
  [{ cpus: Number.NaN }, "task 'x': cpus: NaN: expected a number of at least 0"],
  [{ memMiB: -5 }, "task 'x': memMiB: -5: expected a number of at least 0"],
  [{ diskMiB: "abc" }, "task 'x': diskMiB: abc: expected a number of at least 0"],
  [{ env: { PORT: 8080 } }, "task 'x': env.PORT: 8080: expected a string"],
  [{ executor: { labels: { tier: 1 } } }, "task 'x': its executor: labels.tier: 1: expected a string"],
])("rejects %o instead of silently dropping it", (wrong, message) => {
  expect(() => task({ name: "x", ...(wrong as object) })).toThrow(message);
});

test.each([
  [{ cpus: "0.5" }, { cpus: 0.5 }],
  [{ gpus: null }, {}],
  [{ diskMiB: "" }, {}],
])("treats %o from an untyped caller as %o", (loose, meant) => {
  const sent = (options: object) => TaskInfo.encode({ ...task({ name: "x", id: "x", ...options }), agent_id: { value: "a" } });
  expect(sent(loose)).toEqual(sent(meant));
});

test("a label needs no value", () => {
  expect(task({ name: "x", labels: { canary: undefined } } as never).labels).toEqual({ labels: [{ key: "canary" }] });
});

test.each([{ command: "true" }, { dockerImage: "nginx" }])("rejects %o together with an executor", (more) => {
  expect(() => task({ name: "x", executor: { command: "node x.mjs" }, ...more })).toThrow(
    /^task 'x': a task with an executor cannot have a command or image/,
  );
});
