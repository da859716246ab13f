import { expect, test } from "vitest";
import { defaultPorts } from "@mesolite/membership";
import { freshEpoch, joiningConfig, type Master, nextServers, serversOf, votersOf } from "./ensemble-plan.ts";

const master = (id: number, state: Master["state"] = "member"): Master => ({
  ip: `10.0.0.${id}`,
  ports: defaultPorts,
  zookeeperId: id,
  state,
});

test.each([
  { title: "a matching ensemble is left alone", voters: [1, 2], listed: [1, 2], nextId: 3, own: 1, next: undefined },
  { title: "a server adds itself", voters: [1], listed: [1, 2, 3], nextId: 4, own: 3, next: [1, 3] },
  { title: "a server adds no other server", voters: [1], listed: [1, 2], nextId: 3, own: 1, next: undefined },
  { title: "a removal precedes a promotion", voters: [1, 2, 3], listed: [2, 3, 4], nextId: 5, own: 4, next: [2, 3] },
  { title: "a stale list removes no newer server", voters: [1, 2, 3], listed: [1, 2], nextId: 3, own: 1, next: undefined },
  { title: "a removed server removes itself", voters: [1, 2], listed: [1], nextId: 3, own: 2, next: [1] },
  { title: "a removed server does not add itself", voters: [1], listed: [1], nextId: 3, own: 2, next: undefined },
  { title: "the last voter is not removed", voters: [1], listed: [2], nextId: 3, own: 1, next: undefined },
  { title: "the successor of the last voter adds itself first", voters: [1], listed: [2], nextId: 3, own: 2, next: [1, 2] },
])("$title", ({ voters, listed, nextId, own, next }) => {
  const membership = { machines: listed.map((id) => master(id)), nextZooKeeperId: nextId };
  const servers = nextServers({ servers: voters.flatMap((id) => serversOf(master(id))) }, membership, own);
  expect(servers && votersOf({ servers })).toEqual(next);
});

test("a server whose join is incomplete gets no vote", () => {
  const membership = { machines: [master(1), master(2, "joining")], nextZooKeeperId: 3 };
  expect(nextServers({ servers: serversOf(master(1)) }, membership, 2)).toBeUndefined();
});

test("a new server contacts the members, except for a dead one at its own address", () => {
  const own = { ...master(1), zookeeperId: 4 };
  const config = joiningConfig(serversOf(own)[0]!, [master(1), master(2), master(3, "joining"), own]);
  expect(config?.servers.map(({ id, role }) => `${id} ${role}`)).toEqual(["2 participant", "4 observer"]);
});

test("a later ensemble has a higher epoch, even if the clock is wrong", () => {
  const nowMs = Date.UTC(2030, 0, 1);
  expect(freshEpoch(nowMs + 60_000)).toBeGreaterThan(freshEpoch(nowMs) + 10);
  expect(freshEpoch(0, freshEpoch(nowMs))).toBeGreaterThan(freshEpoch(nowMs) + 10);
});
