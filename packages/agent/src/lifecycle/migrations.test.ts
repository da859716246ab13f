import { labelsWith } from "@mesolite/base";
import { expect, test } from "vitest";
import { commandTask, World } from "../../test/world.ts";
import { decodeRecord, encodeRecord } from "../store/record-codec.ts";

function running(fields = {}): World {
  const world = new World().up();
  world.run(commandTask("t", fields));
  world.containerStarted("t");
  world.ackAll("t");
  return world;
}

test("a service that was launched after a rollback gets the ID of its files", () => {
  const labels = Object.entries(labelsWith({ composeService: "web" })).map(([key, value]) => ({ key, value }));
  const world = running({ labels: { labels } });
  const { header, message } = decodeRecord(world.store.get("tasks/f-1/t/info"));
  const spec = { ...header.spec, docker: { image: "web", parameters: [] } };
  world.store.set("tasks/f-1/t/info", encodeRecord({ ...header, spec }, message));
  expect(world.crash().start().of("recoverContainers").at(-1)?.containers[0]?.docker?.filesId).toBe("t");
});

test("the undecodable mark of an adoption is removed", () => {
  const world = running().crash();
  const key = "frameworks/ (this work directory was adopted by a managed machine; do not use or delete it)";
  world.store.set(key, Uint8Array.of(0xff));
  expect([world.start().of("exit"), world.store.has(key)]).toEqual([[], false]);
});

test("the store of a later release stops the agent, and stays unchanged", () => {
  const world = running().crash();
  world.store.set("format", Buffer.from("99"));
  const before = new Map(world.store);
  expect(world.start().of("exit")[0]?.message).toContain("The agent's checkpoint has format 99");
  expect(world.store).toEqual(before);
});
