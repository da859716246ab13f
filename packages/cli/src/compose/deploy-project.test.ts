import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test, vi } from "vitest";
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

describe("apply", () => {
  /** Applies a project with a secret to a Marathon without releases. @returns the error message, and the requests that change something */
  async function applied(group: object, rejection?: object): Promise<{ error?: string; writes: string[] }> {
    const writes: string[] = [];
    const marathon = await serve((request, response) => {
      void text(request).then((body) => {
        const { method, url = "" } = request;
        const reply = (status: number, json: object): void => void response.writeHead(status).end(JSON.stringify(json));
        if (url.startsWith("/v2/images")) return reply(200, { state: "found", image: { volumes: [] } });
        if (url.startsWith("/v2/releases")) return reply(404, { code: "routeNotFound", message: "URI not found" });
        if (method === "GET") return reply(200, group);
        if (url === "/v2/groups/shop?dryRun=true" && rejection) return reply(422, rejection);
        if (url.includes("dryRun")) return reply(200, { steps: [], apps: [], deployments: [] });
        writes.push(url.includes("secrets") ? `${url} ${body}` : url);
        return reply(200, { deploymentId: "d" });
      });
    });
    for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, "write").mockReturnValue(true);
    onTestFinished(() => void vi.restoreAllMocks());
    const content = "name: shop\nservices: { web: { image: app, secrets: [key] } }\nsecrets: { key: { file: key.txt } }";
    const path = directoryWith({ "compose.yaml": content, "key.txt": "abc" });
    return apply([path], { wait: false, master: "", marathon }).then(
      () => ({ writes }),
      ({ message }: Error) => ({ error: message, writes }),
    );
  }

  test("stores the secrets before it sends the group", async () => {
    expect(await applied({ apps: [{ id: "/shop/old", labels: { MESOLITE_COMPOSE_SERVICE: "old" } }] })).toEqual({
      writes: ['/v2/secrets/shop/key {"base64":"YWJj"}', "/v2/groups/shop"],
    });
  });

  test("does not rename a service whose volume Marathon 0.4.0 cannot copy", async () => {
    const container = { volumes: [{ containerPath: "data", persistent: {} }] };
    const responses: Record<string, unknown> = {
      "/v2/groups/shop": {
        apps: [{ id: "/shop/db", instances: 1, labels: { MESOLITE_COMPOSE_SERVICE: "db" }, container }],
        deploymentId: "d",
      },
      "/v2/images::inspect": { state: "found", image: { volumes: [] } },
      "/v2/volumes": { volumes: [{ id: "v", appId: "/shop/db", containerPath: "data", state: "in-use" }] },
      "/v2/apps": { apps: [] },
    };
    const writes: string[] = [];
    const marathon = await serve((request, response) => {
      void text(request).then((body) => {
        const [path = "", query = ""] = request.url?.split("?") ?? [];
        if (query.includes("dryRun")) return response.end('{"steps":[],"apps":[],"deployments":[]}');
        if (request.method !== "GET") writes.push(/groups|images/.test(path) ? path : `${path} ${body}`);
        return response.end(JSON.stringify(responses[path] ?? []));
      });
    });
    for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, "write").mockReturnValue(true);
    onTestFinished(() => void vi.restoreAllMocks());
    const path = directoryWith({
      "compose.yaml": "name: shop\nservices: { pg: { image: db, volumes: [data:/d] } }\nvolumes: { data: }",
    });
    await expect(apply([path], { wait: false, master: "", marathon })).rejects.toThrow(/upgrade/i);
    expect(writes).toEqual(["/v2/images::inspect"]);
  });

  test("tells a deployer how to move the project into its group", async () => {
    const marathon = await serve(({ url }, response) => {
      if (url === "/v2/groups/shop") response.writeHead(403).end('{"message":"no","code":"forbidden"}');
      else response.end('{"steps":[],"apps":[],"deployments":[]}');
    });
    const failure = apply([directoryWith({ "compose.yaml": shop })], { wait: false, master: "", marathon });
    await expect(failure).rejects.toThrow("--group TEAM");
  });

  test("stores no secret if Marathon rejects an app, and names that app", async () => {
    const rejection = { message: "Object is not valid", details: [{ path: "/apps(0)/mem", errors: ["too low"] }] };
    expect(await applied({}, rejection)).toEqual({ error: expect.stringContaining("/shop/web: /mem"), writes: [] });
  });

  test.each([
    ["an app", "/shop/orders", { apps: [{ id: "/shop/orders", labels: {} }] }],
    ["a pod", "/shop/pod", { pods: [{ id: "/shop/pod" }] }],
    [
      "a nested project",
      "/shop/eu/web",
      { groups: [{ apps: [{ id: "/shop/eu/web", labels: { MESOLITE_COMPOSE_SERVICE: "web" } }] }] },
    ],
  ])("does not remove %s that is already in the group", async (_, id, group) => {
    const error = expect.stringContaining(`would replace or remove ${id}, which is not from this Compose project`);
    expect(await applied(group)).toEqual({ error, writes: [] });
  });
});
