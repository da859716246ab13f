import { keepFirstScreen } from "../shared/first-screen.ts";
import { prefetch } from "../shared/prefetch.ts";
import { schemeNow } from "../shared/scheme.ts";
import { type FirstAnswers, firstMarkup } from "./first-screen.tsx";

/** Draws the first screen here, where Marathon has not: marathon.html has begun to ask, for no more of each app than the list shows. */
export async function showApps(place: HTMLElement, isList: boolean): Promise<void> {
  const paths = Array.from(document.querySelectorAll("link[as=fetch]"), (link) => link.getAttribute("href") ?? "");
  const responses = await Promise.all(paths.map((path) => prefetch(path)));
  if (responses.some(({ status }) => status !== 200)) return; // The main script shows the error.
  const answers = responses.map(({ text }): unknown => JSON.parse(text)) as unknown as FirstAnswers;
  if (!isList || place.childElementCount > 0) return; // Another page is wanted, or React was quicker.
  place.innerHTML = firstMarkup(answers, window.innerHeight, schemeNow());
  await keepFirstScreen();
}
