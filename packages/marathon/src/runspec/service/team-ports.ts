/** Keeps a team off the ports that other teams use. The proxy listens on every machine, where it competes with the tasks. */
import { defaultProxyGroup } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import type { MarathonConfig } from "../../config.ts";
import { servicePortsOf } from "../app/app-ports.ts";
import type { App } from "../app/app.ts";
import { topGroupOf } from "../app/named-mounts.ts";
import { violation, type Violation } from "../failure.ts";
import type { Root } from "../root.ts";
import { teamRoleOf } from "../team-role.ts";
import { newClaimsOf } from "./claims.ts";
import { fixedHostPortsOf, rangeConflict } from "./reserved-ports.ts";
import { rivalClaimants } from "./rival-claimants.ts";

/** A port that the app already had is accepted. */
export function validateTeamPorts(config: MarathonConfig, after: Root, previous: App | undefined, app: App): Violation[] {
  const team = teamRoleOf(config, app.id);
  if (team === undefined) return [];
  const found: Violation[] = [];
  for (const { value, field } of newClaimsOf(previous, app)) {
    // The service port of a definition for marathon-lb may be its own host port.
    if ("host" in value || value.lastPort !== undefined || field.startsWith("/labels/")) continue;
    if (rangeConflict({ ...value, lastPort: value.port }))
      found.push(
        violation(
          field,
          `the listen port ${value.port} may be the host port of any team's task. Choose a port outside 31000-32000`,
        ),
      );
  }
  const before = previous ? fixedHostPortsOf(previous) : [];
  for (const range of fixedHostPortsOf(app).filter((one) => !before.some((old) => isSameJson(old, one)))) {
    const listener = {
      port: range.first,
      lastPort: range.last,
      mode: range.isUdp ? "udp" : "tcp",
      portIndex: 0,
      groups: [defaultProxyGroup],
      sticky: false,
      redirectToHttps: false,
      hsts: false,
    } as const;
    if (rivalClaimants(after, listener).some((id) => teamRoleOf(config, id) !== team))
      found.push(violation("/", `the host port ${range.first} is already claimed by another team. Choose another port`));
  }
  return found;
}

/** Every port of an app gets a service port. The last tenth of them is kept for the teams that have less than a tenth. */
export function exceedsServicePortShare(config: MarathonConfig, before: Root, after: Root, changed: readonly App[]): Violation[] {
  const tenth = (config.localPortMax - config.localPortMin) / 10;
  if (after.tally.servicePorts.size <= 9 * tenth) return [];
  const countOf = (app: App | undefined): number => (app ? servicePortsOf(app).length : 0);
  const growing = changed.filter((app) => countOf(app) > countOf(before.apps.get(app.id)));
  const counts = new Map(growing.flatMap(({ id }) => teamRoleOf(config, id) ?? []).map((team) => [team, 0]));
  for (const app of counts.size > 0 ? after.apps.values() : []) {
    const team = topGroupOf(app.id) ?? "";
    if (counts.has(team)) counts.set(team, (counts.get(team) ?? 0) + countOf(app));
  }
  return [...counts].flatMap(([team, count]) =>
    count > tenth
      ? violation(
          "/portDefinitions",
          `the team ${team} would have ${count} service ports, and the remaining ones are kept for other teams`,
        )
      : [],
  );
}
