import { afterEach, expect, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { marathonAt, readAhead } from "./request.ts";

afterEach(() => vi.restoreAllMocks());

/** The server responds with the number of its requests, the first of which has been read ahead. */
async function setUp(firstStatus = 200) {
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  let count = 0;
  const url = await serve((_, response) => void response.writeHead(++count === 1 ? firstStatus : 200).end(`${count}`));
  await new Promise((resolve) => readAhead(url, (client) => [client.info().then(resolve, resolve)]));
  return { client: marathonAt(url), url, now };
}

test("a response serves one request with the same credentials", async () => {
  const { client, url } = await setUp();
  expect([await marathonAt(url.replace("//", "//a:b@")).info(), await client.info(), await client.info()]).toEqual([2, 1, 3]);
});

test("a write discards the response", async () => {
  const { client } = await setUp();
  await client.write("POST", "/v2/apps", { body: {} });
  expect(await client.info()).toBe(3);
});

test.each([
  ["old", 200, 3_000],
  ["failed", 503, 0],
])("a read that is %s is repeated", async (_, status, ageMs) => {
  const { client, now } = await setUp(status);
  now.mockReturnValue(ageMs);
  expect(await client.info()).toBe(2);
});
