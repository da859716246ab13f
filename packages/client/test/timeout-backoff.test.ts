import { Readable } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { Connection } from "../src/connection.ts";
import { TimeoutBackoff } from "../src/timeout-backoff.ts";
import type { Transport } from "../src/transport.ts";

type Behaviour = "slow" | "dead" | 200 | 503;

/** Sends one request for each round, in which the servers behave as given. Returns the seconds that each has taken. */
async function durationsOf(rounds: readonly (readonly Behaviour[])[]): Promise<number[]> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const [backoff, durations] = [new TimeoutBackoff(), [] as number[]];
  for (const servers of rounds) {
    const transport: Transport = ({ url, signal, onAccepted }) =>
      new Promise((resolve, reject) => {
        const status = servers[Number.parseInt(url, 10)];
        signal.addEventListener("abort", () => reject(new Error("aborted")));
        if (status !== "dead") onAccepted?.();
        if (typeof status === "number") resolve({ status, headers: {}, body: Readable.from([Buffer.from("{}")]) });
      });
    const connection = new Connection("marathon", { url: Object.keys(servers), transport, timeoutMs: 4_000 });
    const startMs = Date.now();
    const record = (): number => durations.push((Date.now() - startMs) / 1_000);
    await Promise.all([connection.get("/ping", { backoff }).then(record, record), vi.runAllTimersAsync()]);
  }
  return durations;
}

test("the timeout doubles up to a limit while a server is slow, and a response resets it", async () => {
  expect(await durationsOf([["slow"], ["slow"], ["slow"], ["slow"], ["slow"], [200], ["slow"]])).toEqual([
    4, 8, 16, 30, 30, 0, 4,
  ]);
});

test("a dead machine keeps the normal timeout", async () => {
  expect(await durationsOf([["dead"], ["dead"], ["dead", "slow"], ["dead", "slow"]])).toEqual([4, 4, 8, 12]);
});

test("a hung server keeps the normal timeout while another one responds", async () => {
  expect(
    await durationsOf([
      ["slow", 503],
      ["slow", 200],
      ["slow", 200],
    ]),
  ).toEqual([4, 4, 4]);
});
