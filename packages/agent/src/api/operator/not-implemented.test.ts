import { expect, it } from "vitest";
import { contextOf, replyOf, requestOf } from "../../../test/api-request.ts";
import { World } from "../../../test/world.ts";

const json = { "Content-Type": "application/json" };
const info = { type: "org.example.storage", name: "disks" };

it.each([
  { type: "ADD_RESOURCE_PROVIDER_CONFIG", add_resource_provider_config: { info } },
  { type: "UPDATE_RESOURCE_PROVIDER_CONFIG", update_resource_provider_config: { info } },
  { type: "REMOVE_RESOURCE_PROVIDER_CONFIG", remove_resource_provider_config: info },
  { type: "MARK_RESOURCE_PROVIDER_GONE", mark_resource_provider_gone: { resource_provider_id: { value: "p" } } },
])("returns 501 for $type, because resource providers are not implemented", (call) => {
  expect(replyOf(requestOf("POST /api/v1", json, JSON.stringify(call)), contextOf(new World().up())).status).toBe(501);
});

it("returns 501 for the resource provider API", () => {
  expect(replyOf(requestOf("POST /api/v1/resource_provider", json, "{}"), contextOf(new World().up())).status).toBe(501);
});
