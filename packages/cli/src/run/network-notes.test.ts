import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { emptyNetworkNotes, projectHint } from "./network-notes.ts";
import { type JobOptions, oneOffJob } from "./one-off-job.ts";

const projects = [
  { id: "/shop/removed", services: [] },
  ...["/shop/store", "/shop2/blog"].map((id) => ({ id, services: [`${id}/web`] })),
];
const networks = [
  { id: "/shop/back", members: [{ kind: "job", addresses: [] }] },
  { id: "/shop/store/back", members: [{ kind: "app", addresses: [] }] },
];
const startMarathon = () =>
  serve((_request, response) => response.end(JSON.stringify({ range: "10.32.0.0/12", networks, projects })));

test.each([
  ["back", ["no service is on the network /shop/back yet. Did you mean /shop/store/back?"]],
  ["/shop/store/back", []],
  ["/bank/back", []],
  ["bridge", []],
])("--network %s has the notes %j", async (name, notes) => {
  expect(await emptyNetworkNotes(oneOffJob([], "/shop", { image: "a", network: [name] }), await startMarathon())).toEqual(notes);
});

test.each<[string, JobOptions, string | undefined]>([
  ["/shop", { image: "a" }, "--group /shop/store"],
  ["/shop/store", { image: "a" }, undefined],
  ["/shop", { image: "a", network: ["host"] }, undefined],
  ["/shop", {}, undefined],
])("a failed run in %s with %j suggests %s", async (group, options, expected) => {
  const hint = await projectHint(oneOffJob(["psql"], group, options), await startMarathon());
  expect(hint?.replace(/.*as with /, "")).toBe(expected);
});
