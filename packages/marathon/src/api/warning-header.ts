/** Warnings are reported in a `Warning` header, as in Kubernetes. Clients that know the header show it, and others ignore it. */
import { labelIssueText } from "../explain/traffic-messages.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { RootChange } from "../runspec/root.ts";
import { newLabelIssuesOf } from "../runspec/service/service-definition.ts";
import type { Sliced } from "../slices.ts";

/** @param texts must not contain quotes or non-ASCII characters */
export function warningHeader(texts: readonly string[]): { readonly Warning: string } | undefined {
  return texts.length > 0 ? { Warning: texts.map((text) => `299 - "${text}"`).join(", ") } : undefined;
}

/** Clients limit the size of headers. `GET /v2/services` lists the other labels. */
const maxLabelWarnings = 5;
const maxNameLength = 200;

/** Returns warnings about the load balancer labels of the apps that a change deploys. */
export function* labelWarnings({ apps }: RootChange, canView: CanView): Sliced<readonly string[]> {
  const texts: string[] = [];
  for (const [id, { before, after }] of Object.entries(apps)) {
    const issues = after ? newLabelIssuesOf(before, after) : [];
    yield 0.05;
    if (issues.length === 0 || !canView(id)) continue;
    for (const { label, reason } of issues) {
      const safeLabel = label.slice(0, maxNameLength).replace(/[^\w.:/-]/g, "?");
      if (texts.push(`${id}: ${labelIssueText({ label: safeLabel, reason })}`) === maxLabelWarnings) return texts;
    }
  }
  return texts;
}
