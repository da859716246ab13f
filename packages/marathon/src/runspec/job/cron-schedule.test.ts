import { describe, expect, it } from "vitest";
import { nextAfter, cronScheduleProblem } from "./cron-schedule.ts";

/** Returns the next due times after `after`, in UTC and without the year and seconds. */
function due(cron: string, timezone: string, after: string, count: number): string[] {
  const found: string[] = [];
  let atMs: number | undefined = Date.parse(after);
  while (found.length < count && atMs !== undefined) {
    atMs = nextAfter({ cron, timezone }, atMs);
    found.push(atMs === undefined ? "never" : new Date(atMs).toISOString().slice(5, 16));
  }
  return found;
}

describe("in Berlin, when 2:00 becomes 3:00 on 29 March (at 01:00 UTC)", () => {
  it.each([
    ["a skipped time is due immediately after the gap", "30 2 * * *", ["03-28T01:30", "03-29T01:00", "03-30T00:30"]],
    ["several skipped times are due only once", "0,30 2 * * *", ["03-28T01:00", "03-28T01:30", "03-29T01:00", "03-30T00:00"]],
    ["a time after the gap is unchanged", "30 3 * * *", ["03-28T02:30", "03-29T01:30", "03-30T01:30"]],
  ])("%s: %s", (_, cron, expected) => {
    expect(due(cron, "Europe/Berlin", "2026-03-27T12:00Z", expected.length)).toEqual(expected);
  });

  it("a half-hourly schedule stays half-hourly", () => {
    expect(due("*/30 * * * *", "Europe/Berlin", "2026-03-29T00:10Z", 4)).toEqual([
      "03-29T00:30",
      "03-29T01:00",
      "03-29T01:30",
      "03-29T02:00",
    ]);
  });
});

describe("in Berlin, when 3:00 becomes 2:00 on 25 October (at 01:00 UTC)", () => {
  it.each([
    ["a repeated time is due once", "30 2 * * *", "2026-10-24T12:00Z", ["10-25T00:30", "10-26T01:30"]],
    ["it is not due again when queried between the repetitions", "30 2 * * *", "2026-10-25T00:45Z", ["10-26T01:30"]],
    ["an hourly schedule stays hourly", "0 * * * *", "2026-10-24T23:30Z", ["10-25T00:00", "10-25T01:00", "10-25T02:00"]],
  ])("%s: %s", (_, cron, after, expected) => {
    expect(due(cron, "Europe/Berlin", after, expected.length)).toEqual(expected);
  });
});

it.each([
  ["a skipped midnight in Cairo", "0 0 * * *", "Africa/Cairo", ["04-22T22:00", "04-23T22:00", "04-24T21:00"]],
  ["the last day of the month", "0 12 L * *", "UTC", ["04-30T12:00", "05-31T12:00"]],
  ["the second Monday", "0 0 * * MON#2", "UTC", ["05-11T00:00", "06-08T00:00"]],
  ["a Monday that is the first of the month", "0 0 1 * 1", "UTC", ["06-01T00:00", "02-01T00:00"]],
  ["Sunday as 7", "0 0 * * 7", "UTC", ["04-26T00:00"]],
  ["a year", "0 0 1 1 * 2030", "UTC", ["01-01T00:00", "never"]],
  ["29 February", "0 0 29 2 *", "UTC", ["02-29T00:00"]],
  ["a time zone with a half-hour offset", "0 9 * * *", "Asia/Kolkata", ["04-23T03:30"]],
  ["a nickname", "@daily", "UTC", ["04-23T00:00"]],
])("%s", (_, cron, timezone, expected) => {
  expect(due(cron, timezone, "2026-04-22T19:00Z", expected.length)).toEqual(expected);
});

it("caches results without confusing different start times", () => {
  const noon = { cron: "0 12 * * *", timezone: "UTC" };
  const at = (time: string): number => Date.parse(`2026-04-${time}:00Z`);
  expect(
    [at("22T10:00"), at("22T11:59"), at("22T12:00"), at("21T13:00"), at("21T11:00")].map((ms) => nextAfter(noon, ms)),
  ).toEqual([at("22T12:00"), at("22T12:00"), at("23T12:00"), at("22T12:00"), at("21T12:00")]);
});

