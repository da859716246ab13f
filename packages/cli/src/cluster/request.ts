import type { IncomingHttpHeaders } from "node:http";
import { oneLine } from "@mesolite/base";
import { lackedRightsHeader } from "@mesolite/http-api";
import { askUrl, isTlsProblem, shownUrl } from "@mesolite/net";
import { CommandError } from "../report.ts";
import { problemText } from "./error-text.ts";

export type Answer<T> =
  /** `lacked`: rights without which something may be left out of it. */
  | { readonly kind: "found"; readonly answer: T; readonly lacked?: string }
  | { readonly kind: "unknown" } // 404.
  /** `lacksRight`: 403, with the right that is missing. */
  | { readonly kind: "failed"; readonly message: string; readonly lacksRight?: boolean };

/**
 * Asks a server for JSON: GET, or POST where there is something to send. What goes wrong is a sentence that names the option to correct.
 * @param option the option that the address came from
 * @param silenceMs how long nothing may come
 */
export async function ask<T>(url: string, option: string, send?: unknown, silenceMs?: number): Promise<Answer<T>> {
  const failed = (message: string): Answer<T> => ({ kind: "failed", message });
  if (url.startsWith("/")) return failed(`The address of the server is unknown. Set it with ${option} http://HOST:PORT`);
  const where = shownUrl(url);
  let status: number;
  let text: string;
  let headers: IncomingHttpHeaders;
  try {
    ({ status, text, headers } = await askUrl(url, {
      json: send === undefined ? undefined : JSON.stringify(send),
      silenceMs,
      trustsRedirects: true,
    }));
  } catch (error) {
    return failed(noAnswer(error, where, option));
  }
  if (status === 404) return { kind: "unknown" };
  if (status === 401) return failed(wantsLogin(where, option, text));
  if (status === 403) return { kind: "failed", message: `${where}: ${problemText(text)}`, lacksRight: true };
  if (status < 200 || status > 299) return failed(`${where} returned ${status}: ${text.slice(0, 300)}`);
  try {
    const lacked = headers[lackedRightsHeader.toLowerCase()];
    return { kind: "found", answer: JSON.parse(text) as T, ...(typeof lacked === "string" && { lacked }) };
  } catch {
    return failed(
      `${where} did not return JSON; another program may be listening there. Set the address with ${option} http://HOST:PORT`,
    );
  }
}

/** What helps where no answer came, whatever was asked there. @param url without a name and password */
export function noAnswer(error: unknown, url: string, option: string): string {
  const server = url.replace(/^(\w+:\/\/[^/]+).*/s, "$1");
  if (isTlsProblem(error)) return `TLS connection to ${server} failed: ${error.message}`;
  const isHere = /\/\/(127\.0\.0\.1|localhost)[:/]/.test(`${server}/`);
  return `No response from ${server}. Set the address with ${option} http://HOST:PORT${isHere ? ', or start a local cluster with "mesolite up"' : ""}`;
}

/** What helps where a server answers 401. @param where without the name and password that it refused @param said by the server */
export function wantsLogin(where: string, option: string, said: string): string {
  if (said.startsWith("The token ")) return `${where} rejected the token: ${oneLine(said.trim(), 300)}`;
  return `${where} requires valid credentials. Set MESOLITE_PRINCIPAL and MESOLITE_SECRET, or MESOLITE_TOKEN, or use ${option} http://NAME:PASSWORD@HOST:PORT`;
}

/** The answer, or undefined for 404. @throws CommandError for anything else */
export async function known<T>(url: string, option: string, send?: unknown): Promise<T | undefined> {
  const asked = await ask<T>(url, option, send);
  if (asked.kind === "failed") throw new CommandError(asked.message);
  return asked.kind === "found" ? asked.answer : undefined;
}
