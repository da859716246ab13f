import { registrySecretValue } from "@mesolite/base";
import { parseAcls } from "@mesolite/http-api";
import { decodeUtf8 } from "@mesolite/wire";
import { expect, it } from "vitest";
import { imageLookup } from "../src/api/image-lookup.ts";
import { registrySecretOf } from "../src/permissions/registry-logins.ts";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";

const image = "r.example:5000/web:1";
const login = "eng/_registries/r.example_5000";

it("reach the apps, pods, jobs and inspections of their group, unless a pullConfig is set", () => {
  const c = cluster();
  c.http("PUT", `/v2/secrets/${login}`, { value: "login" });
  c.http("PUT", "/v2/secrets/eng/own", { value: "own" });
  const [app, resources] = [sleepApp("/eng/shop/web", 1, { container: { docker: { image } } }), { cpus: 0.1, mem: 32 }];
  const own = { secrets: { s: { source: "eng/own" } }, container: { docker: { image, pullConfig: { secret: "s" } } } };
  c.http("POST", "/v2/apps", app);
  c.http("POST", "/v2/apps", sleepApp("/eng/own", 1, own));
  c.http("POST", "/v2/pods", { id: "/eng/pod", containers: [{ name: "c", resources, image: { kind: "DOCKER", id: image } }] });
  c.http("POST", "/v1/jobs", { id: "eng.job", run: { ...resources, docker: { image } } });
  c.http("POST", "/v1/jobs/eng.job/runs");
  c.advance(20_000);
  const given = c.running().map(({ info }) => decodeUtf8(info.container!.mesos!.image!.docker!.config!.value!.data));
  expect(given.toSorted()).toEqual(["login", "login", "login", "own"]);
  expect(imageLookup(c.marathon.state, {}, app)).toMatchObject({ value: { pullSecret: login } });
});

it.each([
  ["/eng/web", `${image}@sha256:0`, login],
  ["/engine/web", image, undefined],
  ["/eng", image, undefined],
  ["/eng/web", "r.example/web", undefined],
  ["/eng/web", "other.example/r.example:5000/web", undefined],
  ["/eng/web", "me/web", undefined],
  ["/blog/web", "me/web", "_registries/docker.io"],
])("%s pulls %s with %s", (id, name, secret) => {
  const c = cluster(0);
  for (const one of [login, "_registries/docker.io"]) c.http("PUT", `/v2/secrets/${one}`, { value: "x" });
  const acls = parseAcls(JSON.stringify({ app_policies: [{ apps: ["/eng/%"], users: ["eng"] }] }));
  if (!acls.ok) throw new Error(acls.error);
  const { secrets, config } = c.marathon.state;
  expect(registrySecretOf({ secrets, config: { ...config, acls: acls.value } }, id, name)).toBe(secret);
});

it.each([
  ["123456789012.dkr.ecr.eu-west-1.amazonaws.com", "AWS", "access key"],
  ["123456789012.dkr-ecr.eu-west-1.on.aws", "AWS", "access key"],
  ["123456789012.dkr.ecr.eu-west-1.amazonaws.com", "AKIAEXAMPLE", undefined],
  ["europe-docker.pkg.dev", "oauth2accesstoken", "_json_key"],
  ["shop.azurecr.io", "00000000-0000-0000-0000-000000000000", "service principal"],
  ["r.example", "AWS", undefined],
])("a login to %s as %s is refused if it expires", (host, username, advice) => {
  const value = registrySecretValue(host, username, "password");
  const response = cluster(0).http("PUT", `/v2/secrets/eng/_registries/${host}`, { value });
  expect([response.status === 422, JSON.stringify(response)]).toEqual([
    advice !== undefined,
    expect.stringContaining(advice ?? ""),
  ]);
});
