import { must, ok } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { type BackupsCheckedEvent, type BackupSubject, type SavedBackup, savedBackupOf } from "../src/model/volume-backup.ts";
import { runToCompletion } from "../src/slices.ts";
import { storeKeys } from "../src/store-keys.ts";
import { Turn } from "../src/turn.ts";
import { chooseBackups } from "../src/volume-backups/choose-backup.ts";
import { currentVolumes } from "../src/volume-backups/current-volumes.ts";
import { planBackup, recordBackup } from "../src/volume-backups/plan-backup.ts";
import { expiredClusterBackups, expiredVolumeBackups } from "../src/volume-backups/retention.ts";
import { onBackupsChecked } from "../src/volume-backups/run-schedule.ts";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";
import { teams } from "./teams.ts";

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
const noonMs = Date.parse("2030-06-12T12:00:00Z");
const withBackup = (backup: object) => ({
  container: { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 10, backup } }] },
});
const volumesOf = (c: FakeCluster, id = "/db") => [...currentVolumes(c.marathon.state)].filter(({ target }) => target === id);

function deployed(...apps: object[]): FakeCluster {
  const c = cluster(6, { backupRepository: "/backups" });
  for (const app of apps) expect(c.http("POST", "/v2/apps", app).status).toBe(201);
  c.advance(30_000);
  return c;
}

function backup(c: FakeCluster, id: string, timeMs: number, more: Partial<BackupSubject> = {}, isScheduled = true): SavedBackup {
  const subject = { target: "/db", containerPath: "data", uuid: "", ...volumesOf(c)[0], ...more };
  return must(savedBackupOf({ id, timeMs, tags: planBackup(c.marathon.state, [subject], isScheduled).tags }), "a backup");
}

/** Returns the operations that a check at this time requests. */
function check(c: FakeCluster, nowMs: number, backups?: SavedBackup[], more: Partial<BackupsCheckedEvent> = {}): string[] {
  const { state } = c.marathon;
  const started: string[] = [];
  const event = { kind: "backupsChecked", listing: backups && { backups, recorded: 0 }, ...more } as const;
  onBackupsChecked(new Turn(state, nowMs), event, (_turn, { kind, target }) =>
    ok(started.push(`${kind} ${[...currentVolumes(state)].find(({ id }) => id === target)?.target}`)),
  );
  return started;
}

function choose(c: FakeCluster, query = {}, id = "/db"): unknown[] {
  return volumesOf(c, id).map((volume) => {
    const chosen = chooseBackups(c.marathon.state, [volume], query, () => true);
    return chosen.ok ? chosen.value[0]?.snapshotId : "message" in chosen.error && chosen.error.message;
  });
}

describe("the catalog", () => {
  it("reads the stored format of tags, and ignores other snapshots", () => {
    const tags = ["cluster=f", "target=/shop/db", "volume=shop_db.a_b:/shop/db:a%2Cb:0:u:100:1.5", "scheduled"];
    const volume = {
      name: "shop_db.a_b",
      target: "/shop/db",
      containerPath: "a,b",
      number: 0,
      uuid: "u",
      sizeMiB: 100,
      usedMiB: 1.5,
    };
    expect(savedBackupOf({ id: "1", timeMs: 1, tags })).toEqual({
      id: "1",
      timeMs: 1,
      cluster: "f",
      isScheduled: true,
      volumes: [volume],
    });
    expect(planBackup(deployed().marathon.state, [volume], true).tags.slice(1)).toEqual(tags.slice(1));
    for (const other of [[], ["unfinished"], ["cluster=f", "volume=..:/db:data::u::"]])
      expect(savedBackupOf({ id: "1", timeMs: 1, tags: other })).toBeUndefined();
  });

  it("keeps a backup that finished while the repository was being read", () => {
    const c = deployed(resident("/db"));
    const { state } = c.marathon;
    recordBackup(new Turn(state, noonMs), { id: "ab", timeMs: noonMs, tags: planBackup(state, volumesOf(c), false).tags });
    check(c, noonMs, []);
    expect(choose(c)).toEqual(["ab"]);
    check(c, noonMs, [backup(c, "abcd", noonMs)]);
    expect(state.backups.all?.map(({ id }) => id)).toEqual(["abcd"]);
    check(c, noonMs, [], { listing: { backups: [], recorded: 1 } });
    expect(choose(c)).toEqual(["There is no backup of /db"]);
  });

  it("shows a team only its own backups of this cluster", () => {
    const { c, ann, olga } = teams();
    const [eng, ops] = [
      backup(c, "eng", 3, { target: "/eng/db", uuid: "a" }),
      backup(c, "ops", 2, { target: "/ops/db", uuid: "b" }),
    ];
    check(c, noonMs, [eng, ops, { ...eng, id: "foreign", timeMs: 1, cluster: "other" }]);
    expect(ann("GET", "/v2/volume-backups").json.backups).toMatchObject([{ id: "eng", target: "/eng/db", volumes: ["data"] }]);
    expect(ann("GET", "/v2/volume-backups?target=/ops/db").json.backups).toEqual([]);
    expect(olga("GET", "/v2/volume-backups?target=/eng").json.backups).toMatchObject([
      { id: "eng" },
      { isFromOtherCluster: true },
    ]);
    for (const query of [{ from: "/ops/db" }, { backup: "ops" }, { backup: "foreign" }])
      expect(chooseBackups(c.marathon.state, eng.volumes, query, (id) => id.startsWith("/eng/")).ok).toBe(false);
  });
});

