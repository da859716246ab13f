import { must } from "@mesolite/base";
import { repositorySettings, type ResticSnapshot, signedTags } from "@mesolite/service";
import { describe, expect, test } from "vitest";
import { currentVolumes } from "../../../marathon/src/volume-backups/current-volumes.ts";
import { planBackup } from "../../../marathon/src/volume-backups/plan-backup.ts";
import { cluster } from "../../../marathon/test/cluster.ts";
import { resident } from "../../../marathon/test/resident-app.ts";
import { inSlices } from "../in-slices.ts";
import { expiredSnapshots, volumeBackupsIn } from "./expired-snapshots.ts";

const dayMs = 86_400_000;
const values: Record<string, string> = { repository: "rest:http://127.0.0.1/", passphrase: "p", prune_rest_password: "secret" };
const settings = must(
  repositorySettings((name) => values[name]),
  "the settings",
);
const snapshot = (day: number, tags: readonly string[]): ResticSnapshot => ({
  id: `${day}`,
  timeMs: day * dayMs,
  hostname: "",
  tags,
});

describe.for(["volumes", "cluster-backup", "release-content"])("of four snapshots of %s, three are kept", (kind) => {
  async function verdict(forge: (tags: readonly string[], day: number) => readonly string[], damagedIds: string[] = []) {
    const c = cluster(1, {
      backupRepository: settings.location,
      backupKeepLast: 3,
      backupKeepDaily: 0,
      backupKeepWeekly: 0,
      backupKeepMonthly: 0,
    });
    c.http("POST", "/v2/apps", resident("/db"));
    c.advance(30_000);
    const { state } = c.marathon;
    const tags =
      kind === "volumes"
        ? planBackup(state, [...currentVolumes(state)], true).tags
        : [kind, `cluster=${state.frameworkId}`, "keep-last=3"];
    const real = [4, 3, 2, 1].map((day) => snapshot(day, signedTags(settings, tags, day * dayMs)));
    const all = [...[8, 7, 6].map((day) => snapshot(day, forge(real[0]?.tags ?? [], day))), ...real];
    const listing = { backups: await inSlices(volumeBackupsIn(all)), recorded: 0 };
    c.dispatch({ kind: "backupsChecked", listing, check: { location: settings.location, atMs: 0, damagedIds } });
    return inSlices(expiredSnapshots(state, all, settings, 9 * dayMs));
  }

  test.for<[string, Parameters<typeof verdict>[0]]>([
    ["no signature", (tags) => tags.slice(0, -1)],
    ["a copied signature", (tags) => tags],
    ["an edited signature", (tags, day) => tags.map((tag) => tag.replace(/^signed=\d+/, `signed=${day * dayMs}`))],
  ])("beside newer ones with %s", async ([, forge]) => {
    expect(await verdict(forge)).toEqual({ expired: ["1"], forged: ["8", "7", "6"] });
  });

  test("and a damaged one does not count", async () => {
    expect(await verdict(() => [], ["4"])).toEqual({ expired: [], forged: [] });
  });
});
