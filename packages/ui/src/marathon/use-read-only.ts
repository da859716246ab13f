import type { Whoami } from "@mesolite/api";
import { queryOptions, useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { marathon } from "./client.ts";

export const whoami = queryOptions({
  queryKey: ["cluster", "whoami"],
  queryFn: ({ signal }) => marathon.connection.get<Whoami>("/v2/cluster/whoami", { signal }),
});

/** Hides the controls of the class `writes` from a viewer. Only a cluster from `mesolite init` has roles. */
export function useReadOnly(hasClusterApi: boolean): void {
  const isViewer = useQuery({ ...whoami, enabled: hasClusterApi }).data?.role === "viewer";
  useEffect(() => void document.body.classList.toggle("read-only", isViewer), [isViewer]);
}