describe("the choice of a backup", () => {
  it("follows the time, the source and the ID", () => {
    const c = deployed(resident("/db"), resident("/staging"));
    check(c, noonMs, [
      { ...backup(c, "foreign", 30), cluster: "other" },
      backup(c, "new", 20),
      backup(c, "wiped", 10, { uuid: "old" }),
    ]);
    expect([{}, { atMs: 19 }, { backup: "for" }].flatMap((query) => choose(c, query))).toEqual(["new", "wiped", "foreign"]);
    expect(choose(c, { atMs: 9 })).toEqual([expect.stringContaining("The oldest is from")]);
    expect(choose(c, { atMs: 0 }), "a whole second includes its milliseconds").toEqual(["new"]);
    expect(choose(c, { from: "/db" }, "/staging")).toEqual(["new"]);
  });

  it("never gives an instance the data of a sibling", () => {
    const c = deployed(resident("/db", 3));
    const own = backup(c, "own", 30);
    check(c, noonMs, [own]);
    expect(choose(c)[1]).toContain("are of other instances");
    check(c, noonMs, [own, backup(c, "x", 20, { uuid: "x" }), backup(c, "y", 10, { uuid: "y" })]);
    expect(choose(c)[0]).toBe("own");
    expect(new Set(choose(c))).toEqual(new Set(["own", "x", "y"]));
  });
});

