import { expect, test } from "vitest";
import { errorCodeOf } from "./errors.ts";

test.each([
  [404, { message: "App '/a' does not exist", code: "appNotFound" }, "appNotFound"],
  [404, { message: "App '/a' does not exist" }, "notFound"],
  [404, { message: "URI not found: /v2/volumes" }, "routeNotFound"],
  [404, "There is no agent a", "agentNotFound"],
  [409, { message: "App is locked by one or more deployments." }, "lockedByDeployment"],
  [409, { message: "An app with id [/a] already exists." }, "conflict"],
  [401, "", "unauthenticated"],
  [418, null, "badRequest"],
  [599, undefined, "internalError"],
])("status %i with %j has the code %s", (status, body, code) => {
  expect(errorCodeOf(status, body)).toBe(code);
});
