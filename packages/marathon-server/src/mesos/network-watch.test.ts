import type { MachineNetwork } from "@mesolite/base";
import { expect, onTestFinished, test, vi } from "vitest";
import { NetworkWatch } from "./network-watch.ts";

test("a network without a link is not ready while another host runs an agent", async () => {
  vi.useFakeTimers();
  const subnet = "10.32.0.0/23";
  const machines = [{ name: "a", ip: "192.0.2.1", subnet }];
  const current: MachineNetwork = {
    range: subnet,
    subnet,
    mtu: 1500,
    bridge: "b",
    leaseSocket: "",
    isolation: true,
    isReady: true,
    machines,
  };
  const file = { current };
  let ips: string[] = [];
  const reported: unknown[] = [];
  const watch = new NetworkWatch({
    file,
    listAgents: async () => ips.map((ip) => ({ ip, total: {} })),
    feed: ({ network }) => reported.push(network?.isReady),
  });
  onTestFinished(() => {
    watch.stop();
    vi.useRealTimers();
  });
  const reportsWith = async (...listed: string[]): Promise<unknown[]> => {
    ips = listed;
    await vi.advanceTimersByTimeAsync(3_000);
    return reported.splice(0);
  };
  watch.start();
  expect(await reportsWith("192.0.2.1")).toEqual([]);
  expect(await reportsWith("192.0.2.1", "127.0.0.9")).toEqual([false]);
  expect(await reportsWith()).toEqual([]); // The master has restarted.
  expect(await reportsWith("192.0.2.1")).toEqual([true]);
  file.current = { ...current, link: "link0" };
  expect(await reportsWith("192.0.2.2")).toEqual([true]);
});
