import { ok } from "@mesolite/base";
import { afterEach, expect, test, vi } from "vitest";
import { machineNetwork } from "../../test/network-fixtures.ts";
import { openHostFirewall } from "./host-firewall.ts";
import { LocalSubnet } from "./local-subnet.ts";
import { MemberTable } from "./member-table.ts";
import { PacketFilter } from "./packet-filter.ts";
import { configurePorts, ensureRouting, readActiveDevices, requireMarks } from "./routing.ts";

vi.mock("./host-firewall.ts");
vi.mock("./packet-filter.ts");
vi.mock("./routing.ts");
afterEach(() => vi.useRealTimers());

test("without events, routes and the host's firewall are checked every 10 seconds, and after a change of the devices or the filter", async () => {
  vi.useFakeTimers();
  vi.spyOn(PacketFilter.prototype, "update").mockResolvedValue(ok(undefined));
  const check = vi.spyOn(PacketFilter.prototype, "check").mockResolvedValue(true);
  for (const step of [openHostFirewall, configurePorts, ensureRouting, requireMarks]) step.mockResolvedValue(ok([]));
  const parts = { members: new MemberTable(() => {}), file: { write: () => ok(undefined) }, log: { warn() {} } };
  const subnet = new LocalSubnet(machineNetwork(1), undefined, parts);
  const checksAfter = async (ms) => {
    vi.advanceTimersByTime(ms);
    await subnet.repair();
    return [ensureRouting, openHostFirewall].map((step) => step.mock.calls.length);
  };
  expect(await checksAfter(0)).toEqual([1, 1]);
  expect(await checksAfter(2_000)).toEqual([1, 1]);
  expect(await checksAfter(8_000)).toEqual([2, 2]);
  readActiveDevices.mockResolvedValue("1,7");
  expect(await checksAfter(2_000)).toEqual([3, 3]);
  check.mockResolvedValue(false);
  expect(await checksAfter(2_000)).toEqual([3, 4]);
});
