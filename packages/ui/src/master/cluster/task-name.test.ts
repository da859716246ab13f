import { expect, test } from "vitest";
import { taskName } from "./task-name.ts";

const uuid = "2f0a4b1c-7f5e-4c52-9d5d-0a1b2c3d4e5f";

test.each([
  ["an app", `shop_web.instance-${uuid}._app.3`, "web.shop", "/shop/web"],
  ["an app with dots in its ID", `shop_web.v2.instance-${uuid}._app.1`, "web.v2.shop", "/shop/web.v2"],
  ["an app of Marathon 1.7", `shop_web.${uuid}`, "web.shop", "/shop/web"],
  ["a resident app of Marathon 1.7", `db.${uuid}.2`, "db", "/db"],
  ["a pod", `shop_clock.instance-${uuid}.writer.1`, "writer", "/shop/clock:writer"],
  ["a job", `prod_report_20261224020251Kx3dE.instance-${uuid}._app.1`, "20261224020251Kx3dE.report.prod", "prod.report"],
  ["another framework with similar IDs", `spark_driver.${uuid}`, "Driver for wordcount", "Driver for wordcount"],
  ["another framework", "task-1", "web.shop", "web.shop"],
])("names a task of %s", (_of, id, name, shown) => {
  expect(taskName(id, name)).toBe(shown);
});
