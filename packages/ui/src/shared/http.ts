import { messages } from "./messages.ts";

/** A request that failed: `message` is what the server said, or the status in words. Status 0: no answer came. */
export class HttpError extends Error {
  override readonly name = "HttpError";
  readonly status: number;
  /** What is wrong with which part of what was sent, as far as the server says so. */
  readonly details: readonly Detail[];
  /** The error code of an endpoint that may respond in plain text. */
  readonly code: string | undefined;

  constructor(status: number, message: string, details: readonly Detail[] = [], code?: string) {
    super(message);
    this.status = status;
    this.details = details;
    this.code = code;
  }
}

/** By this header our own pages show, also behind a proxy, that they are no others: those can't send it. */
export const ownPage = { "X-Mesolite-Page": "1" };

export interface Detail {
  /** As in `/container/docker/image`. */
  readonly path: string;
  readonly errors: readonly string[];
}

const ahead = new Map<string, Promise<unknown>>();

/** Asks for what a page will want as soon as it can do something with it: the first `getJson` of the same path gets this answer. */
export function askAhead<T>(path: string): Promise<T> {
  const answer = getJson<T>(path);
  ahead.set(path, answer);
  answer.catch(() => undefined); // Who asks for it will hear of the error.
  return answer;
}

export async function getJson<T>(path: string, signal?: AbortSignal): Promise<T> {
  const asked = ahead.get(path);
  if (asked && ahead.delete(path)) return (await asked) as T;
  // Without headers of its own it can be the request that the page's <link rel="preload"> has begun.
  const response = await ask(path, { signal: signal ?? null });
  return (await response.json()) as T;
}

/** Sends `body` as JSON; resolves with the answer's JSON, or undefined where the answer is empty. */
export async function sendJson(method: "POST" | "PUT" | "DELETE", path: string, body?: unknown): Promise<unknown> {
  const sent =
    body === undefined
      ? { headers: ownPage }
      : { headers: { ...ownPage, "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const response = await ask(path, { method, ...sent });
  const text = await response.text();
  return text === "" ? undefined : JSON.parse(text);
}

/** Like `sendJson`, with what the server remarks on what it takes, such as fields that it does not know. */
export async function sendForRemarks(method: "POST" | "PUT", path: string, body: unknown): Promise<readonly string[]> {
  const response = await ask(path, {
    method,
    headers: { ...ownPage, "Content-Type": "application/json" },
    body: JSON.stringify(body),
  });
  return remarksIn(response.headers.get("Warning"));
}

/** The texts of a `Warning` header, as in `299 - "unknown field"`. */
export function remarksIn(header: string | null): readonly string[] {
  return [...(header ?? "").matchAll(/\d{3} \S+ "([^"]*)"/g)].map(([, text]) => text ?? "");
}

async function ask(path: string, init: RequestInit): Promise<Response> {
  let response: Response;
  try {
    response = await fetch(path, init);
  } catch (error) {
    if (init.signal?.aborted) throw error;
    throw new HttpError(0, messages.noAnswer);
  }
  if (response.ok) return response;
  const text = await response.text();
  throw new HttpError(
    response.status,
    errorText(text, response),
    detailsIn(text),
    response.headers.get("Mesolite-Error-Code") ?? undefined,
  );
}

interface MarathonError {
  readonly message?: string;
  readonly details?: readonly { readonly path?: string; readonly errors?: readonly string[] }[] | string;
}

function detailsIn(body: string): readonly Detail[] {
  try {
    const { details } = JSON.parse(body) as MarathonError;
    return Array.isArray(details) ? details.map(({ path = "", errors = [] }) => ({ path, errors })) : [];
  } catch {
    return [];
  }
}

/** The sentence, then a line for each detail, from the error bodies of Marathon (JSON) and Mesos (text). */
export function errorText(body: string, { status, statusText }: { status: number; statusText: string }): string {
  try {
    const { message, details } = JSON.parse(body) as MarathonError;
    const lines = Array.isArray(details)
      ? details.map((detail) => `${detail.path ?? ""}: ${(detail.errors ?? []).join(", ")}`)
      : details
        ? [details]
        : [];
    const text = [message ?? "", ...lines].filter((line) => line !== "").join("\n");
    if (text !== "") return text;
  } catch {
    // Not JSON: Mesos answers plain sentences.
  }
  return body.trim() || `${status} ${statusText}`;
}
