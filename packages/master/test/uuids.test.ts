// Mesos accepts only UUIDs of versions 1 to 5. A Mesos agent aborts when it receives any other.
import { hexText } from "@mesolite/base";
import type { Offer_Operation } from "@mesolite/wire";
import { expect, test } from "vitest";
import { resources } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

const version4 = /^.{12}4.{3}[89ab].{15}$/;
const reserved = resources("mem:1").map((one) => ({ ...one, reservations: [{ type: "DYNAMIC" as const, role: "web" }] }));
const reserve: Offer_Operation = { type: "RESERVE", reserve: { resources: reserved } };

test("operations of frameworks and of operators are sent with version 4 UUIDs", () => {
  const world = new World();
  const agent = world.newAgent().register();
  const agent_id = { value: agent.id ?? "" };
  for (let i = 0; i < 10; i++) world.operate({ type: "RESERVE_RESOURCES", reserve_resources: { agent_id, resources: reserved } });
  const framework = world.newScheduler().subscribe();
  world.settle();
  framework.accept(
    [framework.lastOffer],
    Array.from({ length: 10 }, () => reserve),
  );
  const sent = agent.messages("mesos.internal.ApplyOperationMessage");
  expect(new Set(sent.map(({ operation_uuid }) => hexText(operation_uuid.value))).size).toBe(20);
  for (const { operation_uuid, resource_version_uuid } of sent) {
    expect(hexText(operation_uuid.value)).toMatch(version4);
    expect(hexText(resource_version_uuid.uuid.value)).toMatch(version4); // This agent has not reported a version.
  }
});

test("an acknowledgement with an invalid UUID does not reach the agent", () => {
  const world = new World();
  const agent = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  framework.launchOne("t");
  const uuid = new Uint8Array(16).fill(0xff);
  const forwarded = () => agent.messages("mesos.internal.StatusUpdateAcknowledgementMessage").map((body) => body.uuid);

  agent.update("t", "TASK_STARTING");
  framework.acknowledge({ ...framework.lastStatus, uuid });
  framework.acknowledge({ ...framework.lastStatus, task_id: { value: "unknown" }, uuid });
  expect(forwarded()).toEqual([]);
});
