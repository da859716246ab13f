import type { IncomingHttpHeaders } from "node:http";
import { askUrl, shownUrl } from "@mesolite/net";
import { CommandError } from "../report.ts";
import { noAnswer, wantsLogin } from "./request.ts";
import { problemText } from "./error-text.ts";

interface Change {
  readonly method?: "PUT" | "POST" | "DELETE" | undefined;
  readonly json?: string;
  /** What it is about, for messages: a file, or an app's id. */
  readonly about: string;
}

/** This Marathon does not have the route: it is Apache Marathon, or an older release of Mesolite. */
export class MissingRouteError extends CommandError {}

/** The caller lacks a permission. */
export class ForbiddenError extends CommandError {}

export function lockedText(about: string): string {
  return `${about}: another deployment is changing these apps. Use --force to replace it with this change; canaries that are not promoted stay paused`;
}

/** Asks Marathon for a change of apps. @throws CommandError with what it says against it */
export async function askToChange(
  url: string | URL,
  { about, ...how }: Change,
): Promise<{ readonly text: string; readonly headers: IncomingHttpHeaders }> {
  const { href } = new URL(url);
  const where = shownUrl(href.replace(/\/v2\/.*/s, ""));
  const { status, text, headers } = await askUrl(href, how).catch((error: unknown) => {
    throw new CommandError(noAnswer(error, where, "--marathon"));
  });
  if (status === 401) throw new CommandError(wantsLogin(where, "--marathon", text));
  if (status === 403) throw new ForbiddenError(`${about}: ${problemText(text)}`);
  if (status === 409 && text.includes(" is locked")) throw new CommandError(lockedText(about));
  if (status === 405 || (status === 404 && !text.includes("does not exist")))
    throw new MissingRouteError(`${about}: ${problemText(text)}`);
  if (status < 200 || status > 299) throw new CommandError(`${about}: ${problemText(text)}`);
  return { text, headers };
}
