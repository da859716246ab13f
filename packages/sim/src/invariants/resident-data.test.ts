import type { ContainerSpec } from "@mesolite/base";
import type { Resource } from "@mesolite/resources";
import { expect, it } from "vitest";
import { checkHomes, ResidentData, type ResidentView } from "./resident-data.ts";
import { defaultConfig, Marathon, type MarathonEvent } from "@mesolite/marathon";

const path = "/sim/volumes/roles/app-1/app-1#data#u";

function container(taskId: string, hostPath?: string, sizeMiB?: number): ContainerSpec {
  const volumes =
    hostPath === undefined ? [] : [{ hostPath, containerPath: "data", readOnly: false, isPersistent: true, sizeMiB }];
  return { taskId, volumes } as unknown as ContainerSpec;
}

it("detects an instance that starts without its data, or with different data", () => {
  const data = new ResidentData();
  data.launched(container("app-1.instance-a._app.1", path));
  data.launched(container("app-1.instance-a._app.2", path));
  data.launched(container("app-1.instance-b._app.1", `${path}2`));
  data.launched(container("plain"));
  for (const other of [undefined, `${path}2`])
    expect(() => data.launched(container("app-1.instance-a._app.3", other))).toThrow(`its data is in ${path}`);
});

it("detects a limit that is lowered below the data", () => {
  const data = new ResidentData();
  for (const sizeMiB of [16, undefined, 24]) data.launched(container("app-1.instance-a._app.1", path, sizeMiB));
  expect(() => data.launched(container("app-1.instance-a._app.2", path, 16))).toThrow("too small for its data");
});

it.each<[string, string, object, boolean]>([
  ["DELETE", "/v2/apps/app-1", {}, false],
  ["DELETE", "/v2/apps/app-1", { deleteVolumes: ["true"] }, true],
  ["DELETE", "/v2/apps/app-1/tasks", { wipe: ["true"] }, true],
  ["DELETE", "/v2/volumes/u", {}, true],
  ["DELETE", "/v2/apps/app-1/tasks", {}, false],
  ["DELETE", "/v2/apps/app-2", {}, false],
  ["DELETE", "/v2/deployments/d", {}, false],
  ["PUT", "/v2/groups", {}, false],
])("%s %s %j allows the destruction of a volume: %s", (method, url, query, isDeleted) => {
  const instance = { id: "i", appId: "/app-1", reservation: { volumes: [{ containerPath: "data", uuid: "u" }] } };
  const marathon = new Marathon();
  marathon.step({ kind: "started", seed: 1, recovered: new Map(), config: defaultConfig }, 0);
  const view = {
    ...marathon.state,
    instances: { all: () => [instance], withReservation: () => [instance], get: () => instance },
  };
  const data = new ResidentData();
  data.beforeStep(view as unknown as ResidentView, { kind: "apiRequest", method, path: url, query } as MarathonEvent);
  expect([data.isDeleted(path), data.isDeleted(`${path}2`)]).toEqual([isDeleted, false]);
});

it("detects lost, duplicated and leftover reservations", () => {
  const labels = [
    { key: "marathon_framework_id", value: "f" },
    { key: "marathon_task_id", value: "i" },
  ];
  const reservations = [{ type: "DYNAMIC" as const, role: "r", labels: { labels } }];
  const volume: Resource = { name: "disk", type: "SCALAR", reservations, disk: { persistence: { id: "v" } } };
  const instance = { id: "i", agent: { agentId: "a" }, reservation: { volumes: [{}] } };
  const retained = new Map();
  const view = (...all: unknown[]): ResidentView =>
    ({
      instances: { all: () => all.values(), get: () => all[0] },
      volumes: { retained, named: new Map() },
    }) as unknown as ResidentView;
  const machine = (agentId: string, ...resources: Resource[]) => ({ name: agentId, agentId, resources });
  const isGone = (): boolean => false;
  checkHomes(view(instance), [machine("a", volume), machine("b")], isGone);
  checkHomes(view(instance), [machine("b")], () => true);
  expect(() => checkHomes(view(instance), [machine("a")], isGone)).toThrow("the data of i is on no machine");
  expect(() => checkHomes(view(instance), [machine("b", volume)], isGone)).toThrow("the data of i is on b");
  expect(() => checkHomes(view(instance), [machine("a", { ...volume, disk: undefined })], isGone)).toThrow("0 volumes of 1");
  expect(() => checkHomes(view(instance), [machine("a", volume), machine("b", volume)], isGone)).toThrow("both hold resources");
  expect(() => checkHomes(view(), [machine("a", volume)], isGone)).toThrow("which no longer exists");
  retained.set("i", { volumes: [{ uuid: "v" }] });
  checkHomes(view(), [machine("a", volume)], isGone);
  expect(() => checkHomes(view(), [machine("a", volume, { ...volume, disk: undefined })], isGone)).toThrow(
    "which no longer exists",
  );
});
