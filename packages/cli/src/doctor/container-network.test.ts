import { expect, it } from "vitest";
import { checkContainerNetworks, containerNetworkWarnings } from "./container-network.ts";

const blocked = { outcome: "failed", text: "Containers cannot resolve names", commands: ["ufw allow 53"] };
const passed = { outcome: "passed", text: "", commands: [] };
const checks = { a: blocked, b: passed, c: blocked, d: { outcome: "skipped", text: "no Docker Engine", commands: [] } };
const client = { call: async (_route, { params }) => checks[params.name] };

it("prints the missing rules last, and once for the machines that share them", async () => {
  expect(await checkContainerNetworks(client, Object.keys(checks))).toEqual({
    hasFailures: true,
    text: `Containers reach DNS and virtual IPs on 1 machine.
Containers were not tested on d: no Docker Engine.

a, c: Containers cannot resolve names. To allow it, run this on the machine:

  sudo ufw allow 53

"mesolite doctor" repeats the test.
`,
  });
  expect((await checkContainerNetworks(client, ["b", "d"])).hasFailures).toBe(false);
});

it("warns at setup only about a failure", async () => {
  expect(await containerNetworkWarnings({ call: async () => passed })).toEqual([]);
  expect(await containerNetworkWarnings({ call: async () => blocked })).toEqual([expect.stringContaining("sudo ufw allow 53")]);
});
