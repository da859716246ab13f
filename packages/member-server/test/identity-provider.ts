/** An OpenID provider with one person. It replaces the refresh token at each use, and rejects the previous ones. */
import { hash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { onTestFinished } from "vitest";

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url");

export async function startIdentityProvider() {
  const verifier = "v".repeat(43);
  const [challenge, origin] = [hash("sha256", verifier, "base64url"), "https://m1"];
  const valid = new Set<string>();
  let issued = 0;
  function respond(path: string | undefined, form: URLSearchParams): [number, object] {
    const { issuer: iss, failure, groups } = provider;
    if (path !== "/token")
      return [
        200,
        { issuer: iss, authorization_endpoint: iss, token_endpoint: `${iss}/token`, scopes_supported: ["offline_access"] },
      ];
    if (failure) return [failure[0], { error: failure[1] }];
    const used = form.get("refresh_token");
    if (used !== null && !valid.delete(used)) return [400, { error: "invalid_grant" }];
    if (used !== null) provider.refreshes++;
    const [iat, refresh_token] = [Math.floor(Date.now() / 1_000), `refresh-${issued++}`];
    valid.add(refresh_token);
    const claims = { iss, aud: "mesolite", sub: "1", nonce: challenge, iat, exp: iat + 600, email: "sam@example.com", groups };
    return [
      200,
      { access_token: "a", token_type: "bearer", refresh_token, id_token: `${encode({ alg: "RS256" })}.${encode(claims)}.AA` },
    ];
  }
  const server = createServer((request, response) => {
    void text(request).then((form) => {
      const [status, body] = respond(request.url, new URLSearchParams(form));
      return response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
    });
  });
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const provider = {
    issuer: `http://127.0.0.1:${server.address().port}`,
    groups: ["dev"] as string[] | undefined,
    failure: undefined as [status: number, error: string] | undefined,
    refreshes: 0,
    signOn: (client) =>
      client.call("POST /sessions", {
        body: { client: "cli", sso: { origin, verifier, response: `code=c&state=${challenge}.` } },
      }),
  };
  return provider;
}
