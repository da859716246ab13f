/** Tests the scheduler client against misbehaving masters: it must report the error, retry, and leak nothing. */
import { afterEach, expect, test, vi } from "vitest";
import {
  badResponses,
  type Behaviour,
  floods,
  sends,
  stallsAfter,
  misbehavingServer,
} from "../../../../tests/support/misbehaving-server.ts";
import { masterLocator } from "./master-locator.ts";
import { createSchedulerClient, type SchedulerClient } from "./scheduler-client.ts";

const clients: SchedulerClient[] = [];
afterEach(() => {
  for (const client of clients.splice(0)) client.close();
});

/** Returns the reason that the client reports for each failed attempt. */
async function attemptsAt(behaviour: Behaviour): Promise<string[]> {
  const port = await misbehavingServer(() => behaviour);
  const locator = masterLocator(`127.0.0.1:${port}`, { readFile: () => "" });
  if (!locator.ok) throw new Error(locator.error);
  const reasons: string[] = [];
  const client = createSchedulerClient({
    locator: locator.value,
    onEvent: () => undefined,
    onDisconnected: (reason) => void reasons.push(reason),
    minBackoffMs: 5,
    maxBackoffMs: 5,
    responseTimeoutMs: 200,
    heartbeatsMissed: 0.02, // A fraction of the 15 s heartbeat interval.
  });
  clients.push(client);
  client.subscribe({ frameworkInfo: { user: "", name: "f" } });
  return reasons;
}

const stream = "HTTP/1.1 200 OK\r\nContent-Type: application/x-protobuf\r\n\r\n";

test.each<readonly [string, Behaviour]>([
  ...Object.entries(badResponses),
  ["announces an endless record", floods(`${stream}99999999999999999999\n`, "x".repeat(65_536))],
  ["sends an endless record length", floods(stream, "1".repeat(65_536))],
  ["sends a record that is not an event", sends(`${stream}5\n\xff\xff\xff\xff\xff`)],
  ["sends half a record", sends(`${stream}100\nabc`)],
  ["sends an endless error response", floods("HTTP/1.1 400 Bad Request\r\n\r\n", "no ".repeat(20_000))],
  ["stalls in an error response", stallsAfter("HTTP/1.1 400 Bad Request\r\nContent-Length: 9\r\n\r\nno")],
  ["redirects in a loop", sends("HTTP/1.1 307 X\r\nLocation: /\r\nContent-Length: 0\r\n\r\n")],
  ["stalls in a redirect", stallsAfter("HTTP/1.1 307 X\r\nLocation: /\r\nContent-Length: 9\r\n\r\nno")],
])(
  "a master that %s",
  async (_name, behaviour) => {
    const reasons = await attemptsAt(behaviour);
    await vi.waitFor(() => expect(reasons.length).toBeGreaterThan(1));
    for (const reason of reasons) expect(reason).toMatch(/^.{3,1200}$/s);
  },
  20_000,
);
