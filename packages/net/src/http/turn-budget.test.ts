import { expect, test } from "vitest";
import { type SliceOutcome, TurnBudget } from "./turn-budget.ts";

/** A budget with a fake clock that only advances inside slices, and with turns that the test runs. */
class Rig {
  nowMs = 0;
  readonly turns: (() => void)[] = [];
  readonly budget = new TurnBudget({ nowMs: () => this.nowMs, next: (turn) => void this.turns.push(turn) });
  readonly ran: string[] = [];

  /** Adds work with the given number of slices, each taking one millisecond. */
  add(name: string, slices: number, end: SliceOutcome = "done"): void {
    let left = slices;
    this.budget.add(() => {
      this.nowMs++;
      this.ran.push(name);
      return --left > 0 ? "more" : end;
    });
  }

  /** @returns the names of the slices that ran, or undefined if no turn was scheduled */
  turn(): string | undefined {
    const turn = this.turns.shift();
    if (!turn) return undefined;
    this.ran.length = 0;
    turn();
    expect(this.turns.length).toBeLessThanOrEqual(1);
    return this.ran.join("");
  }
}

test("all streams share 4 ms per turn, round robin", () => {
  const rig = new Rig();
  rig.add("a", 5);
  rig.add("b", 2);
  rig.add("c", 3);
  expect([rig.turn(), rig.turn(), rig.turn(), rig.turn()]).toEqual(["abca", "bcac", "aa", undefined]);
});

test("an overlong slice ends the turn without starving other work", () => {
  const rig = new Rig();
  rig.budget.add(() => {
    rig.nowMs += 50;
    rig.ran.push("long");
    return rig.nowMs < 100 ? "more" : "done";
  });
  rig.add("b", 5);
  expect([rig.turn(), rig.turn(), rig.turn()]).toEqual(["long", "blong", "bbbb"]);
});

test("skips blocked work until it is added again", () => {
  const rig = new Rig();
  rig.add("a", 1, "blocked");
  rig.add("b", 4);
  expect(rig.turn()).toBe("abbb");
  rig.add("a", 1);
  expect([rig.turn(), rig.turn()]).toEqual(["ba", undefined]);
});

test("work added during a turn does not schedule a duplicate turn", () => {
  const rig = new Rig();
  rig.budget.add(() => {
    rig.ran.push("a");
    rig.add("b", 1);
    return "done";
  });
  expect([rig.turn(), rig.turn(), rig.turn()]).toEqual(["ab", "", undefined]);
});