describe("a volume that replaces a deleted one", () => {
  const dryRun = (c: FakeCluster, request: object) => {
    const { json } = c.http("POST", "/v2/volume-operations?dryRun=true", { kind: "restore", target: "/db", ...request });
    return json.message ?? json.operations[0].backup.id;
  };
  function recreated(more: (c: FakeCluster) => SavedBackup[] = () => []): FakeCluster {
    const c = deployed(resident("/db"), resident("/staging"));
    const empty = [
      { ...backup(c, "eeeeeeee", noonMs, {}, false), isBeforeMigration: true as const },
      backup(c, "ffffffff", noonMs + 9 * minuteMs),
    ];
    const old = ["aaaaaaaa", "bbbbbbbb"].map((id, i) => backup(c, id, noonMs - (2 - i) * hourMs, { uuid: "old" }));
    check(c, noonMs, [...old, ...empty, ...more(c)]);
    return c;
  }

  it.each([{}, { target: "/staging", from: "/db" }, { kind: "download", path: "rows" }])(
    "does not silently get its own first backups: %j",
    (request) => expect(dryRun(recreated(), request)).toMatch(/ffffffff.*new volume.*earlier volume.*bbbbbbbb.*--backup/),
  );

  it("gets the backup that the request selects", () => {
    const requests = [{ backup: "bbbbbbbb" }, { backup: "ffffffff" }, { at: "2030-06-12T11:30:00Z" }, { kind: "verify" }];
    expect(requests.map((one) => dryRun(recreated(), one))).toEqual(["bbbbbbbb", "ffffffff", "bbbbbbbb", "ffffffff"]);
  });

  it("gets its latest backup after a day, or after one that a user has made", () => {
    for (const more of [(c) => backup(c, "cccccccc", noonMs + dayMs), (c) => backup(c, "cccccccc", noonMs + hourMs, {}, false)])
      expect(
        dryRun(
          recreated((c) => [more(c)]),
          {},
        ),
      ).toBe("cccccccc");
  });

  it("gets its latest backup if it is lost itself", () => {
    const c = recreated();
    const { all } = c.marathon.state.backups;
    c.away.add(volumesOf(c)[0].agent.agentId);
    c.update(c.running("/db")[0].info.task_id.value, "TASK_GONE_BY_OPERATOR");
    c.restart();
    c.advance(20_000);
    check(c, noonMs, all);
    expect(dryRun(c, {})).toBe("ffffffff");
  });

  it("is not confused with a sibling, or with a volume of another cluster", () => {
    const c = deployed(resident("/db", 2));
    const [own, sibling] = volumesOf(c);
    const foreign = { ...backup(c, "aaaaaaaa", 1, { uuid: "old" }), cluster: "other" };
    check(c, noonMs, [foreign, backup(c, "bbbbbbbb", 2, sibling), backup(c, "ffffffff", 3)]);
    expect(dryRun(c, { target: own.id })).toBe("ffffffff");
  });

  it("must be deployed before its backups can be restored", () => {
    const c = deployed();
    const named = { uuid: "data", target: "/shop/data", containerPath: undefined };
    check(c, noonMs, [backup(c, "aaaaaaaa", 1, { uuid: "old" }), backup(c, "bbbbbbbb", 1, named)]);
    expect(dryRun(c, {})).toContain("/db has backups. To restore one, first deploy it again");
    expect(dryRun(c, { target: "/shop/db" })).toContain("/shop/data has backups");
    expect(dryRun(c, { target: "/typo" })).toContain("List the volumes");
  });
});

describe("the retention", () => {
  /** Applies the retention after each daily backup, and returns the days of those that are left. */
  function after(c: FakeCluster, days: number, usedMiB: (day: number) => number, initial: SavedBackup[] = []): string[] {
    let kept = initial;
    for (let day = 0; day < days; day++) {
      const nowMs = noonMs + day * dayMs;
      check(c, nowMs, (kept = [...kept, backup(c, String(day), nowMs, { usedMiB: usedMiB(day) })]));
      const expired = runToCompletion(expiredVolumeBackups(c.marathon.state, nowMs));
      kept = kept.filter(({ id }) => !expired.includes(id));
    }
    return kept.map(({ id }) => id);
  }

  it("keeps the last days, the Sundays and the ends of months", () => {
    expect(after(deployed(resident("/db")), 70, () => 5).join(" ")).toBe("18 49 53 60 63 64 65 66 67 68 69");
  });

  it("keeps manual backups, those of a lost or emptied volume, and those of other clusters", () => {
    const c = deployed(resident("/db", 1, withBackup({ keepLast: 0, keepDaily: 0, keepWeekly: 0, keepMonthly: 0 })));
    const initial = [
      backup(c, "manual", 1, {}, false),
      backup(c, "lost", 2, { uuid: "old" }),
      { ...backup(c, "foreign", 3), cluster: "other" },
    ];
    expect(after(c, 9, (day) => (day === 1 ? 0 : 100), initial)).toEqual(["manual", "lost", "foreign", "0", "1", "8"]);
  });

  it("keeps an expired backup for as long as it is being restored", () => {
    const c = deployed(resident("/db", 1, withBackup({ keepLast: 1, keepDaily: 0, keepWeekly: 0, keepMonthly: 0 })));
    const expired = () => runToCompletion(expiredVolumeBackups(c.marathon.state, noonMs));
    check(c, noonMs, [backup(c, "cccccccc", 3), backup(c, "bbbbbbbb", 2), backup(c, "aaaaaaaa", 1)]);
    const started = c.http("POST", "/v2/volume-operations", { kind: "restore", target: "/db", backup: "aaaaaaaa" });
    expect(started.status, started.text).toBe(201);
    expect(expired()).toEqual(["bbbbbbbb"]);
    c.http("DELETE", `/v2/volume-operations/${started.json.operations[0].id}`);
    expect(expired()).toEqual(["bbbbbbbb", "aaaaaaaa"]);
  });

  it("applies the policy in the tags to the backups of the cluster", () => {
    const snapshots = ["a", "a", "a", "b"].map((name, index) => {
      return {
        id: String(index),
        timeMs: 9 - index,
        tags: ["cluster-backup", `cluster=${name}`, "keep-last=2", "keep-daily=1", "definitions=4"],
      };
    });
    expect(expiredClusterBackups(snapshots, "a", 10)).toEqual(["2"]);
  });
});

