import { uploadsLabel } from "@mesolite/base";
import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import { deploy, user } from "./named-app.ts";

const [first, second] = ["1".repeat(64), "2".repeat(64)];
const mount = (sha256: string, more = {}) => ({ containerPath: "/conf", files: { sha256 }, ...more });
const app = (...volumes: object[]) => user("/shop/web", [], { container: { docker: { image: "web" }, volumes } });

test.each([
  [app(mount(`../../other/_blobs/${first}`)), "/files/sha256"],
  [app(mount(first, { hostPath: "/etc" })), "exactly one of"],
  [app(mount(first, { containerPath: "conf" })), "must be absolute"],
  [app(mount(first), mount(second)), "also the path of another volume"],
  [user("/shop/web", [mount(first)]), "needs an image"],
])("rejects invalid files (%#)", (definition, message) => {
  const { status, text } = cluster(0).http("POST", "/v2/apps", definition);
  expect([status, text]).toEqual([422, expect.stringContaining(message)]);
});

test("a task gets the blob of its own group, and the earlier uploads of its volume", () => {
  const c = cluster(1);
  for (const hash of [first, second]) deploy(c, app(mount(hash, { named: { name: "conf" } })));
  const label = c.running()[0]?.info.labels?.labels?.find(({ key }) => key === uploadsLabel);
  expect(JSON.parse(label?.value ?? "")).toEqual({
    "/conf": { uri: expect.stringContaining(`/shop/_blobs/${second}`), earlier: [first], path: "@shop@conf" },
  });
});
