import { type ContainerSpec, Random } from "@mesolite/base";
import { expect, test } from "vitest";
import { EventQueue } from "../platform/event-queue.ts";
import { ScriptedHost } from "./scripted-host.ts";

const group = { containerId: "group", command: { kind: "none" } } as ContainerSpec;
const member = (containerId: string, value = "run", parent = "group") =>
  ({ containerId, parent, command: { kind: "shell", value } }) as ContainerSpec;

/** Launches these containers one after the other, and records the events that the agent receives. */
function machine(...specs: readonly ContainerSpec[]) {
  const queue = new EventQueue(0);
  const events: string[] = [];
  const host = new ScriptedHost(queue, new Random(1), {
    started: (id) => void events.push(`${id} started`),
    exited: (id, exit) => void events.push(`${id} ${exit.kind}`),
    launchFailed: (id) => void events.push(`${id} failed`),
  });
  const run = (): void => {
    while (queue.runNext(queue.nowMs + 60_000));
  };
  for (const spec of specs) {
    host.launch(spec);
    run();
  }
  return { host, events, run };
}

test("nested containers terminate before their parent, whether it is killed or destroyed", () => {
  for (const end of ["kill", "destroy"] as const) {
    const { host, events, run } = machine(group, member("a"), member("b"));
    if (end === "kill") host.kill("group", "SIGTERM");
    else host.destroy("group");
    run();
    expect(events.slice(3).sort()).toEqual(["a signaled", "b signaled", "group signaled"]);
    expect(events.at(-1)).toBe("group signaled");
    expect(host.alive()).toEqual([]);
  }
});

test("a container without a command outlives its nested containers, and rejects new ones after it is killed", () => {
  const { host, events, run } = machine(group, member("a", "finish 5"));
  expect(host.alive()).toEqual([group]);
  host.kill("group", "SIGKILL");
  host.launch(member("late"));
  run();
  expect(events).toEqual(["group started", "a started", "a exited", "group signaled", "late failed"]);
});

test("recovery returns the known containers, and kills unknown ones along with their nested containers", () => {
  const { host } = machine(group, member("a"), { ...member("b"), parent: undefined } as unknown as ContainerSpec);
  expect(host.recover([member("a")])).toEqual([
    { containerId: "a", state: { kind: "exited", exit: { kind: "signaled", signal: 9 } } },
  ]);
  expect(host.alive()).toEqual([]);
});
