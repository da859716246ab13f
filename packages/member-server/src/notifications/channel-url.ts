/** Parses the URLs of channels. An error never quotes the URL, which is a credential. */
import type { Channel, ChannelRequest } from "@mesolite/api";
import { bareHost } from "@mesolite/net";
import { ClusterError } from "../cluster-error.ts";

export interface MailRoute {
  readonly from: string;
  readonly to: string[];
}

const mailExample = "smtp://USER:PASSWORD@HOST:587?from=ADDRESS&to=ADDRESS";
const maxRecipients = 10;

/** @throws ClusterError */
export function parseChannelUrl({
  url: text,
  format: wanted,
}: ChannelRequest): Pick<Channel, "format" | "target"> & { readonly url: URL } {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (!url?.hostname || !/^(http|smtp)s?:$/.test(url.protocol) || url.hash !== "")
    throw invalid(`Expected an http or https URL, or ${mailExample}. Percent-encode the characters # / ? in a password`);
  const isMail = url.protocol.startsWith("smtp");
  const format = wanted ?? (isMail ? "mail" : url.hostname === "hooks.slack.com" ? "slack" : "json");
  if (isMail !== (format === "mail"))
    throw invalid(`The format ${format} needs ${isMail ? "an http or https URL" : mailExample}`);
  loginOfUrl(url);
  return { url, format, target: isMail ? mailRouteOf(url).to.join(",") : url.origin };
}

export function mailRouteOf(url: URL): MailRoute {
  // A plus sign is part of many addresses.
  const query = new URLSearchParams(url.search.replaceAll("+", "%2B"));
  const to = query.getAll("to").flatMap((list) => list.split(","));
  const from = query.get("from") ?? loginOfUrl(url)?.user ?? "";
  if ([...query.keys()].some((name) => name !== "from" && name !== "to"))
    throw invalid("A mail URL has only the parameters from and to");
  if (
    to.length === 0 ||
    to.length > maxRecipients ||
    ![from, ...to].every((address) => /^[^\s@<>,;"\p{Cc}]+@[\w.-]+$/u.test(address))
  )
    throw invalid(
      `A mail URL needs the addresses of a sender and of 1 to ${maxRecipients} recipients, as in '${mailExample}'. Quote it in a shell`,
    );
  return { from, to };
}

export function loginOfUrl({ username, password }: URL): { readonly user: string; readonly pass: string } | undefined {
  try {
    return username + password === "" ? undefined : { user: decodeURIComponent(username), pass: decodeURIComponent(password) };
  } catch {
    throw invalid("The user name or the password in the URL has a % that is not written as %25");
  }
}

export function hostOfUrl({ hostname }: URL): string {
  return bareHost(hostname);
}

function invalid(message: string): ClusterError {
  return new ClusterError("invalidField", message);
}
