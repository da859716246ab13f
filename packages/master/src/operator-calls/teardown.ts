import type { master } from "@mesolite/wire";
import { removeFramework } from "../frameworks/remove.ts";
import { tell } from "../outbox/scheduler-events.ts";
import type { Turn } from "../turn.ts";
import type { OperatorResponse } from "./call.ts";

/** TEARDOWN: ends a framework with all its tasks. */
export function tearDown(turn: Turn, { framework_id }: master.Call_Teardown): OperatorResponse {
  const framework = turn.state.frameworks.get(framework_id.value);
  if (!framework) return { status: 400, sentence: "No framework found with specified ID" };
  // A stream ends with its framework; a driver would wait for offers for ever.
  const error = { message: "Framework has been removed" };
  if (framework.connection.kind === "driver") tell(turn, framework, { type: "ERROR", error });
  removeFramework(turn, framework, "an operator requested its teardown");
  return { status: 200 };
}
