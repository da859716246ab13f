import { expect, test } from "vitest";
import { commandTask, World } from "../../../agent/test/world.ts";
import { checkSandboxesListed } from "./listed-sandboxes.ts";

test("detects a sandbox that does not resolve, and a sandbox without a summary", () => {
  const world = new World().up();
  world.run(commandTask("t"));
  world.containerStarted("t");
  world.containerExited("t", { kind: "exited", code: 1 });
  world.ackAll("t");
  const { state } = world.agent;
  checkSandboxesListed("m", state);
  expect(() => checkSandboxesListed("m", { ...state, newestSandboxes: new Map() })).toThrow("does not resolve");
  const gc = new Map([...state.gc].map(([path, entry]) => [path, { ...entry, summary: undefined }]));
  expect(() => checkSandboxesListed("m", { ...state, gc })).toThrow("without a summary");
});
