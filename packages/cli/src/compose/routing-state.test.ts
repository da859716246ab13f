import { openApiDocument } from "@mesolite/api";
import { expect, test } from "vitest";
import { converted } from "../../../compose/test/compose.ts";
import { serve } from "../../test/serve.ts";
import { routingStateOf } from "./routing-state.ts";

const labelled = "labels: [traefik.http.routers.a.rule=x], networks: [default, proxy]";

async function stateOf(keys: string, api: object, apps: readonly object[] = []): Promise<object> {
  const marathon = await serve(({ url }, response) => response.end(JSON.stringify(url === "/v2/apps" ? { apps } : api)));
  const file = `services: { web: { image: nginx, ${keys} } }\nnetworks: { proxy: { external: true } }`;
  return routingStateOf("compose.yaml", converted(file, { network: {} }).project!.group, marathon);
}

test("finds a Traefik on a network of the project", async () => {
  const apps = [
    ["/a/lb", "traefik:v3", "/a/default"],
    ["/b/web", "traefik/whoami", "/proxy"],
    ["/c/lb", "traefik:v3@sha256:0", "/proxy"],
  ].map(([id, image, name]) => ({ id, container: { docker: { image } }, networks: [{ name }] }));
  expect(await stateOf(labelled, openApiDocument("1"), apps)).toEqual({ ignoresAccessRules: false, traefikApp: "/c/lb" });
});

test("sends no access rule to a Marathon that would ignore it", async () => {
  const older = { components: { schemas: { Exposure: { properties: { host: {} } } } } };
  expect(await stateOf(labelled, older)).toEqual({ ignoresAccessRules: true });
  await expect(stateOf("x-mesolite: { expose: { host: a, allow: [10.0.0.1] } }", older)).rejects.toThrow("Upgrade the cluster");
});
