// Programs written against a release keep working: every status and response field that record.mjs saw in a release is still returned.
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { repository } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";
import { startScenario } from "./responses.mjs";

const scratch = scratchDir("released");
let scenario;

beforeAll(async () => {
  scenario = await startScenario(repository, scratch.path, await freePorts(3));
});
afterAll(async () => {
  await scenario?.stop();
  scratch.remove();
});

test.each(["4aea914", "3a85261", "4ebc1bbc", "c00fe828", "6dfa721d8"])(
  "responses have all fields of release %s",
  async (release) => {
    const recorded = readFileSync(new URL(`${release}.txt`, import.meta.url), "utf8").trimEnd();
    const requests = recorded.split(/\n(?!\t)/).map((block) => block.split("\n\t"));
    expect(requests.length).toBeGreaterThan(50);
    // Some fields appear only after a task has started or failed, or while an offer is declined.
    let missing = requests.flatMap(([request, ...fields]) => fields.map((field) => [request, field]));
    const stillMissing = async () => {
      const now = await scenario.sample();
      missing = missing.filter(([request, field]) => !now[request].includes(field));
      return missing.map((entry) => entry.join(": "));
    };
    await expect.poll(stillMissing, { interval: 1_000 }).toEqual([]);
  },
);
