import { expect, test } from "vitest";
import { readableDifferences, summarized } from "./readable-differences.ts";

const image = "/container/docker/image";
const files = (containerPath: string, sha256: string) => ({ containerPath, files: { sha256 } });

test("many nested differences become one line", () => {
  const nested = [0, 1, 2].flatMap((i) => [{ path: `/networks(${i})/name` }, { path: `/container/volumes(${i})/mode` }]);
  expect(summarized([...nested, { path: "/env/A" }])).toEqual([{ path: "/env/A" }, "networks, volumes: changed"]);
  expect(summarized(nested.slice(2))).toEqual(nested.slice(2));
});

test.each([
  [{ path: image, before: "a:1@sha256:aa", after: "a:1@sha256:bb" }, ["image a:1: different content"]],
  [{ path: image, before: "a:1", after: "a:1@sha256:bb" }, ["image a:1: pinned to its current content"]],
  [{ path: image, before: "a:1@sha256:aa", after: "a:2@sha256:bb" }, [{ path: image, before: "a:1", after: "a:2" }]],
  [{ path: "/container/volumes(0)/files/sha256", before: "aa", after: "bb", containerPath: "/a" }, ["files at /a: changed"]],
  [
    { path: "/container/volumes", before: [files("/a", "aa")], after: [files("/a", "bb"), files("/b", "cc")] },
    ["mount at /a: changed", "mount at /b: added"],
  ],
])("%j is shown without hashes and derived settings", (difference, shown) => {
  expect(readableDifferences([difference, { path: "/compose/imageHosts", after: "x" }])).toEqual(shown);
});
