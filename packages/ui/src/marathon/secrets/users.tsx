import type { Secret } from "@mesolite/api";
import type { ReactNode } from "react";
import { PlainLink } from "../../shared/plain-link.tsx";
import { messages } from "./messages.ts";

type Used = Pick<Secret, "apps" | "jobs">;

/** The maximum number of apps and jobs to list for a secret. A widely shared secret may be used by thousands. */
const maxUsers = 4;

/** Links to the apps and jobs that use a secret. */
export function Users({ apps, jobs }: Used): ReactNode {
  const links = [
    ...apps.slice(0, maxUsers).map((id) => ({ id, to: "/apps/$appId", params: { appId: id } })),
    ...jobs.slice(0, Math.max(0, maxUsers - apps.length)).map((id) => ({ id, to: "/jobs/$jobId", params: { jobId: id } })),
  ];
  const more = apps.length + jobs.length - links.length;
  if (links.length === 0) return <span className="muted">{messages.nothing}</span>;
  return (
    <>
      {links.map(({ id, to, params }, i) => (
        <span key={to + id}>
          {i > 0 && ", "}
          <PlainLink to={to} params={params}>
            {id}
          </PlainLink>
        </span>
      ))}
      {more > 0 && <span className="muted"> {messages.andMore(more)}</span>}
    </>
  );
}

/** Lists the apps and jobs that use a secret as plain text. */
export function usersText({ apps, jobs }: Used): string {
  const all = [...apps, ...jobs];
  const more = all.length - maxUsers;
  return all.slice(0, maxUsers).join(", ") + (more > 0 ? ` ${messages.andMore(more)}` : "");
}
