import { expect, test } from "vitest";
import { convertPasted } from "./convert-pasted.ts";

const found = { state: "found", copies: [], image: { id: "i", digest: "sha256:1", volumes: [] } };

function convert(service: string, more: Record<string, unknown> = {}) {
  const replies: Record<string, unknown> = {
    "/v2/variables/a/shop": { mayChange: true, variables: [{ name: "KEY", value: "stored" }] },
    "/v2/apps": { apps: [] },
    "/v2/images": { images: [] },
    "/v2/images::inspect": found,
    "/v2/info": {},
    "/v2/volumes": { volumes: [] },
    ...more,
  };
  const pasted = { name: "shop", group: "/a", text: `services: { web: { image: "app:1", ${service} } }` };
  return convertPasted(pasted, ({ target }) =>
    Promise.resolve({ status: 200, text: JSON.stringify(replies[target.split("?")[0]!]) }),
  ).catch((error: Error) => ({ errors: [error.message] }));
}

test("pins the image, and fills in the stored variables but not those of the process", async () => {
  const app = { id: "/a/shop/web", env: { A: "stored", B: "" }, container: { docker: { image: "app:1@sha256:1" } } };
  expect(await convert("environment: { A: $KEY, B: $PATH }")).toMatchObject({ release: { definitions: [{ apps: [app] }] } });
});

test.each([
  "build: .",
  "env_file: a.env",
  "volumes: [./data:/data]",
  "volumes: ['./a.conf:/a.conf:ro']",
  "extends: { file: a.yaml, service: a }",
])("refuses %s", async (line) => {
  expect((await convert(line)).errors).toEqual([expect.stringMatching(/^compose.yaml, line 1: .*has no local files/)]);
});

test("refuses to replace a project, and waits for a pull", async () => {
  expect((await convert("", { "/v2/apps": { apps: [{ id: "/a/shop/db" }] } })).errors).toEqual([
    expect.stringContaining("exists already"),
  ]);
  expect(await convert("", { "/v2/images::inspect": { state: "pending" } })).toEqual({
    id: "/a/shop",
    errors: [],
    warnings: [],
    pulling: "app:1",
  });
});
