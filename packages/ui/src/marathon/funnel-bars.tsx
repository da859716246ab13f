import type { Explanation } from "@mesolite/api";
import { Fragment, type ReactNode } from "react";
import { mib, trim } from "../shared/format.ts";
import type { App } from "./app.ts";
import { constraintText } from "./facts.tsx";
import { type FunnelRow, funnelRows } from "./funnel.ts";
import { messages } from "./messages.ts";

/** Shows how many agents remain after each rule. The rule that leaves none is the reason why the app is waiting. */
export function Funnel({ app, why }: { app: App; why: Explanation }): ReactNode {
  const rows = funnelRows(app, why.lastOffers ?? []);
  const all = rows[0]?.left ?? 0;
  if (all === 0) return null;
  const last = rows.at(-1);
  // Marathon reports the need for Docker or the cluster network as a constraint, but the app does not define it.
  const needs = (field: string): boolean => why.agents.some(({ mismatches }) => mismatches.some((mismatch) => field in mismatch));
  const hasFailed = (part: string): boolean =>
    why.agents.some(({ mismatches }) => mismatches.some((one) => "failedPart" in one && one.failedPart === part));
  const implicit = [
    ...(hasFailed("gpus") ? ["GPU"] : []),
    ...(needs("needsDocker") || hasFailed("docker") ? ["Docker"] : []),
    ...(needs("needsNetwork") ? [messages.networkRule] : []),
    ...(needs("needsPlatform") ? [messages.platformRule] : []),
  ];
  const isOnlyImplicit = implicit.length > 0 && last?.rule === "UnfulfilledConstraint" && !app.constraints?.length;
  const lacking = needs("needsPlatform")
    ? "platform"
    : needs("needsNetwork")
      ? "network"
      : hasFailed("gpus")
        ? "InsufficientGpus"
        : "docker";
  return (
    <>
      {last?.left === 0 && <p className="muted">{messages.noneLeft(all, isOnlyImplicit ? lacking : last.rule)}</p>}
      <div className="funnel">
        {rows.map(({ rule, left }) => (
          <Fragment key={rule}>
            <span className={left === 0 ? "cut" : ""}>{ruleText(rule, app, implicit)}</span>
            <div>
              <i style={{ width: `${(100 * left) / all}%` }} />
            </div>
            <span className={left === 0 ? "cut" : "muted"}>{messages.agentCount(left)}</span>
          </Fragment>
        ))}
      </div>
    </>
  );
}

function ruleText(rule: FunnelRow["rule"], app: App, implicit: readonly string[]): string {
  switch (rule) {
    case "UnfulfilledConstraint":
      return [...implicit, ...(app.constraints ?? []).map(constraintText)].join(", ") || messages.rules.UnfulfilledConstraint;
    case "InsufficientCpus":
      return `${trim(app.cpus)} CPU`;
    case "InsufficientMemory":
      return `${mib(app.mem)} ${messages.fields.mem}`;
    case "InsufficientDisk":
      return `${mib(app.disk ?? 0)} ${messages.fields.disk}`;
    case "InsufficientGpus":
      return `${app.gpus ?? 0} GPU`;
    default:
      return messages.rules[rule];
  }
}
