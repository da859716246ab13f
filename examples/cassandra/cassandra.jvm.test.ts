import { afterAll, expect, test } from "vitest";
import { need } from "../../tests/support/needs.ts";
import { openPlayground, type Playground } from "../../tests/examples/playground.ts";
import { commandsOf, download } from "../../tests/examples/readme.ts";

let playground: Playground | undefined;
afterAll(() => playground?.close());

test("data written through one node can be read through the other", async (context) => {
  need(context, "netns", "maven", "cassandraClient");
  await download("cassandra");
  playground = await openPlayground("cassandra");
  const output = await playground.type(commandsOf("cassandra").join(""), 1_500_000);
  expect(output).toContain("1815 Emma\n");
  expect(output).toContain("1851 Moby-Dick\n");
  expect(output).toContain("1898 The War of the Worlds\n");
});
