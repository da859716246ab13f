import { Random } from "@mesolite/base";
import { expect, test } from "vitest";
import { EventQueue } from "./event-queue.ts";
import { SimulatedNetwork } from "./simulated-network.ts";

const [a, b] = ["127.0.0.1:1", "127.0.0.2:1"];
const pid = `x@${b}`;

interface Rig {
  readonly network: SimulatedNetwork;
  readonly received: unknown[];
  readonly broken: string[];
  pass(ms: number): void;
  restart(): void;
}

/** Creates two processes. By default, the first is linked to the second. */
function rig({ isLinked = true } = {}): Rig {
  const queue = new EventQueue(0);
  const network = new SimulatedNetwork(queue, new Random(1));
  const [received, broken]: [unknown[], string[]] = [[], []];
  let life = 1;
  network.listen(a, { incarnation: () => 1, receive: () => {}, linkBroken: (gone) => broken.push(gone) });
  network.listen(b, { incarnation: () => life, receive: (_, message) => received.push(message), linkBroken: () => {} });
  if (isLinked) network.link(a, pid);
  return {
    network,
    received,
    broken,
    pass: (ms) => {
      const untilMs = queue.nowMs + ms;
      while (queue.runNext(untilMs));
    },
    restart: () => {
      life++;
      network.processEnded(b);
    },
  };
}

test("messages sent during a partition arrive in order after it heals", () => {
  const { network, received, pass } = rig();
  network.cut(a, b);
  for (const message of [1, 2]) network.send(`y@${a}`, pid, message);
  pass(60_000);
  expect(received).toEqual([]);
  network.heal(a, b, "resumes");
  pass(1_000);
  expect(received).toEqual([1, 2]);
});

test("a message on a connection to a dead process never reaches its successor", () => {
  const { network, received, broken, pass, restart } = rig();
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const)
    network.cut(from, to);
  restart();
  network.send(`y@${a}`, pid, "for the former one");
  pass(60_000);
  expect(broken).toEqual([]);
  network.heal(a, b, "resumes");
  network.heal(b, a, "resumes");
  pass(1_000);
  expect([received, broken]).toEqual([[], [pid]]);
  network.send(`y@${a}`, pid, "for the present one");
  pass(1_000);
  expect(received).toEqual(["for the present one"]);
});

test.each([
  ["a period of message loss", (network: SimulatedNetwork) => network.breakAllLinks()],
  ["a partition that breaks connections", (network: SimulatedNetwork) => network.heal(b, a, "breaks")],
])("a pending connection attempt is reported as failed after %s, because messages may have been lost", (_, end) => {
  const { network, broken, pass } = rig({ isLinked: false });
  network.cut(b, a);
  network.link(a, pid);
  pass(1_000);
  end(network);
  network.heal(b, a, "resumes");
  pass(20_000);
  expect(broken).toEqual([pid]);
  expect(network.isLinked(a, pid)).toBe(false);
});

test("a connection attempt times out, and the messages waiting for it are lost", () => {
  const { network, received, pass } = rig({ isLinked: false });
  network.cut(a, b);
  network.send(`y@${a}`, pid, "too early");
  pass(20_000);
  network.send(`y@${a}`, pid, "in time");
  pass(5_000);
  network.heal(a, b, "resumes");
  pass(1_000);
  expect(received).toEqual(["in time"]);
});

test("duplicates messages, except those that are never retried", () => {
  const { network, received, pass } = rig();
  network.faults.duplicate = 1;
  const [update, exit] = ["StatusUpdateMessage", "ExitedExecutorMessage"].map((name) => ({ name: `mesos.internal.${name}` }));
  network.send(`y@${a}`, pid, update);
  network.send(`y@${a}`, pid, exit);
  pass(1_000);
  expect(received).toEqual([update, update, exit]);
});
