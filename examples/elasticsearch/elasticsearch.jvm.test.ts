/** An index survives an update of the app, and a simultaneous crash of the master, the agents and Marathon. */
import { afterAll, expect, test } from "vitest";
import { need } from "../../tests/support/needs.ts";
import { openPlayground, type Playground } from "../../tests/examples/playground.ts";
import { commandsOf, download } from "../../tests/examples/readme.ts";

let playground: Playground | undefined;
afterAll(() => playground?.close());

test("the README's commands work, and the index survives a crash", { timeout: 1_800_000 }, async (context) => {
  need(context, "netns", "maven");
  await download("elasticsearch");
  playground = await openPlayground("elasticsearch");
  const [start = "", search = "", update = ""] = commandsOf("elasticsearch");
  expect(await playground.type(start + search + update, 1_500_000)).toMatch(/"count":5\b[^]*"failed":0\b[^]*$/);
  await playground.crash();
  const [address] = search.split("\n", 1);
  expect(await playground.type(`${address}\ncurl -s "$es/books/_count"`)).toContain('"count":5');
  const next = update.replace('"2"', '"3"');
  expect(await playground.type(`${address}\n${next}`, 900_000)).toMatch(/"count":5\b[^]*"failed":0\b[^]*$/);
});
