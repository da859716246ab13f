import { keepFirstScreen } from "../shared/first-screen.ts";
import { prefetch } from "../shared/prefetch.ts";
import { schemeNow } from "../shared/scheme.ts";
import { type FirstResponses, firstMarkup } from "./first-screen.tsx";

/**
 * Renders the first screen in the browser if Marathon has not already rendered it. marathon.html has preloaded the data, limited
 * to the app fields that the list shows.
 */
export async function showApps(container: HTMLElement, isList: boolean): Promise<void> {
  const paths = Array.from(document.querySelectorAll("link[as=fetch]"), (link) => link.getAttribute("href") ?? "");
  const responses = await Promise.all(paths.map((path) => prefetch(path)));
  if (responses.some(({ status }) => status !== 200)) return; // The main script shows the error.
  const bodies = responses.map(({ text }): unknown => JSON.parse(text)) as unknown as FirstResponses;
  if (!isList || container.childElementCount > 0) return; // The URL selects another page, or React has already rendered.
  container.innerHTML = firstMarkup(bodies, window.innerHeight, schemeNow());
  await keepFirstScreen();
}
