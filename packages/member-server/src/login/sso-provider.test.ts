import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { createHash } from "node:crypto";
import { expect, onTestFinished, test, vi } from "vitest";
import { addressesIn, authorizationUrl, identityOf } from "./sso-provider.ts";
import { startForwardProxy } from "../../../../tests/support/forward-proxy.ts";
import { testCa, testPem } from "../../../../tests/support/test-certificates.ts";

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

test("a login uses https_proxy for each endpoint that is not exempt", async () => {
  const pem = testPem(["sso.test", "127.0.0.1"]);
  const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url");
  const nonce = createHash("sha256").update("verifier").digest("base64url");
  const provider = createHttpsServer({ cert: pem, key: pem }, ({ url = "" }, response) => {
    const iat = Math.floor(Date.now() / 1_000);
    const id_token = `${encode({ alg: "RS256" })}.${encode({ iss: issuer, aud: "mesolite", sub: "ann", nonce, iat, exp: iat + 600 })}.AA`;
    const bodies = {
      "/token": { access_token: "a", token_type: "bearer", id_token },
      "/me": { sub: "ann", email: "ann@example.com" },
    };
    const metadata = { issuer, token_endpoint: `${issuer}/token`, userinfo_endpoint: `https://127.0.0.1:${port}/me` };
    response.setHeader("Content-Type", "application/json").end(JSON.stringify(bodies[url] ?? metadata));
  });
  onTestFinished(() => {
    vi.unstubAllEnvs();
    provider.close().closeAllConnections();
  });
  await once(provider.listen(0, "127.0.0.1"), "listening");
  const [{ port }, proxy] = [provider.address(), await startForwardProxy()];
  const issuer = `https://sso.test:${port}`;
  vi.stubEnv("https_proxy", proxy.url);
  const settings = { issuer, client_id: "mesolite", issuer_ca: testCa.certificate };
  const request = { origin: "https://m1", response: `code=c&state=${nonce}.`, verifier: "verifier" };
  expect(await identityOf((name) => settings[name], request, "a")).toMatchObject({ name: "ann@example.com" });
  expect([...proxy.targets]).toEqual([`sso.test:${port}`]);
});

test.each([
  [{ email_verified: true }, "https://id.test", ["ann@example.com", "@example.com"]],
  [{ xms_edov: true }, "https://id.test", ["ann@example.com", "@example.com"]],
  [{}, "https://id.test", undefined],
  [{ email_verified: "false" }, "https://id.test", undefined],
  [{ email_verified: true, email: "eve@evil.test@example.com" }, "https://id.test", undefined],
  [{ email_verified: true, email: "\u212Aim@example.com" }, "https://id.test", undefined],
  [{ email_verified: true, hd: "example.com" }, "https://accounts.google.com", ["ann@example.com", "@example.com"]],
  [{ email_verified: true }, "https://accounts.google.com", ["ann@example.com"]],
])("the claims %j from %s prove the addresses %j", (claims, issuer, expected) => {
  expect(addressesIn({ email: "Ann@Example.com", ...claims }, issuer)).toEqual(expected);
});
