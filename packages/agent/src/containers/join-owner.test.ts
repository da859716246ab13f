import { confinedLabel, type ContainerSpec, containerUserLabel, noNewPrivilegesLabel, sidecarParameter } from "@mesolite/base";
import type { ContainerInfo_DockerInfo } from "@mesolite/wire";
import { expect, it } from "vitest";
import { joinOwner } from "./join-owner.ts";

type Task = Parameters<typeof joinOwner>[1];

function task(role: string, docker: Partial<ContainerInfo_DockerInfo> = {}, label = "other"): Task {
  return {
    labels: { labels: [{ key: confinedLabel }, { key: noNewPrivilegesLabel, value: "true" }, { key: label }] },
    resources: [{ name: "cpus", type: "SCALAR", allocation_info: { role } }],
    container: { type: "DOCKER", docker: { image: "vpn", network: "BRIDGE", ...docker } },
  };
}

function join(value: string, info: Task): ReturnType<typeof joinOwner> {
  const parameters = [
    { key: "dns-search", value: "shop" },
    { key: sidecarParameter, value },
  ];
  const owner = { kind: "command", phase: "running", containerId: "c1", task: { info } } as const;
  return joinOwner({ docker: { parameters } } as unknown as ContainerSpec, task("eng"), new Map([["vpn", owner]]));
}

it("joins the container of the named task", () => {
  const docker = { networkOwner: "c1", parameters: [{ key: "network", value: "container:mesos-c1" }] };
  expect(join("network:vpn", task("eng"))).toEqual({ ok: true, value: { docker } });
});

it.each([
  ["network:db", "no such task", task("eng")],
  ["network:vpn", "another role", task("ops")],
  ["network:vpn", "of its own", task("eng", { network: "HOST" })],
  ["pid:vpn", "of its own", task("eng", { parameters: [{ key: "pid", value: "host" }] })],
  ["pid:vpn", "the same user", task("eng", {}, containerUserLabel)],
])("rejects %s: %s", (value, message, owner) => {
  expect(join(value, owner)).toEqual({ ok: false, error: expect.stringContaining(message) });
});
