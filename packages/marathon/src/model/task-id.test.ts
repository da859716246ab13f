import { expect, test } from "vitest";
import { sandboxOfTask } from "./task-id.ts";

test("returns the sandbox path of a task inside its executor's directory", () => {
  expect(sandboxOfTask("web.instance-1-2._app.3")).toBe("executors/web.instance-1-2._app.3/runs/latest");
  expect(sandboxOfTask("web.instance-1-2.log.3")).toBe("executors/web.instance-1-2.3/runs/latest/tasks/web.instance-1-2.log.3");
  expect(sandboxOfTask("web.instance-1-2.log")).toBe("executors/instance-web.1-2/runs/latest/tasks/web.instance-1-2.log");
  expect(sandboxOfTask("web.instance-1-2._app")).toBe("executors/web.instance-1-2._app/runs/latest");
  expect(sandboxOfTask("web.1-2")).toBe("executors/web.1-2/runs/latest");
});
