import { Random } from "@mesolite/base";
import { expect, test } from "vitest";
import { matchPorts } from "./port-match.ts";

const port = { hostPort: 0 } as Parameters<typeof matchPorts>[0][number];

test("assigns reserved ports in the same order regardless of the random starting point", () => {
  const kept = [
    { begin: 31_000, end: 31_000 },
    { begin: 31_998, end: 31_999 },
  ];
  for (let seed = 0; seed < 20; seed++) {
    const match = matchPorts([port, port, port], kept, new Random(seed));
    expect(match).toEqual({ ok: true, hostPorts: [31_000, 31_998, 31_999] });
  }
});
