import { expect, test } from "vitest";
import { findUnknownFields } from "../api/unknown-fields.ts";
import { classifyTaskFailure, parseUnknownField } from "./uncoded-text.ts";

test.each([
  ["Memory limit exceeded: Requested: 64MB Maximum Used: 64MB\n\nMEMORY STATISTICS:\nuser 1", "memoryLimit"],
  ["Command exited with status 127", "commandNotFound"],
  ["Command exited with status 126", "commandNotExecutable"],
  ["Command exited with status 1", "other"],
  ["Failed to launch container: cannot get an address on the cluster network: timed out", "networkUnavailable"],
  ['Failed to launch container: cannot join the network "images": this agent has no cluster network', "networkRejected"],
  ["Failed to launch container: cannot use the persistent volume at images: ENOENT", "volumeUnusable"],
  ['Failed to launch container: can\'t run as user "ghost": this machine has no user', "unknownUser"],
  ["Failed to launch container: can't pull the image nobody/nothing:1", "imageFailed"],
  ["Failed to fetch http://127.0.0.1:1/x: 404", "fetchFailed"],
])("classifies %j as %s", (message, kind) => expect(classifyTaskFailure({ message })).toBe(kind));

test("a specific reason takes precedence over the message, and a general one does not", () => {
  const message = "Command exited with status 127";
  expect(classifyTaskFailure({ reason: "REASON_CONTAINER_LIMITATION_MEMORY", message })).toBe("memoryLimit");
  expect(classifyTaskFailure({ reason: "REASON_COMMAND_EXECUTOR_FAILED", message })).toBe("commandNotFound");
});

test("recovers the parameters of the current and the released unknown-field warnings", () => {
  const warnings = findUnknownFields("POST", "/v2/apps", { replicas: 2, image: "nginx", zzzzzz: 1 });
  expect(warnings.map(parseUnknownField)).toEqual([
    { path: "/replicas", suggestion: "instances" },
    { path: "/image", parent: "container.docker" },
    { path: "/zzzzzz" },
  ]);
  expect(parseUnknownField("unknown field /image is ignored: it belongs into container.docker")).toEqual({
    path: "/image",
    parent: "container.docker",
  });
});
