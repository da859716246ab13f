import { badRequest, type HttpReply, jsonReply } from "./http-reply.ts";
import { type ApiRequest, header } from "./request.ts";

/** The description of one endpoint in `/help`. */
export interface EndpointHelp {
  /** The process ID followed by the endpoint name, as in `/master/state`. */
  readonly path: string;
  /** Empty if all methods are allowed. */
  readonly methods: readonly string[];
  /** A one-sentence description. */
  readonly about: string;
}

/**
 * Serves GET /help, /help/ID and /help/ID/NAME: HTML for browsers, Markdown for other clients, and Apache Mesos's JSON format
 * with `?format=json`.
 * @param endpoints all endpoints of this daemon
 */
export function helpReply(request: ApiRequest, endpoints: readonly EndpointHelp[]): HttpReply {
  const [, ...parts] = request.path.split("/").filter((part) => part !== "");
  const prefix = parts.map((part) => `/${part}`).join("");
  const shown = endpoints.filter(({ path }) => path === prefix || path.startsWith(`${prefix}/`)).toSorted(byPath);
  if (shown.length === 0) return badRequest(`There is no help for '${prefix}': /help lists all endpoints.\n`);
  if (request.query.get("format") === "json") return jsonReply(processesJson(shown));
  const isPage = String(header(request, "accept") ?? "").includes("text/html");
  const [type, body] = isPage ? ["text/html", page(prefix, shown)] : ["text/x-markdown", markdown(prefix, shown)];
  return { kind: "reply", status: 200, headers: { "Content-Type": `${type}; charset=utf-8` }, body };
}

function byPath(a: EndpointHelp, b: EndpointHelp): number {
  return a.path < b.path ? -1 : 1;
}

/** Returns a usage line such as `POST, PUT /weights`. */
function usage({ methods, path }: EndpointHelp): string {
  return [...(methods.length === 0 ? [] : [methods.join(", ")]), path].join(" ");
}

function markdown(prefix: string, endpoints: readonly EndpointHelp[]): string {
  const lines = endpoints.map((endpoint) => `* \`${usage(endpoint)}\`: ${endpoint.about}\n`);
  return `## ${prefix === "" ? "HELP" : `\`${prefix}\``}\n\n${lines.join("")}`;
}

function page(prefix: string, endpoints: readonly EndpointHelp[]): string {
  const rows = endpoints.map(
    (endpoint) =>
      `<tr><td><a href="/help${escapeHtml(endpoint.path)}">${escapeHtml(usage(endpoint))}</a></td><td>${escapeHtml(endpoint.about)}</td></tr>\n`,
  );
  const title = `Help${prefix === "" ? "" : ` for ${escapeHtml(prefix)}`}`;
  const style = "body{font:15px/1.5 system-ui,sans-serif;margin:2em}td{padding:.2em 1.5em .2em 0;vertical-align:top}";
  const up = prefix === "" ? "" : '<p><a href="/help">All endpoints</a></p>\n';
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>${title}</title><style>${style}</style></head>
<body><h1>${title}</h1>
<table>
${rows.join("")}</table>
${up}</body></html>
`;
}

function escapeHtml(text: string): string {
  return text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** `{"processes":[{"id":"master","endpoints":[{"name":"/state","text":…}]}]}` */
function processesJson(endpoints: readonly EndpointHelp[]): string {
  const processes = new Map<string, { name: string; text: string }[]>();
  for (const endpoint of endpoints) {
    const [, id = "", name = ""] = /^\/([^/]+)(.*)$/.exec(endpoint.path) ?? [];
    const text = `### USAGE ###\n>        ${usage(endpoint)}\n\n### TL;DR; ###\n${endpoint.about}\n`;
    processes.set(id, [...(processes.get(id) ?? []), { name: name || "/", text }]);
  }
  return JSON.stringify({ processes: [...processes].map(([id, all]) => ({ id, endpoints: all })) });
}
