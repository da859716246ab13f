import { useIsFetching } from "@tanstack/react-query";
import { useRouterState } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { messages } from "./messages.ts";

/** A moving bar at the top of the window. It appears only after a moment, and moves nothing else. */
export function Loading(): ReactNode {
  return <div className="loading" role="progressbar" aria-label={messages.loadingPage} />;
}

/** Shows the bar while the page's script or its first data is missing. */
export function PageLoading(): ReactNode {
  const isNavigating = useRouterState({ select: ({ isLoading }) => isLoading });
  const waiting = useIsFetching({ predicate: ({ state }) => state.dataUpdateCount + state.errorUpdateCount === 0 });
  return (isNavigating || waiting > 0) && <Loading />;
}
