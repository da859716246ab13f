import { teamOf } from "@mesolite/http-api";
import { frameworkPermissions } from "../permissions/calls.ts";
import { permissionProblem } from "../permissions/permission.ts";
import { assignTeam } from "../permissions/team-framework.ts";
import { isConnected, noteRefusal } from "../state/framework.ts";
import type { Turn } from "../turn.ts";
import { closeConnection } from "./connection.ts";
import { disconnect } from "./disconnect.ts";

/**
 * Disconnects the frameworks that the changed ACLs would not admit as they are. Their tasks run until the failover timeout expires.
 */
export function reauthorizeFrameworks(turn: Turn): void {
  const { frameworks, flags } = turn.state;
  for (const framework of [...frameworks.values()].filter(isConnected)) {
    const { info } = framework;
    const assigned = assignTeam(flags.acls, { framework_info: info }, info);
    const keepsTeam = assigned.ok && teamOf(assigned.value.framework_info) === teamOf(info);
    const problem =
      permissionProblem(flags.acls, info.principal, frameworkPermissions(info)) ??
      (keepsTeam ? undefined : "its team has changed");
    if (problem === undefined) continue;
    const message = `The framework was disconnected because its account was removed or changed: ${problem}`;
    noteRefusal(framework, message, turn.nowMs);
    // An error stops most schedulers. One such as Marathon must instead resubscribe when a mistake in the ACLs is corrected.
    const isSilent = teamOf(info) === undefined && framework.connection.kind === "http";
    closeConnection(turn, framework, isSilent ? undefined : message);
    disconnect(turn, framework.id);
  }
}
