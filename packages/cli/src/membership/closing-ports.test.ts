import type { App, PodDefinition, Setting } from "@mesolite/api";
import { labelOf } from "@mesolite/base";
import { expect, test } from "vitest";
import { closesMappedPorts, closingPortsText } from "./closing-ports.ts";

test.each([
  [{ default: "compose" }, true],
  [{ default: "compose", overrides: [{ machine: "a", value: "all" }] }, true],
  [{ default: "compose", overrides: ["a", "b"].map((machine) => ({ machine, value: "compose" })) }, false],
  [{ default: "compose", value: "none" }, false],
  [{ default: "unpublished" }, false],
])("with the setting %j, an upgrade of two machines closes ports: %s", (setting, expected) => {
  expect(closesMappedPorts({ overrides: [], ...setting } as unknown as Setting, ["a", "b"])).toBe(expected);
});

test("names the apps and pods with mapped ports, and the setting for a load balancer", () => {
  const container = { portMappings: [{ containerPort: 80, hostPort: 0 }] };
  const apps = [
    { id: "/cache", container, labels: {} },
    { id: "/shop/db", container, labels: { [labelOf("composeService")]: "db" } },
    { id: "/inside", labels: {}, container: { portMappings: [{ containerPort: 80 }] } },
    { id: "/command", labels: {}, portDefinitions: [{ port: 10_000 }] },
  ] as unknown as App[];
  const containers = [{ endpoints: [{ hostPort: 0 }] }, {}];
  const pods = [
    { id: "/pod", networks: [{ mode: "container/bridge" }], containers },
    { id: "/on-host", networks: [{ mode: "host" }], containers },
  ] as unknown as PodDefinition[];
  const text = closingPortsText(apps, pods);
  expect(text.match(/(?<=^ {2})\/\S+/gm)).toEqual(["/cache", "/pod"]);
  expect(text).toContain("mesolite config set agent.private_ports_clients");
  expect(closingPortsText(apps.slice(1), pods.slice(1))).toBe("");
});
