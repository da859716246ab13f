import { encodeRecord, encodeUtf8 } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { handleRequest, contextOf, requestOf, textOf } from "../../../../test/api-request.ts";
import { commandTask, World } from "../../../../test/world.ts";
import { ContainerInput } from "./container-input.ts";

const json = { "Content-Type": "application/json" };

/** Sends a call about a running task's container to a new agent. */
function sendCall(type: string, member: (containerId: string) => object, headers: Record<string, string> = json) {
  const world = new World().up();
  const environment = { variables: [{ name: "OWN", value: "1" }] };
  world.run(commandTask("t", {}, { value: "sleep 1000", environment }));
  world.containerStarted("t");
  const { containerId } = world.box("t").spec;
  const body = JSON.stringify({ type, [type.toLowerCase()]: member(containerId) });
  return { world, containerId, answer: handleRequest(requestOf("POST /api/v1", headers, body), contextOf(world)) };
}

const command = { value: "sleep 1" };
const alone = { container_id: { value: "web" }, command };
const mem = (value: number) => ({ name: "mem", type: "SCALAR", scalar: { value } });

const inside = (value: string, parent: string) => ({ container_id: { value, parent: { value: parent } } });

describe("container calls", () => {
  it("runs a session with the environment of the task's command", () => {
    const command = { value: "env", environment: { variables: [{ name: "MINE", value: "2" }] } };
    const { world, containerId, answer } = sendCall("LAUNCH_NESTED_CONTAINER_SESSION", (id) => ({ ...inside("s", id), command }));
    const { environment, sandboxDir } = world.box("t").spec;
    expect(answer).toMatchObject({
      kind: "openSession",
      place: containerId,
      session: { command: { kind: "shell", value: "env" }, environment: { ...environment, MINE: "2" }, sandboxDir },
    });
  });

  it("gives a nested container a sandbox inside its parent's and only its own environment", () => {
    const { world, containerId, answer } = sendCall("LAUNCH_NESTED_CONTAINER", (id) => ({
      ...inside("n", id),
      command: { value: "true" },
    }));
    const sandboxDir = `${world.box("t").spec.sandboxDir}/containers/n`;
    expect(answer).toMatchObject({
      kind: "launchCalled",
      spec: { containerId: "n", parent: containerId, sandboxDir, cpus: 0, memMiB: 0, environment: { MESOS_SANDBOX: sandboxDir } },
    });
  });

  it("launches a container without a parent as standalone, with any amount of resources, as the agent's user", () => {
    const resources = [mem(1e6), { name: "cpus", type: "SCALAR", scalar: { value: 0.5 } }];
    const limits = { cpus: { value: 2 }, mem: { value: "Infinity" } };
    const { answer } = sendCall("LAUNCH_CONTAINER", () => ({ ...alone, resources, limits }));
    const sandboxDir = "/var/lib/agent/containers/web";
    expect(answer).toMatchObject({
      kind: "launchCalled",
      spec: {
        containerId: "web",
        frameworkId: "",
        sandboxDir,
        command: { kind: "shell", value: "sleep 1" },
        cpus: 0.5,
        memMiB: 1e6,
        cpuLimit: 2,
        memLimitMiB: Infinity,
        environment: { MESOS_SANDBOX: sandboxDir },
        user: undefined,
      },
    });
    expect(answer).toHaveProperty("spec.parent", undefined);
  });

  it("runs a container nested in a standalone container as that container's user", () => {
    const { world, answer: outer } = sendCall("LAUNCH_CONTAINER", () => ({ ...alone, command: { ...command, user: "daemon" } }));
    if (outer.kind !== "launchCalled") throw new Error(outer.kind);
    const called = { find: () => ({ containerId: "web", spec: outer.spec }), placeOf: () => ({}), running: () => [] };
    const call = { type: "LAUNCH_CONTAINER", launch_container: { ...inside("n", "web"), command } };
    const inner = handleRequest(requestOf("POST /api/v1", json, JSON.stringify(call)), contextOf(world, { called }));
    const sandboxDir = "/var/lib/agent/containers/web/containers/n";
    expect(inner).toMatchObject({ kind: "launchCalled", spec: { parent: "web", frameworkId: "", user: "daemon", sandboxDir } });
  });

  it("removes the sandbox of a standalone container even if the container is no longer tracked", () => {
    const remove = (container_id: object) => sendCall("REMOVE_CONTAINER", () => ({ container_id })).answer;
    expect(remove({ value: "web" })).toMatchObject({ containerId: "web", standaloneDir: "/var/lib/agent/containers/web" });
    expect(remove({ value: "n", parent: { value: "p" } })).toMatchObject({ containerId: "n", standaloneDir: undefined });
  });

  it.each([
    ["LAUNCH_NESTED_CONTAINER", inside("n", "nobody"), 404, "Container nobody cannot be found"],
    ["LAUNCH_NESTED_CONTAINER_SESSION", inside("n", "nobody"), 404, "Container nobody cannot be found"],
    ["LAUNCH_NESTED_CONTAINER", { container_id: { value: "n" } }, 400, "Expecting 'container_id.parent' to be present"],
    [
      "LAUNCH_CONTAINER",
      { container_id: { value: "n" } },
      400,
      "The command has no value: expected a shell command, because shell is true",
    ],
    ["LAUNCH_CONTAINER", { container_id: { value: "../x" }, command }, 400, "'../x' is not a valid container ID"],
    [
      "LAUNCH_CONTAINER",
      { ...alone, container: { type: "DOCKER", docker: { image: "x" } } },
      400,
      "cannot launch Docker containers",
    ],
    ["LAUNCH_CONTAINER", { ...alone, resources: [{ ...mem(64), role: "r" }] }, 400, "cannot use reserved resources"],
    ["LAUNCH_CONTAINER", { ...alone, resources: [mem(-64)] }, 400, "a scalar must be 0 or at least 0.001"],
    ["LAUNCH_CONTAINER", { ...alone, resources: [mem(64)], limits: { mem: { value: 32 } } }, 400, "less than its request of 64"],
    ["LAUNCH_CONTAINER", { ...alone, limits: { disk: { value: 32 } } }, 400, "only 'cpus' and 'mem' may have one"],
    ["REMOVE_CONTAINER", { container_id: { value: ".." } }, 400, "'..' is not a valid container ID"],
    ["KILL_CONTAINER", { container_id: { value: "n" }, signal: 0 }, 400, "Invalid signal 0: expected a number from 1 to 64"],
    ["KILL_CONTAINER", { container_id: { value: "n" }, signal: -9 }, 400, "Invalid signal -9"],
    ["KILL_NESTED_CONTAINER", { container_id: { value: "n" }, signal: 65 }, 400, "Invalid signal 65"],
  ])("%s with %j returns %d", (type, member, status, message) => {
    const { answer } = sendCall(type, () => member);
    expect(answer).toMatchObject({ kind: "reply", status });
    expect(answer.kind === "reply" && textOf(answer.body)).toContain(message);
  });

  it.each([
    ["KILL_CONTAINER", {}, 9],
    ["KILL_CONTAINER", { signal: 1 }, 1],
    ["KILL_NESTED_CONTAINER", { signal: 64 }, 64],
  ])("%s %j sends signal %d", (type, member, signal) => {
    const { answer } = sendCall(type, () => ({ container_id: { value: "n" }, ...member }));
    expect(answer).toEqual({ kind: "killContainer", containerId: "n", signal });
  });

  it("rejects a path as a container ID", () => {
    const { answer } = sendCall("LAUNCH_NESTED_CONTAINER", (id) => ({ ...inside("../../x", id), command: { value: "true" } }));
    expect(answer).toMatchObject({ kind: "reply", status: 400 });
  });

  it("reports the exit status in wait(2) format, and 404 for an unknown container", () => {
    const { answer } = sendCall("WAIT_NESTED_CONTAINER", () => inside("n", "p"));
    if (answer.kind !== "waitForContainer") throw new Error(answer.kind);
    const responseText = (end: Parameters<typeof answer.finish>[0]) => textOf(answer.finish(end).body);
    expect(JSON.parse(responseText({ exit: { kind: "exited", code: 2 } }))).toMatchObject({
      wait_nested_container: { exit_status: 512 },
    });
    const limitation = { reason: "REASON_CONTAINER_LIMITATION_MEMORY", message: "too much" } as const;
    expect(JSON.parse(responseText({ exit: { kind: "signaled", signal: 9 }, limitation }))).toMatchObject({
      wait_nested_container: { exit_status: 9, state: "TASK_FAILED", ...limitation },
    });
    expect(answer.finish(undefined).status).toBe(404);
  });

  it.each([
    [{}, { "Content-Type": "application/json" }],
    [{ Accept: "application/x-protobuf" }, { "Content-Type": "application/x-protobuf" }],
    [{ Accept: "application/recordio" }, { "Content-Type": "application/recordio", "Message-Content-Type": "application/json" }],
    [
      { Accept: "application/recordio", "Message-Accept": "application/x-protobuf" },
      { "Content-Type": "application/recordio", "Message-Content-Type": "application/x-protobuf" },
    ],
  ])("a client that sends %j gets a stream of %j", (accept, headers) => {
    const { answer } = sendCall("ATTACH_CONTAINER_OUTPUT", (id) => ({ container_id: { value: id } }), { ...json, ...accept });
    expect(answer).toMatchObject({ kind: "attachOutput", stream: { headers } });
  });

  it.each([
    { Accept: "text/plain" },
    { Accept: "application/recordio", "Message-Accept": "text/plain" },
    { Accept: "application/json", "Message-Accept": "application/json" },
  ])("a client that sends %j gets 406", (accept) => {
    const { answer } = sendCall("ATTACH_CONTAINER_OUTPUT", (id) => ({ container_id: { value: id } }), { ...json, ...accept });
    expect(answer).toMatchObject({ kind: "reply", status: 406 });
  });
});

