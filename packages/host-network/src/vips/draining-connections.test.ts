import { ok } from "@mesolite/base";
import { expect, test } from "vitest";
import { type Flow, parseFlow } from "./conntrack.ts";
import { DrainingConnections } from "./draining-connections.ts";

const flow: Flow = { protocol: "tcp", address: "198.18.0.5", port: 80, target: "10.0.0.2:31000" };
const tuples =
  "src=198.18.0.1 dst=198.18.0.5 sport=44478 dport=80 src=10.0.0.2 dst=10.0.0.1 sport=31000 dport=44478 mark=0 use=1";

test("open flows are parsed from /proc and from the conntrack tool", () => {
  expect(parseFlow(`ipv4     2 tcp      6 431999 ESTABLISHED ${tuples}`)).toEqual(flow);
  expect(parseFlow(`tcp      6 119 SYN_SENT ${tuples.replace(" src=10", " [UNREPLIED] src=10")}`)).toEqual(flow);
  expect(parseFlow(`udp      17 29 ${tuples}`)).toEqual({ ...flow, protocol: "udp" });
  expect(parseFlow(`tcp      6 119 TIME_WAIT ${tuples}`)).toBeUndefined();
});

test("an endpoint is busy until a scan that started after its removal finds no connection", async () => {
  const scans: ((open: Flow[]) => void)[] = [];
  const draining = new DrainingConnections(
    (onFlow) => new Promise((resolve) => scans.push((open) => resolve(ok(open.forEach((one) => onFlow(one)))))),
    () => {},
  );
  const finishScan = async (open: Flow[]): Promise<void> => {
    await expect.poll(() => draining.isBusy("b") && scans.length).toBe(1);
    scans.pop()?.(open);
    await new Promise(setImmediate);
  };
  const other = [{ ...flow, target: "10.0.0.3:31000" }];
  draining.set(flow.address, new Map([["a", other]]));
  expect([draining.isBusy("a"), draining.isBusy("b")]).toEqual([true, false]);
  draining.set(flow.address, new Map(Object.entries({ a: other, b: [flow] })));
  await finishScan([]);
  expect([draining.isBusy("a"), draining.isBusy("b")]).toEqual([false, true]);
  await finishScan([flow]);
  await finishScan([]);
  expect(draining.isBusy("b")).toBe(false);
});
