import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { apply } from "../apply/apply.ts";

function directoryWith(files: Readonly<Record<string, string>>): string {
  const path = mkdtempSync(join(tmpdir(), "mesolite-compose-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(join(path, name, ".."), { recursive: true });
    writeFileSync(join(path, name), content);
  }
  return path;
}

const shop = "name: shop\nservices:\n  web: { image: app }\n";

type Responses = Readonly<Record<string, readonly [status: number, body: object]>>;

/** Applies a project to a mock Marathon. @returns the error message, the requests that change something, and the output */
async function applied(compose: string, given: Responses) {
  const responses: Responses = {
    "/v2/info": [200, { hasObjections: true, network: { isReady: true }, marathon_config: {} }],
    "/v2/images::inspect": [200, { state: "found", image: { volumes: [], ports: [] } }],
    "/v2/services": [200, { services: [] }],
    "/v2/releases": [200, { steps: [], apps: [], deployments: [], deploymentIds: ["d"] }],
    ...given,
  };
  const writes: string[] = [];
  const marathon = await serve((request, response) => {
    const { method, url = "" } = request;
    if (method !== "GET" && !/dryRun|::/.test(url)) writes.push(url);
    const [status, body] = responses[url.split("?")[0]!] ?? [404, { message: "unknown" }];
    request.resume().on("end", () => response.writeHead(status).end(JSON.stringify(body)));
  });
  let said = "";
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, "write").mockImplementation((part) => Boolean((said += String(part))));
  onTestFinished(() => void vi.restoreAllMocks());
  const error = await apply([directoryWith({ "compose.yaml": compose })], { wait: false, master: "", marathon }).catch(
    ({ message }: Error) => message,
  );
  return { error, writes, said };
}

test("tells a deployer how to move the project into its group", async () => {
  const { error } = await applied(shop, { "/v2/groups/shop": [403, { message: "no", code: "forbidden" }] });
  expect(error).toContain("--group TEAM");
});

test("names the app that Marathon rejects", async () => {
  const rejection = { message: "Object is not valid", details: [{ path: "/(0)/apps(0)/mem", errors: ["too low"] }] };
  expect(await applied(shop, { "/v2/releases": [422, rejection] })).toMatchObject({
    error: expect.stringContaining("/shop/web: /mem"),
    writes: [],
  });
});

test("finds a Traefik on a network of the project", async () => {
  const apps = [
    ["/a/lb", "traefik:v3", "/a/default"],
    ["/b/web", "traefik/whoami", "/proxy"],
    ["/c/lb", "traefik:v3@sha256:0", "/proxy"],
  ].map(([id, image, name]) => ({ id, labels: {}, container: { docker: { image } }, networks: [{ name }] }));
  const compose = `name: shop
services: { web: { image: nginx, labels: [traefik.http.routers.a.rule=x], networks: [default, proxy] } }
networks: { proxy: { external: true } }`;
  expect((await applied(compose, { "/v2/apps": [200, { apps }] })).said).toContain("because /c/lb runs Traefik");
});
