/** Converts between the forms of headers: alternating names and values, lines of HTTP/1.1, and the objects of Node's HTTP/2. */
import type { OutgoingHttpHeaders } from "node:http2";

export function headerLines(headers: readonly string[]): string {
  return headers.map((text, i) => (i % 2 === 0 ? `${text}: ` : `${text}\r\n`)).join("");
}

export function headerList(lines: string): string[] {
  const headers: string[] = [];
  for (let start = 0; start < lines.length;) {
    const colon = lines.indexOf(":", start);
    const end = lines.indexOf("\r", colon);
    headers.push(lines.slice(start, colon), lines.slice(colon + 2, end));
    start = end + 2;
  }
  return headers;
}

export function headerPairs(headers: readonly string[]): [string, string][] {
  return Array.from({ length: headers.length / 2 }, (_, i) => [headers[2 * i]!, headers[2 * i + 1]!]);
}

/** Node.js refuses to repeat these two kinds of headers. The first kind are lists, and the second has one value. */
const joinedHeader = /^(?:content-(?:encoding|language)|if-(?:none-)?match)$/;
const singleHeader = new RegExp(
  "^(?:access-control-(?:allow-credentials|max-age|request-method)|age|(?:proxy-)?authorization|" +
    "content-(?:length|location|md5|range|type)|date|dnt|etag|expires|from|host|if-(?:un)?modified-since|(?:if-)?range|" +
    "last-modified|location|max-forwards|referer|retry-after|tk|upgrade-insecure-requests|user-agent|x-content-type-options)$",
);

/** Adds headers to `result`, and returns it. */
export function http2Headers(headers: readonly string[], result: OutgoingHttpHeaders): OutgoingHttpHeaders {
  for (let i = 0; i < headers.length; i += 2) {
    const name = headers[i]!.toLowerCase();
    const value = headers[i + 1]!;
    const earlier = Object.hasOwn(result, name) ? result[name] : undefined;
    if (earlier === undefined) result[name] = value;
    else if (Array.isArray(earlier)) earlier.push(value);
    else if (joinedHeader.test(name)) result[name] = `${earlier}, ${value}`;
    else if (!singleHeader.test(name)) result[name] = [String(earlier), value];
  }
  return result;
}
