import { expect, test } from "vitest";
import { adaptiveSettings } from "./adaptive-settings.ts";

test.each([
  ["master", [], "agent_reregister_timeout,agent_ping_timeout,allocator_recovery_timeout"],
  ["master", ["--slave_reregister_timeout=20secs", "--max_agent_ping_timeouts=2"], "allocator_recovery_timeout"],
  ["marathon", ["--max_running_deployments=100"], "launch_tokens,max_instances_per_offer"],
  ["marathon", ["--launch_tokens=1", "--max_tasks_per_offer=1", "--max_running_deployments=1"], undefined],
] as const)("if the operator gives the %s %j, these flags adapt: %s", (daemon, words, expected) => {
  expect(adaptiveSettings(daemon, { [daemon]: words })).toBe(expected);
});
