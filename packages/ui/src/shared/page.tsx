import { type FetchQueryOptions, QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { type ReactNode, StrictMode } from "react";
import { flushSync } from "react-dom";
import { createRoot } from "react-dom/client";
import { isFirstScreenShown, takeOver } from "./first-screen.ts";

/** In its default network mode, the library holds requests while the browser is offline, and sends them when it reconnects. */
const queries = new QueryClient({
  defaultOptions: {
    queries: { networkMode: "always", refetchOnReconnect: true, retry: false, staleTime: 500 },
    mutations: { networkMode: "always" },
  },
});

const labelsTimeoutMs = 1000;

interface First {
  /** A query for names that any page may show. The first render waits briefly for it, so that no text changes afterwards. */
  readonly labels?: FetchQueryOptions<never>;
  /** Queries that the page always needs. They are prefetched during the first render. */
  readonly queries?: readonly FetchQueryOptions<never>[];
  /** Loads the route that the URL selects. */
  readonly load?: () => Promise<void>;
}

/** Renders a page into `root` with the providers that both UIs share. It replaces the first screen if there is one. */
export async function mountPage(
  root: HTMLElement,
  page: ReactNode,
  { queries: first = [], labels, load }: First = {},
): Promise<void> {
  const prefetches = first.map((query) => queries.prefetchQuery(query));
  const draw = (): void =>
    createRoot(root).render(
      <StrictMode>
        <QueryClientProvider client={queries}>{page}</QueryClientProvider>
      </StrictMode>,
    );
  if (labels) await Promise.race([queries.prefetchQuery(labels), new Promise((resolve) => setTimeout(resolve, labelsTimeoutMs))]);
  if (!isFirstScreenShown()) return draw();
  let wanted = location.href;
  await Promise.all([...prefetches, load?.()]);
  // The user may have followed a link on the first screen in the meantime.
  while (wanted !== location.href) {
    wanted = location.href;
    await load?.();
  }
  takeOver(root, () => flushSync(draw));
}
