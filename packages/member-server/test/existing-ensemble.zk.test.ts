/** The checks of `init --zk`. */
import { existsSync } from "node:fs";
import { creatorAcl, readAcl, ZooKeeper } from "@mesolite/zookeeper";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../../../tests/support/needs.ts";
import { startEnsemble } from "../../../tests/zookeeper/ensemble.ts";
import { createCluster } from "../../machine-setup/src/enrollment/create-cluster.ts";
import type { ClusterKeys } from "../src/machine/machine-config.ts";
import { loginOf } from "../src/store/zookeeper-access.ts";
import { TestCluster } from "./test-cluster.ts";

test("init refuses a path with foreign data, with a running master, or without write permission", async (context) => {
  need(context, "zookeeper");
  const zookeeper = await startEnsemble(1);
  onTestFinished(() => zookeeper.stop());
  const zk = `zk://${zookeeper.connectString}/test`;
  const cluster = await TestCluster.open();
  const a = await cluster.init("a", { zk });
  const keys = JSON.parse(a.read("clusterKeys")) as ClusterKeys;
  const client = new ZooKeeper(`zk://owner:sesame@${zookeeper.connectString}/`);
  onTestFinished(() => client.close());
  await client.connected();
  await client.ensurePath("/classic/marathon");
  await client.create("/locked", undefined, { acl: [...creatorAcl, ...readAcl] });
  const { options, layout } = cluster.machine("b");
  const init = (path: string, login = "") => createCluster({ ...options, zk: `zk://${login}${zookeeper.connectString}${path}` });
  await expect(init("/classic")).rejects.toThrow("/classic/marathon already exists");
  await expect(init("/locked/shop")).rejects.toThrow("no permission to create nodes in /locked");

  const owner = new ZooKeeper(`zk://${loginOf(keys)}@${zookeeper.connectString}/`);
  onTestFinished(() => owner.close());
  await owner.ensurePath("/test/mesos/json.info_0000000001");
  const restored = { keys, state: { ...a.state, machines: [] } };
  await expect(createCluster({ ...options, zk, restored })).rejects.toThrow("still running");
  expect(existsSync(layout.machine)).toBe(false);

  expect(await init("/locked/shop", "owner:sesame@")).toMatchObject({ isNew: true });
  expect(await client.getChildren("/locked")).toEqual([]);
});
