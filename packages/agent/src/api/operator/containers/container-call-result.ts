import type { ContainerSpec, Exit, Limitation, SessionSpec } from "@mesolite/base";
import type { HttpReply } from "@mesolite/http-api";
import type { StreamFormat } from "./stream-format.ts";

/** How a container terminated, as far as it is known. */
export interface ContainerEnd {
  readonly exit: Exit;
  readonly limitation?: Limitation | undefined;
}

/** A container action for the agent server to perform, because the core cannot do I/O. */
export type ContainerCallResult =
  /** The response is 200, or 202 if a container with this ID already exists. */
  | { readonly kind: "launchCalled"; readonly spec: ContainerSpec }
  /** The response streams the session's output. The session is closed when the client disconnects. */
  | {
      readonly kind: "openSession";
      readonly containerId: string;
      /** The ID of the parent container in which the session runs. */
      readonly place: string;
      readonly session: SessionSpec;
      readonly stream: StreamFormat;
    }
  | {
      readonly kind: "attachOutput";
      readonly containerId: string;
      readonly sandboxDir: string | undefined;
      readonly stream: StreamFormat;
    }
  /** `finish` receives undefined if no such container is running or has recently exited. */
  | {
      readonly kind: "waitForContainer";
      readonly containerId: string;
      readonly finish: (end: ContainerEnd | undefined) => HttpReply;
    }
  | { readonly kind: "killContainer"; readonly containerId: string; readonly signal: number }
  /** `standaloneDir` is the sandbox directory of a standalone container. */
  | { readonly kind: "removeCalled"; readonly containerId: string; readonly standaloneDir: string | undefined };

const resultKinds: Readonly<Record<ContainerCallResult["kind"], true>> = {
  launchCalled: true,
  openSession: true,
  attachOutput: true,
  waitForContainer: true,
  killContainer: true,
  removeCalled: true,
};

export function isContainerCallResult<Other extends { readonly kind: string }>(
  result: ContainerCallResult | Other,
): result is ContainerCallResult {
  return Object.hasOwn(resultKinds, result.kind);
}
