// Server-side rendering: Marathon embeds the first screen in the HTML that it serves, so that the browser shows the rows before
// it runs any script.
import { language } from "../shared/language.ts";
import type { Scheme } from "../shared/scheme.ts";
import { type FirstResponses, firstMarkup } from "./first-screen.tsx";

/** The height of a typical window. Only the rows within this height are rendered on the server, and React renders the rest. */
const heightPx = 1000;
const link = /\s*<link\b[^>]*\bas="fetch"[^>]*>/g;
const rootElement = '<div id="root"></div>';

/** Returns the API paths that the page preloads. */
export function preloadPaths(html: string): readonly string[] {
  return Array.from(html.matchAll(link), ([text]) => /href="\.\.([^"]+)"/.exec(text)?.[1] ?? "");
}

/** @param responses JSON response bodies, in the order of {@link preloadPaths} */
export function withFirstScreen(html: string, responses: readonly string[], scheme: Scheme): string {
  const screen = firstMarkup(responses.map((text): unknown => JSON.parse(text)) as unknown as FirstResponses, heightPx, scheme);
  return html
    .replaceAll(link, "")
    .replace(/<html lang="\w+"/, `<html lang="${language}"`)
    .replace(rootElement, () => rootElement.replace("><", () => `>${screen}<`));
}
