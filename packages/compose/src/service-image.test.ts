import { expect, test } from "vitest";
import { converted } from "../test/compose.ts";

test("the keys of a build", () => {
  const text = `
services:
  web:
    build:
      context: web
      args: [A=1, TOKEN, UNSET]
      target: prod
      ssh: [default, key=~/id]
      extra_hosts: ["a:10.0.0.1", b=10.0.0.2]
      additional_contexts: { lib: ../lib, base: "docker-image://base" }
      secrets: [token, { source: key, target: npmrc }]
secrets: { token: { environment: TOKEN }, key: { file: key.txt } }`;
  const { project, problems } = converted(text, { environment: { TOKEN: "t", HOME: "/me" } });
  expect([problems, project?.secrets, project?.images.get("/shop/web")?.name]).toEqual([[], [], "shop-web"]);
  expect(project?.images.get("/shop/web")?.build).toEqual({
    context: "/home/shop/web",
    args: { A: "1", TOKEN: "t" },
    contexts: { lib: "/home/lib", base: "docker-image://base" },
    secrets: [
      { id: "token", value: "t" },
      { id: "npmrc", file: "/home/shop/key.txt" },
    ],
    platforms: [],
    tags: [],
    options: ["--target=prod"],
    localOptions: ["--add-host=a:10.0.0.1", "--add-host=b:10.0.0.2", "--ssh=default", "--ssh=key=/me/id"],
  });
});

test.each([
  ["build: { dockerfile: a, dockerfile_inline: b }", "set either"],
  ["build: { secrets: [key] }", 'define "key"'],
  ["build: { additional_contexts: { a: 'service:b' } }", "must be an active service"],
  ["build: { no_cahce: true }", "error: services.web.build.no_cahce: "],
  ["build: { isolation: hyperv }", "error: services.web.build.isolation: "],
  ["build: { sbom: true }", "error: services.web.build.sbom: "],
  ["build: { provenance: mode=max }", "error: services.web.build.provenance: "],
  ["build: { secrets: [{ source: key, uid: 5 }] }", "RUN --mount"],
])("%s is rejected", (keys, message) => {
  expect(converted(`services: { web: { ${keys} } }`).problems).toEqual([expect.stringContaining(message)]);
});
