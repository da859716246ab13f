import type { ClusterOperationId, ClusterWarning } from "@mesolite/api";
import type { HttpRequest } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import type { AuditLog } from "@mesolite/service";
import type { Loops } from "../loops.ts";
import type { Identity } from "../machine/identity.ts";
import type { SettingsContext } from "../settings/survey-settings.ts";
import type { Replica } from "../store/replica.ts";
import type { Daemons } from "../sync/daemons.ts";
import type { MasterLink } from "../sync/master-link.ts";
import type { BoundRoutes, Caller } from "./route.ts";

/** The argument of each feature's `open` function, which starts the feature's loops. */
export interface FeatureParts {
  readonly identity: Identity;
  readonly replica: Replica;
  readonly link: MasterLink;
  readonly daemons: Daemons;
  /** Undefined on an agent machine. */
  readonly master: SettingsContext | undefined;
  readonly loops: Loops;
  readonly log: Log;
  /** Whether the machine is a member, and has started its daemons. */
  readonly isReady: () => boolean;
}

export interface RouteContext extends SettingsContext {
  readonly audit: AuditLog;
  readonly daemons: Daemons;
  readonly authenticate: (request: HttpRequest) => Caller;
  /** Runs changes of the set of masters one after another. */
  readonly enqueue: (step: () => Promise<void>) => Promise<void>;
}

export interface Feature<Id extends ClusterOperationId> {
  /** Only a master machine serves them. */
  routes(context: RouteContext): BoundRoutes<Id>;
  /** `Loops` already reports a loop that fails. */
  warnings?(): readonly ClusterWarning[];
}
