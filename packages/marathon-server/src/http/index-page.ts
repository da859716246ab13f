import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type { Answer, Handler, HttpRequest } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { pageHeaders } from "@mesolite/service";

export interface IndexPageParts {
  /** Of the built pages. */
  readonly folder: string;
  /** Serves the page as it was built: the browser draws its rows itself. */
  readonly plain: Handler;
  /** What Marathon would answer this visitor who asks for a path of its API. */
  readonly ask: (request: HttpRequest, path: string) => Promise<Answer>;
  readonly log: Pick<Log, "warn">;
}

/** The pages' own components, built for Marathon: packages/ui/src/marathon/first-page.ts. */
interface Drawing {
  asksFor(html: string): readonly string[];
  withFirstScreen(html: string, answers: readonly string[], scheme: "light" | "dark"): string;
}

/** Of some 4,000 apps. To draw more would hold everybody else up for longer than a browser takes for it. */
const mostChars = 2 ** 20;
const sliceMs = 5;

/**
 * Marathon's page with the list of applications in it, so that the rows are there before any script. Whatever stands in the way of that, the page is sent
 * without them.
 */
export function indexPage({ folder, plain, ask, log }: IndexPageParts): Handler {
  let isTold = false;
  const drawings = new Map<string, Promise<Drawing>>();
  const drawingIn = (language: string): Promise<Drawing> => {
    const known = drawings.get(language);
    if (known) return known;
    const loaded = import(pathToFileURL(join(folder, `first-page.${language}.mjs`)).href) as Promise<Drawing>;
    drawings.set(language, loaded);
    return loaded;
  };
  void drawingIn("en").catch(() => undefined); // Who comes first does not wait for it, either.
  const draw = async (request: HttpRequest): Promise<string | undefined> => {
    const [drawing, html] = await Promise.all([drawingIn(languageFor(request)), readFile(join(folder, "marathon.html"), "utf8")]);
    const answers: string[] = [];
    for (const path of drawing.asksFor(html)) {
      const text = await textOf(await ask(request, path));
      if (text === undefined) return undefined;
      answers.push(text);
    }
    return drawing.withFirstScreen(html, answers, choiceOf(request, "theme") === "dark" ? "dark" : "light");
  };
  return async (request) => {
    if (request.path !== "/ui/" || request.method !== "GET") return plain(request);
    try {
      const body = await draw(request);
      if (body === undefined) return await plain(request);
      const headers = { ...pageHeaders, "Cache-Control": "no-cache", "X-Content-Type-Options": "nosniff" };
      return { status: 200, contentType: "text/html; charset=utf-8", headers, body };
    } catch (error) {
      if (!isTold)
        log.warn(
          `Serving the web UI without the pre-rendered app list: ${error instanceof Error ? error.message : String(error)}`,
        );
      isTold = true; // It will be the same for everybody.
      return plain(request);
    }
  };
}

/** As somebody chose on the page, else as the browser wants. */
function languageFor(request: HttpRequest): "en" | "zh" {
  const wanted = choiceOf(request, "language") ?? request.headers["accept-language"] ?? "";
  return /^zh\b/i.test(wanted) ? "zh" : "en";
}

/** See packages/ui/src/shared/choice.ts. */
function choiceOf({ headers }: HttpRequest, name: string): string | undefined {
  const found = (headers.cookie ?? "").split("; ").find((cookie) => cookie.startsWith(`mesolite-${name}=`));
  return found?.slice(found.indexOf("=") + 1);
}

/** @returns undefined when it is no answer, or too long */
async function textOf({ status, body = "" }: Answer): Promise<string | undefined> {
  if (status !== 200) return undefined;
  let text = "";
  let untilMs = performance.now() + sliceMs;
  for (const piece of typeof body === "string" || body instanceof Uint8Array ? [body] : body) {
    text += typeof piece === "string" ? piece : Buffer.from(piece).toString();
    if (text.length > mostChars) return undefined;
    if (performance.now() < untilMs) continue;
    await setImmediate();
    untilMs = performance.now() + sliceMs;
  }
  return text;
}
