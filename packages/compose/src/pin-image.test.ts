import type { DeployedApp, PullPolicy } from "./index.ts";
import { expect, test } from "vitest";
import { pinImage, type PinnedImage } from "./pin-image.ts";

interface World {
  /** The digest of the tag. Without it, pulls fail. */
  readonly registry?: string;
  /** The image IDs by host. An ID that starts with `d` is also the image's digest. */
  readonly agents?: Readonly<Record<string, string>>;
}

function pinned(
  name: string,
  policy: PullPolicy,
  { registry, agents = {} }: World,
  image?: string,
  imageId?: string,
): Promise<PinnedImage> {
  const deployed = image ? ({ container: { docker: { image } }, compose: { imageId } } as unknown as DeployedApp) : undefined;
  const copies = Object.entries(agents).map(([host, id]) => ({ host, id }));
  return pinImage(name, policy, deployed, async (reference, isFresh) => {
    const id = (isFresh ? undefined : copies[0]?.id) ?? (registry && (reference.split("@")[1] ?? registry));
    if (!id) return { state: "failed", message: "no route to host" };
    return { state: "found", copies, image: { id, digest: id.startsWith("d") ? id : undefined, volumes: [], ports: [] } };
  });
}

test.each([
  ["a:1", "missing", "d1"],
  ["a:1", "always", "d2"],
  ["a", "missing", "d2"],
  ["a:latest", "never", "d1"],
] as const)("after a push, %s with the policy %s runs %s, and an outage changes nothing", async (name, policy, digest) => {
  const deployed = `${name}@d1`;
  expect((await pinned(name, policy, { registry: "d2", agents: { m1: "d1" } }, deployed)).reference).toBe(`${name}@${digest}`);
  for (const world of [{}, { agents: { m1: "d2" } }]) {
    const { reference, imageId, forcePull, warning } = await pinned(name, policy, world, deployed);
    expect([reference, imageId, forcePull, warning !== undefined]).toEqual([deployed, undefined, undefined, digest === "d2"]);
  }
});

test("an unpinned service is pinned to the image that it runs, but not during an outage", async () => {
  const agents = { m1: "d1" };
  expect((await pinned("a:1", "missing", { registry: "d2", agents }, "a:1")).reference).toBe("a:1@d1");
  const { reference, imageId } = await pinned("a:1", "missing", { agents }, "a:1");
  expect([reference, imageId]).toEqual(["a:1", undefined]);
});

test.each([
  ["a new service", { m1: "x", m2: "x" }, undefined, "x", false],
  ["a digest that no registry has", { m1: "d1" }, undefined, "d1", false],
  ["a rebuilt image", { m1: "y" }, "x", "y", false],
  ["different copies", { m1: "x", m2: "y" }, "x", "m1=x,m2=y", true],
  ["an agent that is down", { m1: "x" }, "m1=x,m2=y", "m1=x,m2=y", false],
  ["copies that became equal", { m1: "x", m2: "x" }, "m1=x,m2=y", "x", false],
  ["no agent", {}, "x", "x", false],
])("an image in the agents' engines is pinned by ID: %s", async (_, agents, before, after, warns) => {
  const { reference, imageId, warning } = await pinned("a", "missing", { agents }, before && "a", before);
  expect([reference, imageId, warning !== undefined]).toEqual(["a", after, warns]);
});

test("without an inspection, each launch pulls", async () => {
  expect(await pinImage("a", "always", undefined, async () => undefined)).toMatchObject({ reference: "a", forcePull: true });
});
