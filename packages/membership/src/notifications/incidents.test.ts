import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  advanceIncidents,
  clusterProblems,
  dueEvent,
  messageOf,
  noticeProblems,
  slackText,
  withDelivery,
  withExplanation,
} from "./index.ts";

const notice = (kind, id, more = {}) => noticeProblems([{ kind, id, count: 1, ...more }])[0];
const warning = (code, text = "Cause. Fix") => clusterProblems({ warnings: [{ code, machine: "w1", part: "dns", text }] }, [])[0];

/** Checks every 5 s, and delivers what is due unless the channel fails. */
function sender(team?: string) {
  const channel = { id: "1", name: "hook", format: "json", team, createdAtMs: 0, failure: undefined };
  let [nowMs, state] = [0, { incidents: [], pending: new Map() }];
  const sent = [];
  function run(seconds: number, problems = [], marathonLeadsMs = 1e9) {
    const before = sent.length;
    for (const endMs = nowMs + seconds * 1_000; nowMs < endMs; nowMs += 5_000) {
      state = advanceIncidents(
        { channels: [channel], ...state },
        state.pending,
        { problems, marathonLeadsMs: marathonLeadsMs ?? undefined },
        nowMs,
      );
      for (let due; !channel.failure && (due = state.incidents.find((one) => dueEvent(one, channel, nowMs)));) {
        const event = dueEvent(due, channel, nowMs);
        sent.push(messageOf(event, due, { cluster: "prod", url: "https://m1" }, team));
        state.incidents = withDelivery(state.incidents, due, channel.id, event);
      }
    }
    return sent.slice(before).map(({ type, subject, kind }) => `${type} ${subject ?? kind}`);
  }
  return { run, sent, channel, stored: () => state.incidents, failOver: () => void (state.pending = new Map()) };
}

test("an app with changing symptoms is one problem, and a brief one is none", () => {
  const { run } = sender();
  expect([run(15, [notice("unhealthy", "/web")]), run(60)]).toEqual([[], []]);
  expect(run(30, [notice("unhealthy", "/web")])).toEqual(["problem /web"]);
  expect([run(20), run(60, [notice("crashing", "/web")]), run(600, [], null), run(60, [], 60_000)].flat()).toEqual([]);
  expect(run(60)).toEqual(["resolved /web"]);
});

test("a dead machine is one message, also for a team, and hides no other problem", () => {
  const dead = [{ ...warning("machineMissing"), apps: ["/shop/db", "/bank/db"] }, notice("waiting", "/shop/db")];
  const { run, sent } = sender("shop");
  expect(run(600, dead)).toEqual(["problem w1"]);
  expect(sent[0].apps).toEqual(["/shop/db"]);
  expect(run(60, [...dead, notice("jobFailed", "bank.dump"), notice("jobFailed", "shop.dump")])).toEqual(["problem shop.dump"]);
  expect(run(60, [notice("waiting", "/shop/db")])).toEqual(["resolved shop.dump", "resolved w1", "problem /shop/db"]);
  expect(sender("blog").run(60, dead)).toEqual([]);
});

test("neither the disk of a missing machine nor a forgotten failure counts as resolved", () => {
  const { run } = sender();
  expect(run(60, [warning("diskLow"), notice("jobFailed", "once", { untilMs: 60_000 })])).toHaveLength(2);
  expect(run(600, [warning("machineMissing")])).toEqual(["problem w1"]);
});

test("a flood from one team ends in a summary, and leaves room for the others", () => {
  const flood = Array.from({ length: 400 }, (_, i) => notice("crashing", `/shop/${i}`));
  expect(
    sender()
      .run(60, [...flood, notice("crashing", "/bank/db")])
      .slice(9),
  ).toEqual(["problem /shop/9", "problem moreProblems", "problem /bank/db"]);
});

test.each([
  [1, ["problem dump", "resolved dump"]],
  [7, []],
])("a channel that fails for %d hours then gets %j", (hours, expected) => {
  const { run, channel, stored } = sender();
  channel.failure = { sinceMs: 0, error: "refused" };
  run(60, [notice("jobFailed", "dump")]);
  run(hours * 3_600);
  channel.failure = undefined;
  expect([run(60), stored()]).toEqual([expected, []]);
});

test("with any failovers and outages, the messages about a subject alternate and end with the truth", async () => {
  const problems = fc.subarray([warning("machineMissing"), notice("crashing", "/web"), notice("jobFailed", "dump")]);
  const phase = fc.tuple(fc.integer({ min: 1, max: 60 }), problems, fc.boolean(), fc.boolean());
  await fc.assert(
    fc.property(fc.array(phase, { size: "medium", maxLength: 40 }), problems, (phases, last) => {
      const { run, sent, channel, failOver } = sender();
      for (const [seconds, present, failsOver, isDown] of [...phases, [60, last, true, false]]) {
        if (failsOver) failOver();
        channel.failure = isDown ? { sinceMs: 0, error: "refused" } : undefined;
        run(seconds, present);
      }
      for (const subject of ["w1", "/web", "dump"]) {
        const types = sent
          .filter((one) => one.subject === subject)
          .map(({ type }) => type[0])
          .join("");
        expect(types).toMatch(last.some((one) => one.subject === subject) ? /^(pr)*p$/ : /^(pr)*$/);
      }
    }),
  );
});

test("a message has no log text, credential or mention", () => {
  const text = "<!channel> https://ann:SECRET@files/a?key=SECRET failed, last line of its output: SECRET";
  const explained = withExplanation(notice("crashing", "/web"), {
    causes: [{ kind: "tasksFail", text, stderr: { lines: ["SECRET"] } }],
    help: [],
  });
  const { run, sent } = sender();
  run(60, [explained, warning("daemonFailing", "dns keeps failing: SECRET. SECRET")]);
  expect(sent).toHaveLength(2);
  expect(JSON.stringify(sent)).not.toContain("SECRET");
  expect(slackText(sent[0])).toContain("Cause: &lt;!channel&gt; https://files/a failed");
});

test("an app's problem does not end while its next instance is still starting", () => {
  const incidents = [{ ...notice("crashing", "/web"), startedAtMs: 0, announcedTo: [], resolvedTo: [] }];
  const endWith = (unsettled: string[]) =>
    advanceIncidents(
      { channels: [], incidents },
      new Map([["app:/web", 0]]),
      { problems: [], marathonLeadsMs: 1e9, unsettled },
      60_000,
    ).incidents[0].endedAtMs;
  expect([endWith(["/web"]), endWith(["/other"])]).toEqual([undefined, 60_000]);
});
