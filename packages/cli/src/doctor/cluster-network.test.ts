import { expect, test } from "vitest";
import { clusterNetworkFindings } from "./cluster-network.ts";

const network = { range: "10.32.0.0/11", maxMachines: 1_500, isolation: true, isReady: true, waitsFor: [] };

test("isolation is recommended while it is off, without a failure", () => {
  expect(clusterNetworkFindings({ network, warnings: [] }).text).not.toContain("Warning");
  expect(clusterNetworkFindings({ network: { ...network, isolation: false }, warnings: [] })).toEqual({
    text: expect.stringContaining("mesolite config set network.isolation true"),
    hasFailures: false,
  });
});

test.each([true, false])("a broken link is a failure only if the network is ready (%s)", (isReady) => {
  const warnings = [{ code: "networkUnreachable", text: "b cannot reach a" }];
  expect(clusterNetworkFindings({ network: { ...network, isReady }, warnings })).toEqual({
    text: expect.stringContaining("Warning: b cannot reach a"),
    hasFailures: isReady,
  });
});
