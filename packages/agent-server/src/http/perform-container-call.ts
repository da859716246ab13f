import type { ContainerCallResult } from "@mesolite/agent";
import type { NestedContainers, NestingError, SessionOutput } from "@mesolite/containers";
import { type HttpResponse, type HttpRequest, taken, textResponse } from "@mesolite/net";
import { toResponse } from "@mesolite/service";
import { sendOutput } from "./container-streams.ts";
import { followOutput } from "./follow-output.ts";

export interface ContainerCallParts {
  readonly nested: NestedContainers;
  /** Whether the container is one that the agent runs for a task. */
  readonly isKnown: (containerId: string) => boolean;
  /** The value of `--http_heartbeat_interval`. */
  readonly heartbeatMs: number;
}

/** Performs an operator API call that targets a single container. */
export async function performContainerCall(
  { nested, isKnown, heartbeatMs }: ContainerCallParts,
  { response }: HttpRequest,
  call: ContainerCallResult,
  principal: string | undefined,
): Promise<HttpResponse | typeof taken> {
  const { containerId } = call.kind === "launchCalled" ? call.spec : call;
  const disconnected = new AbortController();
  switch (call.kind) {
    case "launchCalled": {
      if (isKnown(containerId)) return { status: 202 };
      const launched = await nested.launch(call.spec);
      return launched.ok ? { status: 200 } : errorResponse(launched.error);
    }
    case "openSession": {
      if (isKnown(containerId)) return { status: 202 };
      const opened = await nested.open(containerId, call.place, call.session, principal);
      if (!opened.ok) return errorResponse(opened.error);
      await sendOutput(response, call.stream, opened.value.output, heartbeatMs, () => opened.value.close());
      return taken;
    }
    case "attachOutput": {
      response.once("close", () => disconnected.abort());
      const output = outputOf(containerId, call.sandboxDir, disconnected);
      if (!output) return textResponse(404, `Container ${containerId} cannot be found`);
      await sendOutput(response, call.stream, output, heartbeatMs, () => disconnected.abort());
      return taken;
    }
    case "waitForContainer":
      response.once("close", () => disconnected.abort());
      return toResponse(call.finish(await nested.wait(containerId, isKnown(containerId), disconnected.signal)));
    case "killContainer": {
      const sent = await nested.kill(containerId, isKnown(containerId), call.signal);
      if (!sent) return textResponse(404, `Container ${containerId} cannot be found, or has exited`);
      return sent.ok ? { status: 200 } : textResponse(400, sent.error);
    }
    case "removeCalled":
      return !isKnown(containerId) && (await nested.remove(containerId, call.standaloneDir))
        ? { status: 200 }
        : textResponse(500, `Container ${containerId} is still running: kill it first`);
  }

  function outputOf(id: string, sandboxDir: string | undefined, left: AbortController): AsyncIterable<SessionOutput> | undefined {
    const watched = nested.watch(id);
    if (watched || sandboxDir === undefined) return watched;
    void nested.wait(id, isKnown(id), left.signal).then(() => left.abort());
    return followOutput(sandboxDir, left.signal);
  }
}

function errorResponse(refusal: NestingError): HttpResponse {
  if (refusal === "exists") return { status: 202 };
  if (refusal === "tooMany") return textResponse(503, "This agent has reached its limit of open sessions: close one first");
  return textResponse(400, refusal.message);
}