describe("the schedule", () => {
  it("saves a new volume soon, retries, warns, and continues after a failover", () => {
    const c = deployed(resident("/db"), resident("/cache", 1, withBackup({ enabled: false })));
    expect([0, 9, 10, 19, 20].map((minutes) => check(c, noonMs + minutes * minuteMs, []).join())).toEqual([
      "",
      "",
      "backup /db",
      "",
      "backup /db",
    ]);
    check(c, noonMs + 2 * hourMs);
    expect(c.http("GET", "/v2/volume-backups").json.warnings).toEqual([expect.stringContaining("1 volume has no recent backup")]);
    expect(c.http("GET", "/v2/volumes?app=/db").json.volumes[0].lacksBackup).toBe(true);
    c.restart();
    c.advance(30_000);
    for (const more of [{}, { problem: "down" }]) {
      check(c, noonMs + 14 * hourMs, undefined, more);
      expect(c.http("GET", "/v2/volumes?app=/db").json.volumes[0].isBackupUnknown).toBe(true);
    }
    expect(check(c, noonMs + 14 * hourMs, [backup(c, "1", noonMs)])).toEqual([]);
    const [volume] = c.http("GET", "/v2/volumes?app=/db").json.volumes;
    expect(volume.isBackupUnknown).toBeUndefined();
    expect([volume.lastBackupAt, volume.lacksBackup]).toEqual(["2030-06-12T12:00:00.000Z", undefined]);
    for (const more of [{ problem: "down" }, { holdsSchedule: true }])
      expect(check(c, noonMs + 15 * hourMs, undefined, more)).toEqual([]);
    expect(check(c, noonMs + 15 * hourMs)).toEqual(["backup /db"]);
  });

  it("follows a volume's own schedule, with four backups at a time", () => {
    const c = deployed(resident("/db", 6, { ...withBackup({ schedule: "* * * * *" }), constraints: [["hostname", "UNIQUE"]] }));
    expect([0, 60, 63, 66].map((seconds) => check(c, noonMs + seconds * 1_000, []).length)).toEqual([0, 4, 2, 0]);
  });
});

it.each(["host-0", "agent-0"])("restores the volumes of the lost %s after a rebuild, and never those that are back", (lost) => {
  const ids = ["/master", "/late", "/back"];
  const c = deployed(...ids.map((id, index) => resident(id, 1, { constraints: [["hostname", "IS", `host-${index}`]] })));
  const backups = ids.map((id) => backup(c, id, noonMs, volumesOf(c, id)[0]));
  c.store.set(storeKeys.volumeRecovery, encodeUtf8(JSON.stringify({ lostHosts: [lost] })));
  c.restart();
  c.advance(30_000);
  const lose = (...numbers: number[]) =>
    c.dispatch({ kind: "missingAgentsListed", agents: numbers.map((n) => ({ id: `agent-${n}`, sinceMs: 0 })) });
  lose(0, 1);
  expect(check(c, noonMs, backups)).toEqual(["restore /master"]);
  lose(1, 2);
  expect(check(c, noonMs + 2 * minuteMs)).toEqual(["restore /late"]);
  lose();
  check(c, noonMs + 3 * minuteMs);
  expect(c.marathon.state.backups.recovery).toBeUndefined();
});
