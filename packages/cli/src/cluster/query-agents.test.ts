import { expect, test } from "vitest";
import { queryAgents } from "./query-agents.ts";

const agents = Array.from({ length: 1000 }, (_, n) => n);

test("queries a thousand agents a hundred at a time and keeps their order", async () => {
  let [open, maxOpen] = [0, 0];
  const answers = await queryAgents(agents, async (n) => {
    maxOpen = Math.max(maxOpen, ++open);
    await Promise.resolve();
    open--;
    return n % 2 === 0 ? n : undefined;
  });
  expect(answers).toEqual(agents.map((n) => (n % 2 === 0 ? n : undefined)));
  expect(maxOpen).toBe(100);
});

test("skips the remaining agents after 10 s without responses", async () => {
  let nowMs = 0;
  let queried = 0;
  const silent = async (): Promise<undefined> => void (nowMs += queried++ % 100 === 0 ? 3_000 : 0);
  expect(await queryAgents(agents, silent, () => nowMs)).toEqual(agents.map(() => undefined));
  expect(queried).toBe(400);
});
