import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const root = join(import.meta.dirname, "../../../..");

test.each([
  ["docs/frameworks/testing.md", "survives-partition.test.ts"],
  ["docs/frameworks/executors.md", "shouts.test.ts"],
])("the example in %s is the test that runs in %s", (page, file) => {
  const example = readFileSync(join(import.meta.dirname, file), "utf8");
  const blocks = [...readFileSync(join(root, page), "utf8").matchAll(/```ts\n([^]*?)```/g)].map(([, block]) => block);
  // The docs import the released package, and the tests import the workspace package.
  expect(blocks).toContain(example.replaceAll("@mesolite/sdk", "mesolite/sdk"));
});
