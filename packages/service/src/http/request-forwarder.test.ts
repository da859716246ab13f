import { once } from "node:events";
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { serve } from "../../test/servers.ts";
import { relayResponse } from "./request-forwarder.ts";

test("discards the upstream response if the client has already disconnected", async () => {
  const body = new PassThrough();
  const abort = new AbortController();
  let relayed: Promise<void> | undefined;
  const address = await serve((_request, response) => {
    relayed = once(response, "close").then(() => relayResponse({ statusCode: 200, headers: {}, body } as never, response));
    abort.abort();
  });
  await expect(fetch(`http://${address}`, { signal: abort.signal })).rejects.toThrow("aborted");
  await relayed;
  await expect.poll(() => body.destroyed).toBe(true);
});
