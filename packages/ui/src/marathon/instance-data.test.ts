import { expect, test } from "vitest";
import { dataText, keepsData } from "./instance-data.ts";

const instance = { id: "a", host: "node-a", state: "TASK_RUNNING", localVolumes: [{ containerPath: "data" }] };

test("shows where the data of an instance is, including the host when the instance is not running", () => {
  expect(dataText(instance)).toBe("data");
  expect(dataText({ ...instance, state: "TASK_KILLED" })).toBe("data on node-a");
  expect(dataText({ ...instance, localVolumes: [] })).toBe("");
  expect([keepsData({ tasks: [instance] }), keepsData({}), keepsData({ tasks: [{ ...instance, localVolumes: [] }] })]).toEqual([
    true,
    false,
    false,
  ]);
});
