import { expect, it } from "vitest";
import { OperationHistory } from "./operation-history.ts";

const status = { operation_id: { value: "o" }, state: "OPERATION_FINISHED", uuid: { value: new Uint8Array(16) } } as const;

it("detects an operation status that never reaches its framework", () => {
  const history = new OperationHistory();
  const never = (): boolean => false;
  history.sent(status, "f");
  expect(() => history.checkAllDelivered(never, never)).toThrow("status of operation o never reached");
  expect(() => history.checkAllDelivered((id) => id === "f", never)).not.toThrow();
  expect(() => history.checkAllDelivered(never, () => true)).not.toThrow();
  history.received(status);
  expect(() => history.checkAllDelivered(never, never)).not.toThrow();
});

it("expects no delivery to a framework that did not resubscribe to its master in time", () => {
  const history = new OperationHistory();
  const never = (): boolean => false;
  history.sent(status, "f");
  history.acknowledged(status.uuid, (id) => id === "f");
  expect(() => history.checkAllDelivered(never, never)).toThrow("status of operation o never reached");
  history.acknowledged(status.uuid, never);
  expect(() => history.checkAllDelivered(never, never)).not.toThrow();
});
