import { type IncomingHttpHeaders, type IncomingMessage, request } from "node:http";

/** Without a byte for so long nobody answers any more. */
const usualSilenceMs = 10_000;
/** From a master that does not lead to the one that does is one. */
const usualMaxRedirects = 5;

export interface QuestionOptions {
  /** What to send; without a `method` it is POSTed, and its absence is a GET. */
  readonly json?: string | undefined;
  readonly method?: "GET" | "POST" | "PUT" | "DELETE" | "OPTIONS" | undefined;
  readonly silenceMs?: number | undefined;
  /** Sent to every host, including the targets of redirects. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The `Authorization` header, in place of a name and password in the URL. */
  readonly authorization?: string | undefined;
  /** Whether credentials go where redirects lead, too: a master says in this way who leads. */
  readonly trustsRedirects?: boolean | undefined;
  /** Default 5. */
  readonly maxRedirects?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface WholeAnswerOptions extends Omit<QuestionOptions, "signal"> {
  /** From the question to the last byte of the answer; absent: as long as it takes. */
  readonly deadlineMs?: number;
  readonly maxBytes?: number;
}

/** Larger than the state of the largest clusters; another program may send without end. */
const usualMaxBytes = 400_000_000;

/** The whole answer as text. @throws a sentence when nobody answers, or not in time, or too much */
export async function askUrl(
  url: string,
  { deadlineMs, maxBytes = usualMaxBytes, ...options }: WholeAnswerOptions = {},
): Promise<{ readonly status: number; readonly text: string; readonly headers: IncomingHttpHeaders }> {
  const signal = deadlineMs === undefined ? undefined : AbortSignal.timeout(deadlineMs);
  try {
    const answer = await openUrl(url, { ...options, signal });
    const text = await textOf(answer, maxBytes);
    return { status: answer.statusCode ?? 0, text, headers: answer.headers };
  } catch (error) {
    throw signal?.aborted ? new Error(`no complete response within ${(deadlineMs ?? 0) / 1000} s`) : error;
  }
}

async function textOf(answer: IncomingMessage, maxBytes: number): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of answer as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new Error(`the response is larger than ${maxBytes} bytes`); // Which closes the connection.
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

/**
 * An answer whose body still comes, after redirects. By `node:http`, which Node has loaded much sooner than its `fetch`.
 * @param url a name and password before the host are sent as basic authentication, and `:TOKEN` as a token. Credentials go to that host only, unless its
 * redirects are trusted
 */
export async function openUrl(url: string, options: QuestionOptions = {}): Promise<IncomingMessage> {
  let at = new URL(url);
  const { host } = at;
  const authorization = options.authorization === undefined ? loginOf(at) : { Authorization: options.authorization };
  const { maxRedirects = usualMaxRedirects, trustsRedirects = false } = options;
  for (let i = 0; i <= maxRedirects; i++) {
    const response = await send(at, trustsRedirects || at.host === host ? authorization : {}, options);
    const { statusCode = 0, headers } = response;
    if (statusCode < 300 || statusCode > 399 || headers.location === undefined) return response;
    if (maxRedirects === 0) return response; // Where it leads to is the answer.
    response.on("error", () => {}).destroy(); // Its body may have no end.
    at = new URL(headers.location, at);
  }
  throw new Error(`too many redirects from ${shownUrl(url)}`);
}

async function send(
  url: URL,
  authorization: { readonly Authorization?: string },
  { json, method = json === undefined ? "GET" : "POST", silenceMs = usualSilenceMs, signal, headers }: QuestionOptions,
): Promise<IncomingMessage> {
  const type = json === undefined ? {} : { "Content-Type": "application/json" };
  const options = {
    method,
    hostname: url.hostname.replace(/^\[|\]$/g, ""),
    port: url.port,
    path: `${url.pathname}${url.search}`,
    headers: { Accept: "application/json", ...type, ...authorization, ...headers },
    ...(signal && { signal }),
    ...(url.protocol === "https:"
      ? (await import("../tls/client-connections.ts")).nodeConnection(url, silenceMs, signal)
      : { agent: false }), // A kept connection may be closed by the server just when the next question is sent.
  };
  return new Promise((resolve, reject) => {
    const asked = request(options, resolve);
    asked.setTimeout(silenceMs, () => asked.destroy(new Error(`no response within ${silenceMs / 1000} s`)));
    // A name with several addresses fails with an error for each, and no words of its own.
    asked.on("error", (error: NodeJS.ErrnoException) => reject(error.message === "" ? new Error(error.code) : error));
    asked.end(json);
  });
}

/** The header for what stands before the host of a URL: `NAME:PASSWORD`, or `:TOKEN`. */
export function loginOf({ username, password }: URL): { readonly Authorization?: string } {
  if (username === "" && password === "") return {};
  if (username === "") return { Authorization: `Bearer ${decodeURIComponent(password)}` };
  const pair = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
  return { Authorization: `Basic ${Buffer.from(pair).toString("base64")}` }; // Commands start sooner without the module that has a word for it.
}

/** Without the name and password, for people. */
export function shownUrl(url: string): string {
  return url.replace(/^([a-z]+:\/\/)[^/@]*@/, "$1");
}
