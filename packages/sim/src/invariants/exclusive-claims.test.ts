import type { MarathonState } from "@mesolite/marathon";
import { expect, it } from "vitest";
import { checkExclusiveClaims } from "./exclusive-claims.ts";

function check(exposed: Record<string, unknown>, claims: Record<string, string[]>): () => void {
  const apps = new Map(Object.entries(exposed).map(([id, expose]) => [id, { id, expose }]));
  const root = { apps, tally: { claims: new Map(Object.entries(claims)) } };
  return () => checkExclusiveClaims({ root } as unknown as MarathonState);
}

it("accepts distinct claims that are indexed", () => {
  expect(check({ "/a": { host: "h" }, "/b": [{ listenPort: 80 }] }, { "h/": ["/a"], ":80": ["/b"] })).not.toThrow();
});

it("reports a shared claim, and an index that differs from the definitions", () => {
  expect(check({ "/a": { host: "h" }, "/b": [{ host: "h" }] }, { "h/": ["/a", "/b"] })).toThrow("/a and /b both claim h/");
  expect(check({ "/a": { host: "h" } }, {})).toThrow("the index lists h/ for no app");
  expect(check({ "/a": { listenPort: 81 }, "/b": { listen: "127.0.0.1:80-82" } }, {})).toThrow("both claim :81/tcp");
  expect(check({}, { "h/": ["/a"] })).toThrow("but no app claims it");
});
