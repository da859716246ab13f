import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { attempt, change, marathonAt, masterAt, MissingRouteError } from "./request.ts";

test.each([
  [403, "{\"message\":\"Principal 'ann' is not authorized for view_apps of '/ops'\"}", "Principal 'ann' is not authorized for"],
  [403, "Principal 'ann' is not authorized for view_flags\n", "Principal 'ann' is not authorized for view_flags"],
  [500, "disk full", "returned 500: disk full"],
  [401, "The token has expired\n", "rejected the token: The token has expired"],
])("status %i with the body %s becomes a one-line message", async (status, body, text) => {
  const url = await serve((_, response) => response.writeHead(status).end(body));
  const outcome = await attempt(masterAt(url).flags());
  expect(outcome).toEqual({
    kind: "failed",
    isForbidden: status === 403,
    ...(status === 401 && { isUnauthenticated: true }),
    message: expect.stringMatching(/^[^\n{}]+$/),
  });
  expect(outcome).toMatchObject({ message: expect.stringContaining(text) });
});

test("an error names Marathon with its path prefix and without the password", async () => {
  const { host } = new URL(await serve((_, response) => response.writeHead(401).end()));
  const result = change("/web", marathonAt(`http://me:secret@${host}/marathon`).apps.restart("/web"));
  await expect(result).rejects.toThrow(`//${host}/marathon`);
  await expect(result).rejects.not.toThrow("secret");
});

test("an empty address is reported as unknown", async () => {
  expect(await attempt(masterAt("").flags())).toMatchObject({ message: expect.stringMatching(/unknown. Set it with --master/) });
});

test.each([
  [409, { code: "lockedByDeployment", message: "reworded" }, /Use --force/, false],
  [409, { message: "App is locked by one or more deployments." }, /Use --force/, false],
  [409, { code: "conflict", message: "the disk is locked" }, /^\/web: the disk is locked$/, false],
  [404, { code: "appNotFound", message: "reworded" }, /^\/web: reworded$/, false],
  [404, { message: "App '/web' does not exist" }, /does not exist$/, false],
  [404, { code: "routeNotFound", message: "this route does not exist" }, /this route/, true],
  [404, { message: "Not found" }, /Not found/, true],
])("a change that fails with %i %j is classified by its code, if it has one", async (status, body, text, isMissingRoute) => {
  const url = await serve((_, response) => response.writeHead(status).end(JSON.stringify(body)));
  const error: unknown = await change("/web", marathonAt(url).apps.restart("/web")).catch((caught: unknown) => caught);
  expect(error).toMatchObject({ message: expect.stringMatching(text) });
  expect(error instanceof MissingRouteError).toBe(isMissingRoute);
});
