/** The member daemon's handling of the teams' roles, against a real master and Marathon. */
import { expect, onTestFinished, test } from "vitest";
import { scratchDir } from "../../../tests/support/scratch.ts";
import { MarathonClient, MasterClient } from "../../client/src/index.ts";
import { orThrow } from "../../member-server/src/cluster-error.ts";
import type { StateStore } from "../../member-server/src/member-context.ts";
import { releaseRole } from "../../member-server/src/teams/release-role.ts";
import { defaultShare, keepTeamsInSync, writeShare } from "../../member-server/src/teams/role-shares.ts";
import { teamChanges } from "../../member-server/src/backup/team-changes.ts";
import { readRoles, shareOf, teamStatuses, withUncountedApps } from "../../member-server/src/teams/team-status.ts";
import { addTeam, changeTeam, type ClusterState, resendShares } from "../../membership/src/index.ts";
import * as start from "./start.ts";

/** The group /shop has a deployer from a release without teams. */
async function open(...flags: readonly string[]) {
  const daemon = await start.master(...flags);
  onTestFinished(() => daemon.stop());
  const users = [{ name: "ann", role: "deployer", groups: ["/shop"], runAs: ["shop"], passwordSha256: "" }] as const;
  let state: ClusterState = {
    format: 1,
    revision: 1,
    clusterId: "c",
    name: "c",
    nextZooKeeperId: 1,
    machines: [],
    removedIds: [],
    joinTokens: [],
    users,
    teams: [
      { name: "shop", guarantee: {}, limit: {}, weight: 1, preemptible: false, runAs: ["shop"], subgroups: {}, policy: {} },
    ],
  };
  const store: StateStore = {
    get current() {
      return state;
    },
    read: async () => state,
    change: async (change) => (state = orThrow(change(state))),
  };
  const master = new MasterClient({ url: daemon.url });
  const share = async (role: string) => shareOf((await readRoles(master)).get(role));
  return { daemon, store, master, share, context: { store, master: () => master } };
}

test("the latest change wins, whether it was made to the team or at the master", async () => {
  const { store, master, share, context } = await open();
  await writeShare(master, "shop", defaultShare, { guarantee: {}, limit: { cpus: 4, gpus: 0 }, weight: 3 });
  await store.change((state) => changeTeam(state, "shop", { guarantee: { cpus: 2 } }));
  expect((await teamStatuses(store.current, master))[0]?.warnings).toEqual([expect.stringContaining("not applied")]);
  await keepTeamsInSync(context);
  const merged = { guarantee: { cpus: 2 }, limit: { cpus: 4, gpus: 0 }, weight: 3 };
  expect(await share("shop")).toEqual(merged);
  expect(await teamStatuses(store.current, master)).toMatchObject([
    { ...merged, members: ["ann"], warnings: [expect.stringContaining("but the cluster has 0")] },
  ]);

  // The exception is a master that has lost its data.
  await writeShare(master, "shop", merged, defaultShare);
  await store.change(resendShares);
  await keepTeamsInSync(context);
  expect(await share("shop")).toEqual(merged);

  await writeShare(master, "shop", merged, defaultShare);
  await keepTeamsInSync(context);
  const settled = store.current;
  expect(settled.teams).toEqual([expect.objectContaining(defaultShare)]);
  await keepTeamsInSync(context);
  expect(store.current).toBe(settled);
});

test("a slow master does not undo a newer change", async () => {
  const { store, share, context } = await open();
  await store.change((state) => changeTeam(state, "shop", { limit: { cpus: 1 } }));
  const stale = store.current;
  const read = async (): Promise<ClusterState> => {
    await store.change((state) => changeTeam(state, "shop", { limit: { cpus: 2 } }));
    await keepTeamsInSync(context);
    return stale;
  };
  await keepTeamsInSync({ ...context, store: { ...store, read } });
  await keepTeamsInSync(context);
  expect((await share("shop")).limit).toEqual({ cpus: 2 });
});

test("a team that the master rejects stays pending, and does not block the others", async () => {
  const { store, share, context } = await open("--roles=shop");
  const backup = store.current;
  await store.change((state) => addTeam(state, { name: "data", weight: 2 }));
  await store.change((state) => changeTeam(state, "shop", { weight: 2 }));
  await expect(keepTeamsInSync(context)).rejects.toThrow("rejects the team data");
  expect((await share("shop")).weight).toBe(2);
  expect(store.current.teams?.map(({ pending }) => pending)).toEqual([["weight"], undefined]);
  expect(teamChanges(store.current, backup)).toMatchObject([{ id: "data", action: "delete" }]);
});

test("apps in another role are reported, and keep the team from being removed", async () => {
  const { daemon, store, master, share, context } = await open();
  const dir = scratchDir("teams");
  onTestFinished(() => dir.remove());
  const server = await start.marathon(dir.path, daemon);
  onTestFinished(() => server.stop());
  const marathon = new MarathonClient({ url: server.url });
  const release = (team: string) => releaseRole({ ...context, marathon: () => marathon }, team);
  await marathon.connection.request("POST", "/v2/apps", { body: { id: "/shop/web", cmd: "true", instances: 1 } });
  await marathon.connection.request("POST", "/v1/jobs", {
    body: { id: "shop.report", run: { cmd: "true", cpus: 1, mem: 32, disk: 0 } },
  });
  const limited = { guarantee: {}, limit: { cpus: 1 }, weight: 2 };
  for (const role of ["shop", "sho"]) await writeShare(master, role, defaultShare, limited);
  const [shop] = await withUncountedApps(await teamStatuses(store.current, master), marathon);
  expect(shop?.warnings).toEqual([expect.stringContaining("does not count 1 of its apps")]);
  await expect(release("shop")).rejects.toThrow("/shop/web, /shop/report");
  await release("sho");
  expect([await share("shop"), await share("sho")]).toEqual([limited, defaultShare]);
});
