import { expect, test } from "vitest";
import { database, runningDatabase } from "./measured-volumes.ts";
import { deploy, taskOf } from "./named-app.ts";

test("an instance that was wiped, and returns for a volume that it had dropped, gets a new task ID", () => {
  const c = runningDatabase({ data: 20, log: 20 });
  deploy(c, database({ data: 20 }));
  const wiped = taskOf(c, "/pg");
  c.http("DELETE", "/v2/apps/pg/tasks?wipe=true");
  c.advance(30_000);
  deploy(c, database({ data: 20, log: 20 }, { instances: 2 }));
  expect(c.running().map(({ info }) => info.task_id.value)).toContain(wiped.replace(/2$/, "3"));
});
