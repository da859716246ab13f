import { createServer, type Server } from "node:http";
import { silentLog } from "@mesolite/runtime";
import { HttpAuthenticator } from "@mesolite/service";
import { afterEach, expect, test } from "vitest";
import { marathonAuthConfig } from "./auth/marathon-auth.ts";
import { marathonHttp, type MarathonHttpParts } from "./marathon-http.ts";

const open = new HttpAuthenticator(undefined, silentLog);
const usual = { allowOrigins: [], gzip: false, log: silentLog, core: {}, pagesDir: "/none" };
const core = { state: () => ({ config: {} }), nowMs: () => 0 };
let server: Server | undefined;
afterEach(async () => {
  if (server) await new Promise((resolve) => server?.close(resolve));
  server = undefined;
});

/** Sends the CORS preflight that a page from `origin` needs before it may send an Authorization header. */
async function preflight(allowOrigins: readonly string[], origin: string): Promise<Response> {
  const options = { ...usual, allowOrigins, credentials: { principals: { current: new Map([["u", "p"]]) }, realm: "r" } };
  const authenticator = new HttpAuthenticator(marathonAuthConfig(options.credentials), silentLog);
  server = createServer(marathonHttp({ options, authenticator } as unknown as MarathonHttpParts));
  await new Promise<void>((resolve) => server?.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  return fetch(`http://127.0.0.1:${port}/v2/apps`, {
    method: "OPTIONS",
    headers: { Origin: origin, "Access-Control-Request-Method": "GET", "Access-Control-Request-Headers": "authorization" },
  });
}

test("responds to a preflight without authentication, for the requesting origin", async () => {
  const answer = await preflight(["http://a", "http://b"], "http://b");
  expect(answer.status).toBe(200);
  expect(Object.fromEntries(answer.headers)).toMatchObject({
    "access-control-allow-origin": "http://b",
    "access-control-allow-headers": "authorization",
    "access-control-allow-methods": "GET, HEAD, OPTIONS",
    "access-control-max-age": "86400",
    vary: "Origin",
  });
});

test("* allows every origin, and an unlisted origin is not allowed", async () => {
  expect((await preflight(["*"], "http://c")).headers.get("access-control-allow-origin")).toBe("*");
  await new Promise((resolve) => server?.close(resolve));
  expect((await preflight(["http://a"], "http://c")).headers.get("access-control-allow-origin")).toBeNull();
});

test("agent file requests under /ui/ are not served as web UI files", async () => {
  const page = () => ({ status: 200 });
  const agentAddress = () => Promise.resolve(undefined);
  server = createServer(
    marathonHttp({ options: usual, page, agentAddress, ...core, authenticator: open } as unknown as MarathonHttpParts),
  );
  await new Promise<void>((resolve) => server?.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  const ask = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${port}/ui/${path}`);
  expect((await ask("agents/A/files/browse?path=/")).status).toBe(404);
  expect((await ask("apps")).status).toBe(200);
});

test("HEAD / also redirects to the web UI", async () => {
  server = createServer(
    marathonHttp({
      options: usual,
      ...core,
      authenticator: open,
    } as unknown as MarathonHttpParts),
  );
  await new Promise<void>((resolve) => server?.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  const head = await fetch(`http://127.0.0.1:${port}/`, { method: "HEAD", redirect: "manual" });
  expect([head.status, head.headers.get("location")]).toEqual([302, "/ui/"]);
});

test("rejects cross-site writes, with or without --access_control_allow_origin", async () => {
  server = createServer(
    marathonHttp({
      options: { ...usual, allowOrigins: ["*"] },
      authenticator: open,
    } as unknown as MarathonHttpParts),
  );
  await new Promise<void>((resolve) => server?.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  const headers = { Origin: "http://elsewhere", "Content-Type": "text/plain" };
  const answer = await fetch(`http://127.0.0.1:${port}/v2/apps`, { method: "POST", headers, body: "{}" });
  expect([answer.status, await answer.text()]).toEqual([
    403,
    'Requests from the Origin "http://elsewhere" are not allowed to make changes\n',
  ]);
});
