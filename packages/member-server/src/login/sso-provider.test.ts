import { once } from "node:events";
import { createServer } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { authorizationUrl } from "./sso-provider.ts";

test("busy clients do not keep another one from signing on", async () => {
  const provider = createServer((_request, response) =>
    response.setHeader("Content-Type", "application/json").end(JSON.stringify({ issuer, authorization_endpoint: issuer })),
  );
  onTestFinished(() => void provider.close().closeAllConnections());
  await once(provider.listen(0, "127.0.0.1"), "listening");
  const issuer = `http://127.0.0.1:${provider.address().port}`;
  const start = (client: string): Promise<string> =>
    authorizationUrl((name) => ({ issuer, client_id: "mesolite" })[name], "https://m1", "challenge", undefined, client).then(
      () => "ok",
      ({ code }) => code,
    );
  const accepted = async (client: string): Promise<number> =>
    (await Promise.all(Array.from({ length: 25 }, () => start(client)))).filter((code) => code === "ok").length;
  expect(await Promise.all(["a", "b", "c", "d"].map(accepted))).toEqual([20, 20, 1, 1]);
  expect(await accepted("a")).toBe(20);
});
