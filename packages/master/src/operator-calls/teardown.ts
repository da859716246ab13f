import type { master } from "@mesolite/wire";
import { removeFramework } from "../frameworks/remove.ts";
import { sendEvent } from "../outbox/scheduler-events.ts";
import type { Turn } from "../turn.ts";
import type { OperatorResponse } from "./call.ts";

/** TEARDOWN: removes a framework and kills all its tasks. */
export function tearDown(turn: Turn, { framework_id }: master.Call_Teardown): OperatorResponse {
  const framework = turn.state.frameworks.get(framework_id.value);
  if (!framework) return { status: 400, message: "No framework found with specified ID" };
  // A scheduler driver must be sent this error, or it would wait for offers forever. An HTTP scheduler does not need the error,
  // because it notices that its stream is closed.
  const error = { message: "Framework has been removed" };
  if (framework.connection.kind === "driver") sendEvent(turn, framework, { type: "ERROR", error });
  removeFramework(turn, framework, "an operator requested its teardown");
  return { status: 200 };
}
