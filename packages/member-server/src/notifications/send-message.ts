import { createHash, createHmac } from "node:crypto";
import { once } from "node:events";
import { request as httpRequest, type RequestOptions } from "node:http";
import { request as httpsRequest } from "node:https";
import { type BlockList, connect, type LookupFunction } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage, isLoopback, oneLine } from "@mesolite/base";
import { type ChannelRecord, type Message, messageLines, messageSubject, slackText } from "@mesolite/membership";
import { environmentProxy, proxyCredentials, throughProxy } from "@mesolite/net/proxies";
import { hostOfUrl, loginOfUrl, mailRouteOf } from "./channel-url.ts";
import { InternalAddressError, resolveDestination } from "./destination.ts";

export const secretPrefix = "whsec_";
const timeoutMs = 10_000;
const lookupTimeoutMs = 3_000;

interface Connection {
  readonly lookup: LookupFunction;
  readonly autoSelectFamily: true;
  readonly signal: AbortSignal;
}

/**
 * Makes one attempt. It follows no redirect, and reads no response body.
 * @param channel with its decrypted URL and secret
 * @returns the error, if there is one
 */
export async function sendMessage(channel: ChannelRecord, message: Message, blocked?: BlockList): Promise<string | undefined> {
  const url = new URL(channel.url);
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    const send = async (body?: string, headers?: Record<string, string>): Promise<void> =>
      request(url, { ...(await routeTo(url, blocked, signal)), signal }, body, headers);
    if (channel.format === "heartbeat") await send();
    else if (channel.format === "mail") await mail(url, await directConnection(url, blocked, signal), message);
    else if (channel.format === "slack") await send(JSON.stringify({ text: slackText(message) }));
    else await send(JSON.stringify(message), signatureHeaders(channel.secret, message));
    return undefined;
  } catch (error) {
    const first: unknown = error instanceof AggregateError ? error.errors[0] : error;
    return signal.aborted ? `no response within ${timeoutMs / 1_000} s` : oneLine(errorMessage(first), 200);
  }
}

async function directConnection(url: URL, blocked: BlockList | undefined, signal: AbortSignal): Promise<Connection> {
  const addresses = await resolveDestination(hostOfUrl(url), blocked);
  return { lookup: (_host, _options, done) => process.nextTick(done, null, addresses), autoSelectFamily: true, signal };
}

/**
 * A proxy looks a name up again, and could get an internal address, so it gets the checked address of a team's channel. HTTPS on
 * port 443 is the exception: that port of a machine is the public load balancer, and the server must have a certificate for the name.
 */
async function routeTo(url: URL, blocked: BlockList | undefined, signal: AbortSignal): Promise<RequestOptions> {
  const proxy = environmentProxy(url);
  if (!proxy) return { ...(await directConnection(url, blocked, signal)), agent: false };
  if (url.protocol === "https:" && url.port === "") {
    // A machine behind a proxy often cannot resolve outside names, and may get no response at all.
    const failure: unknown =
      blocked &&
      (await Promise.race([resolveDestination(hostOfUrl(url), blocked), sleep(lookupTimeoutMs, undefined, { ref: false })]).catch(
        (error: unknown) => error,
      ));
    if (failure instanceof InternalAddressError) throw failure;
    return throughProxy(proxy, url, signal);
  }
  const target = new URL(url.origin + url.pathname + url.search);
  const [checked] = blocked ? await resolveDestination(hostOfUrl(url), blocked) : [];
  if (checked) target.hostname = checked.family === 6 ? `[${checked.address}]` : checked.address;
  if (url.protocol === "https:") return throughProxy(proxy, url, signal, undefined, target);
  // Many proxies allow tunnels only to port 443.
  const headers = { host: url.host, ...proxyCredentials(proxy) };
  return { protocol: proxy.protocol, hostname: hostOfUrl(proxy), port: proxy.port, path: target.href, headers, agent: false };
}

/** The same in every attempt, so that a receiver can drop a repetition. */
function idOf({ cluster, incident, type }: Message): string {
  return createHash("sha256").update(`${cluster} ${incident} ${type}`).digest("hex").slice(0, 32);
}

/** Follows the Standard Webhooks specification. */
function signatureHeaders(secret: string, message: Message): Record<string, string> {
  const [id, seconds] = [`msg_${idOf(message)}`, Math.floor(Date.now() / 1_000)];
  const key = Buffer.from(secret.slice(secretPrefix.length), "base64");
  const signature = createHmac("sha256", key)
    .update(`${id}.${seconds}.${JSON.stringify(message)}`)
    .digest("base64");
  return { "webhook-id": id, "webhook-timestamp": String(seconds), "webhook-signature": `v1,${signature}` };
}

function request(url: URL, route: RequestOptions, body?: string, more?: Record<string, string>): Promise<void> {
  const headers = { "user-agent": "Mesolite", ...(body && { "content-type": "application/json" }), ...more };
  const options = { ...route, method: body ? "POST" : "GET", headers: Object.assign(headers, route.headers) };
  return new Promise((resolve, reject) => {
    const sent = ((route.protocol ?? url.protocol) === "https:" ? httpsRequest : httpRequest)(url, options, (response) => {
      const { statusCode = 0 } = response.destroy();
      if (statusCode >= 200 && statusCode < 300) resolve();
      else reject(new Error(`the server responded with status ${statusCode}`));
    });
    sent
      .on("error", reject)
      .on("close", () => reject(new Error("the server closed the connection")))
      .end(body);
  });
}

/** An SMTP server sends a few lines and its certificates. */
const maxSmtpBytes = 2 ** 18;

async function mail(url: URL, connection: Connection, message: Message): Promise<void> {
  const { createTransport } = await import("nodemailer");
  const [host, auth, secure] = [hostOfUrl(url), loginOfUrl(url), url.protocol === "smtps:"];
  const socket = connect({ ...connection, host, port: Number(url.port || (secure ? 465 : auth ? 587 : 25)) }).on(
    "error",
    () => {},
  );
  const limit = setInterval(() => socket.bytesRead > maxSmtpBytes && socket.destroy(), 20);
  try {
    await once(socket, "connect");
    // A local relay usually has a self-signed certificate. Elsewhere, a password is never sent without TLS.
    const isLocal = isLoopback(socket.remoteAddress ?? "");
    const transport = createTransport({
      connection: socket,
      host,
      secure,
      ignoreTLS: isLocal,
      ...(auth && { auth, requireTLS: !isLocal }),
    });
    const messageId = (type: Message["type"]): string => `<${idOf({ ...message, type })}@mesolite>`;
    const sent = transport.sendMail({
      ...mailRouteOf(url),
      subject: messageSubject(message),
      text: [message.title, "", ...messageLines(message), "", message.link].join("\n"),
      messageId: messageId(message.type),
      ...(message.type === "resolved" && { inReplyTo: messageId("problem"), references: messageId("problem") }),
      headers: { "Auto-Submitted": "auto-generated" },
    });
    await Promise.race([sent, once(connection.signal, "abort").then(() => connection.signal.throwIfAborted())]);
  } finally {
    clearInterval(limit);
    socket.destroy();
  }
}
