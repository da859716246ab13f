import { expect, it } from "vitest";
import { converted } from "../test/compose.ts";

function convert(keys: string, ofOwner = ""): { app: unknown; problems: string } {
  const { project, problems } = converted(`services:
  app: { image: a, ${keys} }
  vpn: { image: v, ${ofOwner} }
  other: { image: o, network_mode: "service:vpn" }`);
  return { app: project?.group.apps.find(({ id }) => id === "/shop/app"), problems: problems.join("\n") };
}

it.each([
  ["network_mode: service:vpn", "", ["network"]],
  ["network_mode: service:other", "", ["network"]],
  ["network_mode: container:shop-vpn-1", "", ["network"]],
  ["network_mode: container:gate", "container_name: gate", ["network"]],
  ["network_mode: service:vpn", "network_mode: host", []],
  ["pid: service:vpn, ipc: service:vpn", "ipc: shareable", ["pid", "ipc"]],
])("%s makes a sidecar", (keys, ofOwner, share) => {
  const { app } = convert(keys, ofOwner);
  expect(app).toMatchObject({ sidecar: { of: "/shop/vpn", share } });
  expect(JSON.stringify(app)).not.toContain("service:");
});

it.each([
  ["network_mode: service:app", "in a cycle"],
  ["network_mode: service:nope", 'there is no service "nope"'],
  ["network_mode: container:foreign", "no service of this project"],
  ["network_mode: service:vpn, ports: [80]", 'move it to the service "vpn"'],
  ["network_mode: service:vpn, pid: service:other", "only one other"],
])("%s is rejected", (keys, message) => {
  expect(convert(keys)).toEqual({ app: undefined, problems: expect.stringContaining(message) });
});

it("gives a scheduled service no instances, and marks the arguments of its entrypoint", () => {
  const { app } = convert('scale: 1, entrypoint: [sh, -c], command: [date], x-mesolite: { schedule: "0 3 * * *" }');
  expect(app).toMatchObject({ instances: 0, schedule: "0 3 * * *", compose: { entrypointArgs: 1 } });
});