describe("the input stream", () => {
  const record = (attach_container_input: object) =>
    encodeRecord(encodeUtf8(JSON.stringify({ type: "ATTACH_CONTAINER_INPUT", attach_container_input })));
  const container = record({ type: "CONTAINER_ID", container_id: { value: "c" } });
  const io = (process_io: object) => record({ type: "PROCESS_IO", process_io });
  const typed = (data: string) => io({ type: "DATA", data: { type: "STDIN", data: btoa(data) } });

  it("yields the same steps regardless of chunk boundaries", () => {
    const size = { rows: 2, columns: 3 };
    const all = Buffer.concat([
      container,
      typed("ab"),
      io({ type: "CONTROL", control: { type: "HEARTBEAT", heartbeat: {} } }),
      io({ type: "CONTROL", control: { type: "TTY_INFO", tty_info: { window_size: size } } }),
      typed(""),
    ]);
    for (const cut of [1, 7, 100, all.length]) {
      const input = new ContainerInput("json");
      const steps = [];
      for (let at = 0; at < all.length; at += cut) steps.push(...input.push(all.subarray(at, at + cut)).steps);
      expect(steps).toEqual([
        { kind: "attach", containerId: "c" },
        { kind: "typed", bytes: new Uint8Array(encodeUtf8("ab")) },
        { kind: "resized", size },
        { kind: "ended" },
      ]);
      expect(input.end()).toBeUndefined();
    }
  });

  it.each([
    ["input before the container", typed("x")],
    ["two containers", Buffer.concat([container, container])],
    ["output", Buffer.concat([container, io({ type: "DATA", data: { type: "STDOUT", data: "" } })])],
    ["a size without numbers", Buffer.concat([container, io({ type: "CONTROL", control: { type: "TTY_INFO", tty_info: {} } })])],
    ["no type", Buffer.concat([container, io({})])],
  ])("rejects %s", (_what, bytes) => {
    expect(new ContainerInput("json").push(bytes).problem?.status).toBe(400);
  });
});
