import { userInfo } from "node:os";
import { expect, test } from "vitest";
import { defaultCapabilities, frameworkInfo } from "./framework-info.ts";

test("defaults to this process's user, the role *, the default capabilities and no failover", () => {
  const info = frameworkInfo({ name: "n" });
  expect(info).toMatchObject({
    name: "n",
    user: userInfo().username,
    roles: ["*"],
    capabilities: defaultCapabilities.map((type) => ({ type })),
  });
  expect([info.role, info.failover_timeout, info.id]).toEqual([undefined, undefined, undefined]);
});

test("converts times to seconds, and uses the legacy role field without MULTI_ROLE", () => {
  expect(
    frameworkInfo({ name: "n", user: "u", id: "F", roles: ["web"], capabilities: ["GPU_RESOURCES"], failoverTimeoutMs: 1_500 }),
  ).toMatchObject({
    id: { value: "F" },
    role: "web",
    failover_timeout: 1.5,
    capabilities: [{ type: "GPU_RESOURCES" }],
  });
});
