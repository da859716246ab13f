import { expect, test } from "vitest";
import { instanceKey, lastEnded, marathonId, shortId, type Task } from "./task.ts";

test.each([
  [
    "shop_web.instance-4e7e0a1c-4e7e-401e-a804-1f1b1887f774._app.3",
    { appId: "/shop/web", instance: "4e7e0a1c-4e7e-401e-a804-1f1b1887f774", attempt: 3 },
  ],
  [
    "shop.instance-4e7e0a1c-4e7e-401e-a804-1f1b1887f774.web.3",
    { appId: "/shop", instance: "4e7e0a1c-4e7e-401e-a804-1f1b1887f774", container: "web", attempt: 3 },
  ],
  [
    "shop_web.4e7e0a1c-4e7e-11e5-a804-1f1b1887f774",
    { appId: "/shop/web", instance: "4e7e0a1c-4e7e-11e5-a804-1f1b1887f774", attempt: 1 },
  ],
  ["agent-1.4e7e0a1c-4e7e-401e-a804-1f1b1887f774", undefined],
  ["spark-7", undefined],
])("parses the Marathon task ID %s", (id, parts) => {
  expect(marathonId(id)).toEqual(parts);
});

test("distinguishes the containers of one instance", () => {
  const [web, log] = ["web", "log"].map((name) => ({
    id: `shop.instance-4e7e0a1c-4e7e-401e-a804-1f1b1887f774.${name}.3`,
    frameworkId: "F",
  }));
  expect([shortId(web!), shortId(log!)]).toEqual(["4e7e0a1c.web.3", "4e7e0a1c.log.3"]);
  expect(instanceKey(web!)).not.toBe(instanceKey(log!));
});

test("of containers that terminated together, picks the one that caused the termination", () => {
  const ended = (container: string, state: string, sinceMs: number) =>
    ({ id: `shop.instance-4e7e0a1c-4e7e-401e-a804-1f1b1887f774.${container}.3`, state, sinceMs }) as Task;
  const [failed, killed, before] = [ended("web", "failed", 5), ended("log", "killed", 6), ended("a", "killed", 4)];
  for (const tasks of [
    [failed, killed, before],
    [before, killed, failed],
  ])
    expect(lastEnded(tasks)).toBe(failed);
  expect(lastEnded([before, killed])).toBe(killed);
  expect(lastEnded([])).toBeUndefined();
});

test.each([
  ["instance-UUID.web", "4e7e0a1c.web.1"],
  ["marathon-UUID.web", "4e7e0a1c.web.1"],
  ["instance-UUID.2", "4e7e0a1c.2.1"],
  ["instance-UUID.2.3", "4e7e0a1c.2.3"],
  ["marathon-UUID._app", "4e7e0a1c.1"],
  ["UUID.2", "4e7e0a1c.2"],
])("the id shop_cart.%s of an imported task names its app and container", (suffix, short) => {
  const id = `shop_cart.${suffix.replace("UUID", "4e7e0a1c-4e7e-11e5-a804-1f1b1887f774")}`;
  expect([marathonId(id)?.appId, shortId({ id })]).toEqual(["/shop/cart", short]);
});
