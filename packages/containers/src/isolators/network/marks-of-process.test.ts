import { expect, test } from "vitest";
import { addressesIn, addressesV6In, groupOf } from "./marks-of-process.ts";

test("finds a process's cgroup in v1 and v2", () => {
  const text = "12:net_cls,net_prio:/docker/ab\n5:memory:/docker/cd\n0::/system.slice/docker-ab.scope\n";
  expect([groupOf(text, "net_cls"), groupOf(text, "memory"), groupOf(text, ""), groupOf(text, "pids")]).toEqual([
    "/docker/ab",
    "/docker/cd",
    "/system.slice/docker-ab.scope",
    "/",
  ]);
});

test("finds the externally reachable addresses of a network namespace", () => {
  const trie = `Main:
  +-- 0.0.0.0/0 3 0 5
     |-- 0.0.0.0
        /0 universe UNICAST
     +-- 127.0.0.0/8 2 0 2
           |-- 127.0.0.1
              /32 host LOCAL
     +-- 172.17.0.0/16 2 0 2
        |-- 172.17.0.2
           /32 host LOCAL
        |-- 172.17.255.255
           /32 link BROADCAST
Local:
        |-- 172.17.0.2
           /32 host LOCAL
`;
  expect(addressesIn(trie)).toEqual(["172.17.0.2"]);
  const inet6 = `00000000000000000000000000000001 01 80 10 80       lo
fe800000000000000042acfffe110002 0e 40 20 80     eth0
fd0000000000000000000242ac110002 0e 40 00 80     eth0
`;
  expect(addressesV6In(inet6)).toEqual(["fd00:0000:0000:0000:0000:0242:ac11:0002"]);
});
