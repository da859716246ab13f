import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { errorMessage } from "@mesolite/base/error-message";
import type { HttpResponse, Handler, HttpRequest } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { pageHeaders } from "@mesolite/service";
import { responseText } from "./response-text.ts";

export interface IndexPageParts {
  /** The directory of the built web UI. */
  readonly directory: string;
  /** Serves the static page, in which the browser renders the app list. */
  readonly plain: Handler;
  /** Calls Marathon's API with a GET request for `path`, on behalf of the client that sent `request`. */
  readonly getApi: (request: HttpRequest, path: string) => Promise<HttpResponse>;
  readonly log: Pick<Log, "warn">;
}

/** The web UI's components, built for server-side rendering from packages/ui/src/marathon/first-page.ts. */
interface Renderer {
  preloadPaths(html: string): readonly string[];
  withFirstScreen(html: string, responses: readonly string[], scheme: "light" | "dark"): string;
}

/**
 * The maximum size of an app list that is rendered on the server, enough for about 4,000 apps. A longer list is left to the
 * browser, because rendering it here would block other requests for longer than the browser takes.
 */
const maxChars = 2 ** 20;

/**
 * Serves Marathon's index page with a pre-rendered app list, so that the rows appear before any script runs. On any failure,
 * serves the static page.
 */
export function indexPage({ directory, plain, getApi, log }: IndexPageParts): Handler {
  let hasWarned = false;
  const renderers = new Map<string, Promise<Renderer>>();
  const rendererFor = (language: string): Promise<Renderer> => {
    const known = renderers.get(language);
    if (known) return known;
    const loaded = import(pathToFileURL(join(directory, `first-page.${language}.mjs`)).href) as Promise<Renderer>;
    renderers.set(language, loaded);
    return loaded;
  };
  void rendererFor("en").catch(() => undefined); // Preload, so that the first request does not wait.
  const render = async (request: HttpRequest): Promise<string | undefined> => {
    const [renderer, html] = await Promise.all([
      rendererFor(languageFor(request)),
      readFile(join(directory, "marathon.html"), "utf8"),
    ]);
    const responses: string[] = [];
    for (const path of renderer.preloadPaths(html)) {
      const response = await getApi(request, path);
      const text = response.status === 200 ? await responseText(response, maxChars) : undefined;
      if (text === undefined) return undefined;
      responses.push(text);
    }
    return renderer.withFirstScreen(html, responses, choiceOf(request, "theme") === "dark" ? "dark" : "light");
  };
  return async (request) => {
    if (request.path !== "/ui/" || request.method !== "GET") return plain(request);
    try {
      const body = await render(request);
      if (body === undefined) return await plain(request);
      const headers = { ...pageHeaders, "Cache-Control": "no-cache", "X-Content-Type-Options": "nosniff" };
      return { status: 200, contentType: "text/html; charset=utf-8", headers, body };
    } catch (error) {
      if (!hasWarned) log.warn(`Serving the web UI without the pre-rendered app list: ${errorMessage(error)}`);
      hasWarned = true; // Log once, because every request would fail the same way.
      return plain(request);
    }
  };
}

/** Returns the language chosen in the web UI, or else the browser's. */
function languageFor(request: HttpRequest): "en" | "zh" {
  const wanted = choiceOf(request, "language") ?? request.headers["accept-language"] ?? "";
  return /^zh\b/i.test(wanted) ? "zh" : "en";
}

/** See packages/ui/src/shared/preferences.ts. */
function choiceOf({ headers }: HttpRequest, name: string): string | undefined {
  const found = (headers.cookie ?? "").split("; ").find((cookie) => cookie.startsWith(`mesolite-${name}=`));
  return found?.slice(found.indexOf("=") + 1);
}
