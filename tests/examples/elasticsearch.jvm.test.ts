// @module-tag slow
import { afterAll, expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { openPlayground, type Playground } from "./playground.ts";
import { commandsOf, download } from "./readme.ts";

let playground: Playground | undefined;
afterAll(() => playground?.close());

test("two Elasticsearch nodes form a cluster, and indexed documents can be searched", { timeout: 1_800_000 }, async (context) => {
  need(context, "netns", "maven");
  await download("elasticsearch");
  playground = await openPlayground("elasticsearch");
  const [start, search] = commandsOf("elasticsearch");
  const output = await playground.type(`${start}${search}\ncurl -s "$es/_cat/health?h=node.total"`, 900_000);
  expect(output).toMatch(/"title" : "(Emma|Pride and Prejudice)"[^]*"title" : "(Emma|Pride and Prejudice)"/);
  expect(output.trimEnd()).toMatch(/\n2$/);
});
