import { type FetchQueryOptions, QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { type ReactNode, StrictMode } from "react";
import { flushSync } from "react-dom";
import { createRoot } from "react-dom/client";
import { isFirstScreenShown, takeOver } from "./first-screen.ts";

const queries = new QueryClient({ defaultOptions: { queries: { retry: false, staleTime: 500 } } });

interface First {
  /** Queries that the page always needs. They are prefetched during the first render. */
  readonly queries?: readonly FetchQueryOptions<never>[];
  /** Loads the route that the URL selects. */
  readonly load?: () => Promise<void>;
}

/** Renders a page into `root` with the providers that both UIs share. It replaces the first screen if there is one. */
export async function mountPage(root: HTMLElement, page: ReactNode, { queries: first = [], load }: First = {}): Promise<void> {
  const prefetches = first.map((query) => queries.prefetchQuery(query));
  const draw = (): void =>
    createRoot(root).render(
      <StrictMode>
        <QueryClientProvider client={queries}>{page}</QueryClientProvider>
      </StrictMode>,
    );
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
