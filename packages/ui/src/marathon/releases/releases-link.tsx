import { queryOptions, useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { marathon } from "../client.ts";
import { releaseMessages } from "./messages.ts";

export const releasesOf = (groupId: string) =>
  queryOptions({ queryKey: ["releases", groupId], queryFn: ({ signal }) => marathon.releases.list(groupId, { signal }) });

/** Links to the releases of a group, if it has any. */
export function ReleasesLink({ groupId }: { groupId: string }): ReactNode {
  const { data } = useQuery({ ...releasesOf(groupId), enabled: groupId !== "" });
  if (!data?.releases.length) return null;
  return (
    <p>
      <Link className="btn" to="/releases/$groupId" params={{ groupId }}>
        {releaseMessages.releasesOf(groupId)}
      </Link>
    </p>
  );
}
