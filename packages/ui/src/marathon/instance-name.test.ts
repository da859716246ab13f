import { expect, test } from "vitest";
import { executorOf, instanceName } from "./instance-name.ts";

test("shortens a long id to its distinctive part and leaves other ids unchanged", () => {
  expect(instanceName("shop_web.instance-4e7e0a1c-4e7e-401e-a804-1f1b1887f774._app.3")).toBe("4e7e0a1c.3");
  expect(instanceName("shop_web.instance-4e7e0a1c-4e7e-401e-a804-1f1b1887f774")).toBe("4e7e0a1c");
  expect(instanceName("shop.instance-4e7e0a1c-4e7e-401e-a804-1f1b1887f774.web.3")).toBe("4e7e0a1c.web.3");
  expect(instanceName("shop_web.4e7e0a1c-4e7e-401e")).toBe("shop_web.4e7e0a1c-4e7e-401e");
});

test("the files of a pod's container are in the sandbox of its executor", () => {
  const instance = "shop.instance-4e7e0a1c-4e7e-401e-a804-1f1b1887f774";
  expect(executorOf(`${instance}._app.3`)).toEqual({ id: `${instance}._app.3`, directory: "" });
  expect(executorOf(`${instance}.web.3`)).toEqual({ id: `${instance}.3`, directory: `/tasks/${instance}.web.3` });
});

test("a pod task imported from Marathon 1.7 has a short name, and a sandbox in Marathon's executor", () => {
  const uuid = "4e7e0a1c-4e7e-11e5-a804-1f1b1887f774";
  const id = `shop_cart.instance-${uuid}.web`;
  expect(instanceName(id)).toBe("4e7e0a1c.web.1");
  expect(executorOf(id)).toEqual({ id: `instance-shop_cart.${uuid}`, directory: `/tasks/${id}` });
});
