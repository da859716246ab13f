import type { HttpResponse } from "@mesolite/net";
import { expect, test } from "vitest";
import { ResponseCache } from "./response-cache.ts";

let made = 0;
const answer = (text = "abc"): HttpResponse => ({
  status: 200,
  body: (function* () {
    made++;
    yield* text;
  })(),
});
const ask = (query = "", more = {}) => ({ method: "GET", path: "/v2/apps", query: new URLSearchParams(query), ...more });

function written({ body }: HttpResponse): string {
  if (body instanceof Uint8Array) return `kept ${Buffer.from(body).toString()}`;
  return [...(body as Iterable<Uint8Array>)].map((piece) => Buffer.from(piece).toString()).join("");
}

test("serializes a list once for identical requests until the state changes", () => {
  let steps = 0;
  const known = new ResponseCache(() => steps);
  made = 0;
  expect([1, 2, 3].map(() => written(known.of(ask(), answer())))).toEqual(["abc", "kept abc", "kept abc"]);
  expect(written(known.of(ask("embed=apps.tasks"), answer("x")))).toBe("x");
  expect(written(known.of(ask("", { principal: "ann" }), answer("y")))).toBe("y");
  expect(made).toBe(3);
  steps++;
  expect(written(known.of(ask(), answer("new")))).toBe("new");
});

test("does not cache a response that was created before a change and written after it", () => {
  let steps = 0;
  const known = new ResponseCache(() => steps);
  const early = known.of(ask(), answer("old"));
  steps++;
  known.of(ask(), answer("new"));
  expect(written(early)).toBe("old");
  expect(written(known.of(ask(), answer("new")))).toBe("new");
  expect(written(known.of(ask("id=a"), answer("old"), steps - 1))).toBe("old");
  expect(written(known.of(ask("id=a"), answer("new")))).toBe("new");
});

test("does not cache responses that overlap a change, or are incomplete, too large or time-dependent", () => {
  let steps = 0;
  const known = new ResponseCache(() => steps);
  const [first] = known.of(ask(), answer()).body as Iterable<Uint8Array>;
  expect(first).toBeDefined();
  expect(written(known.of(ask(), answer()))).toBe("abc");
  const pieces = (known.of(ask("id=a"), answer()).body as Iterable<Uint8Array>)[Symbol.iterator]();
  pieces.next();
  steps++;
  while (!pieces.next().done);
  expect(written(known.of(ask("id=a"), answer()))).toBe("abc");
  const large = (): HttpResponse => ({ status: 200, body: Array.from({ length: 33 }, () => new Uint8Array(2 ** 20)) });
  for (let i = 0; i < 2; i++) expect(known.of(ask("cmd=a"), large()).body).not.toBeInstanceOf(Uint8Array);
  for (const other of [ask("embed=apps.taskStats"), ask("", { path: "/v2/queue" }), ask("", { method: "HEAD" })])
    for (let i = 0; i < 2; i++) expect(written(known.of(other, answer()))).toBe("abc");
});

test("reuses the bytes of a slice only if its text is unchanged", () => {
  let steps = 0;
  const known = new ResponseCache(() => steps);
  const slices = (...letters: string[]): Uint8Array[] => {
    steps++;
    const body = letters.map((letter) => letter.repeat(70_000));
    return [...(known.of(ask(), { status: 200, body }).body as Iterable<Uint8Array>)];
  };
  const [before, after] = [slices("a", "b"), slices("a", "c")];
  expect(after[0]).toBe(before[0]);
  expect(Buffer.from(after[1]!).toString()).toBe("c".repeat(70_000));
});
