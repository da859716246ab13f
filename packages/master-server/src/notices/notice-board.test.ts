import { type Notice, parseAcls, seesEverything, viewersOf } from "@mesolite/http-api";
import { expect, test } from "vitest";
import { NoticeBoard } from "./notice-board.ts";

const web: Notice = { kind: "waiting", id: "/shop/web", count: 2, sinceMs: 1, user: "shop" };
const db: Notice = { kind: "crashing", id: "/db", count: 7 };
const body = (notices: readonly unknown[], omitted = 0): string => JSON.stringify({ notices, omitted });

function newBoard(): { readonly board: NoticeBoard; readonly clock: { nowMs: number } } {
  const clock = { nowMs: 0 };
  const frameworkOf = (id: string) => (id.startsWith("F") ? { user: "root", principal: "marathon" } : undefined);
  return { board: new NoticeBoard(frameworkOf, () => clock.nowMs), clock };
}

test("keeps the last report of a framework until it is replaced or stale", () => {
  const { board, clock } = newBoard();
  board.post("F", "marathon", body([web, db]));
  board.post("F", undefined, body([db], 3));
  clock.nowMs = 30_000;
  expect(board.list(seesEverything)).toEqual([{ frameworkId: "F", notices: [db], omitted: 3 }]);
  clock.nowMs++;
  expect(board.list(seesEverything)).toEqual([]);
});

test("shows a notice only to users who may view the tasks of the app", () => {
  const { board } = newBoard();
  board.post("F", "marathon", body([web, db], 3));
  const acls = parseAcls(
    JSON.stringify({
      permissive: false,
      view_frameworks: [{ principals: { values: ["ann"] }, users: { type: "ANY" } }],
      view_tasks: [{ principals: { values: ["ann", "bob"] }, users: { values: ["shop"] } }],
    }),
  );
  if (!acls.ok) throw new Error(acls.error);
  const viewerOf = viewersOf(acls.value);
  expect(board.list(viewerOf("ann"))).toEqual([{ frameworkId: "F", notices: [web], omitted: 0 }]);
  expect(board.list(viewerOf("bob"))).toEqual([]);
});

test.each([
  ["another principal", "F", "ann", body([web]), "Only the principal of the framework"],
  ["an unknown framework", "G", "marathon", body([web]), "not registered"],
  ["invalid JSON", "F", "marathon", "{", "not valid JSON"],
  ["null", "F", "marathon", "null", "Expected 'notices'"],
  ["too many notices", "F", "marathon", body(Array.from({ length: 501 }, () => web)), "at most 500"],
])("rejects a report with %s", (_with, frameworkId, principal, text, message) => {
  const { board } = newBoard();
  expect(() => board.post(frameworkId, principal, text)).toThrow(message);
  expect(board.list(seesEverything)).toEqual([]);
});

test("ignores invalid notices and unknown fields", () => {
  const { board } = newBoard();
  const invalid = [null, 7, { ...db, kind: "new" }, { ...db, id: "x".repeat(257) }, { ...db, user: {} }, { ...db, count: -1 }];
  board.post("F", "marathon", body([...invalid, { ...db, more: "x" }]));
  expect(board.list(seesEverything)[0]?.notices).toEqual([db]);
});

test("limits the number of frameworks", () => {
  const { board } = newBoard();
  for (let i = 0; i < 20; i++) board.post(`F${i}`, undefined, body([db]));
  expect(() => board.post("F20", undefined, body([db]))).toThrow("The limit of 20 frameworks");
  board.post("F0", undefined, body([web]));
});
