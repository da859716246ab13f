/** Runs the README's commands on the cluster that the README describes. */
import { expect, test } from "vitest";
import { commandsOf } from "../../tests/examples/readme.ts";
import { openPlayground } from "../../tests/examples/playground.ts";
import { installSpark } from "../../tests/jvm/spark.ts";
import { need } from "../../tests/support/needs.ts";

test("the README's job runs on all three agents", { timeout: 900_000 }, async (context) => {
  need(context, "jdk", "pip", "netns");
  installSpark(); // Replaces the README's first command.
  const [, submit = ""] = commandsOf("spark");
  const playground = await openPlayground("spark");
  try {
    expect(await playground.type(submit, 300_000)).toContain("148933 primes below 2000000, counted by 3 executors");
  } finally {
    await playground.close();
  }
});