it.each([
  ["0 0 30 2 *", "UTC", { cron: expect.stringMatching("matches no date in the future") }],
  ["0 0 31 4,6 *", "UTC", { cron: expect.stringMatching("matches no date in the future") }],
  ["0 0 1 1 * 2020", "UTC", { cron: expect.stringMatching("matches no date in the future") }],
  ["0 0 * * *", "Mars/Olympus", { timezone: expect.stringMatching('"Mars/Olympus" is not a valid time zone') }],
  ["70 * * * *", "UTC", { cron: "Invalid value for minute: 70" }],
  ["* * * *", "UTC", { cron: expect.stringMatching("five fields") }],
  ["", "UTC", { cron: expect.stringMatching("five fields") }],
  ["2026-05-01T00:00:00", "UTC", { cron: expect.stringMatching("five fields") }],
  [`${"1,".repeat(200)}1 * * * *`, "UTC", { cron: expect.stringMatching("five fields") }],
  ["0 0 * * *", "Europe/Berlin", {}],
  ["0 0 2 * * MON", "UTC", { cron: expect.stringContaining("seconds are not supported") }],
  ["0 0 2 * * 1-5", "UTC", { cron: expect.stringContaining("seconds are not supported") }],
  ["70/5 * * * *", "UTC", { cron: "Invalid value for minute: 70" }],
  ["0 25-2 * * *", "UTC", { cron: "Invalid value for hour: 25" }],
  ["0 0 5-0 * *", "UTC", { cron: "Invalid value for day: 0" }],
  ["0 22-2/0 * * *", "UTC", { cron: expect.stringContaining("stepping: 0") }],
  ["0 0 L-31 * *", "UTC", { cron: expect.stringContaining("matches no date in the future") }],
  ["0 0 L-29 2 *", "UTC", { cron: expect.stringContaining("matches no date in the future") }],
  ["0 0 L-28 2 * 2027/2", "UTC", { cron: expect.stringContaining("matches no date in the future") }],
  ["0 0 L-2 13 *", "UTC", { cron: "Invalid value for month: 13" }],
  ["0 0 L-2, * *", "UTC", { cron: expect.any(String) }],
  ["0 0 2 * * 2027", "UTC", {}],
])("%s in %s is valid or is rejected with a message", (cron, timezone, problem) => {
  expect(cronScheduleProblem({ cron, timezone }, Date.parse("2026-04-22T19:00Z"))).toEqual(problem);
});

describe("Metronome's cron syntax, from Wednesday 2026-04-22 19:00", () => {
  it.each([
    ["0/25 * * * *", "04-22T19:25 04-22T19:50 04-22T20:00"],
    ["50/4 * * * *", "04-22T19:50 04-22T19:54 04-22T19:58 04-22T20:50"],
    ["/25 * * * *", "04-22T19:25 04-22T19:50 04-22T20:00"],
    ["58-1 * * * *", "04-22T19:01 04-22T19:58 04-22T19:59 04-22T20:00"],
    ["0 22-1 * * *", "04-22T22:00 04-22T23:00 04-23T00:00 04-23T01:00 04-23T22:00"],
    ["0 21-4/2 * * *", "04-22T21:00 04-22T23:00 04-23T01:00 04-23T03:00 04-23T21:00"],
    ["0 22-1/5 * * *", "04-22T22:00 04-23T22:00"],
    ["0 5,23-0 * * *", "04-22T23:00 04-23T00:00 04-23T05:00"],
  ])("%s", (cron, times) => {
    expect(due(cron, "UTC", "2026-04-22T19:00Z", times.split(" ").length).join(" ")).toBe(times);
  });

  it.each([
    ["2/10 * *", "05-02 05-12 05-22 06-02"],
    ["30-2 * *", "04-30 05-01 05-02 05-30 05-31"],
    ["1 NOV-FEB *", "11-01 12-01 01-01 02-01 11-01"],
    ["1 2/5 *", "07-01 12-01 02-01"],
    ["* * fri-mon", "04-24 04-25 04-26 04-27 05-01"],
    ["* * 6-0", "04-25 04-26 05-02"],
    ["* * 7-0", "04-26 05-03"],
    ["* * 7-1", "04-26 04-27 05-03"],
    ["* * FRI-TUE/2", "04-24 04-26 04-28 05-01"],
    ["* * 1/2", "04-24 04-27 04-29 05-01"],
    ["* * L", "04-26 05-03"],
    ["L-2 * *", "04-28 05-29 06-28"],
    ["L-30 * *", "05-01 07-01 08-01 10-01"],
    ["1,L-1,L-3 * *", "04-27 04-29 05-01 05-28 05-30"],
    ["L-2 2 *", "02-26 02-27 02-26"],
    ["L-28 FEB *", "02-01 02-01"],
    ["L-2 * MON", "09-28 03-29 06-28"],
    ["2 * * *", "05-02 06-02"],
  ])("0 0 %s", (fields, days) => {
    const found = due(`0 0 ${fields}`, "UTC", "2026-04-22T19:00Z", days.split(" ").length);
    expect(found.map((time) => time.replace("T00:00", "")).join(" ")).toBe(days);
  });

  it.each([
    ["*/4", 2030],
    ["2021/5", 2031],
  ])("the year %s is next due in %i", (years, year) => {
    expect(nextAfter({ cron: `0 0 1 1 * ${years}`, timezone: "UTC" }, Date.UTC(2026, 3, 22))).toBe(Date.UTC(year, 0, 1));
  });

  it("L-n counts local days, and follows daylight saving time", () => {
    expect(due("30 2 L-2 * *", "Europe/Berlin", "2026-02-01T00:00Z", 2)).toEqual(["02-26T01:30", "03-29T01:00"]);
    expect(due("0 0 L-1 2 *", "Pacific/Auckland", "2027-01-01T00:00Z", 2)).toEqual(["02-26T11:00", "02-27T11:00"]);
  });

  it("a wrapping range without a step is a fixed time, due once in a repeated hour", () => {
    expect(due("30 23-2 * * *", "Europe/Berlin", "2026-10-25T00:00Z", 2)).toEqual(["10-25T00:30", "10-25T22:30"]);
  });
});
