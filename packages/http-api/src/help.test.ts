import { describe, expect, it } from "vitest";
import { helpReply } from "./help.ts";

const endpoints = [
  { path: "/master/state", methods: [], about: "All of it." },
  { path: "/master/weights", methods: ["GET", "PUT"], about: 'Of <roles> & "users".' },
  { path: "/version", methods: [], about: "Which." },
];

function help(path: string, accept = "*/*", query: Record<string, string> = {}) {
  const request = { method: "GET", path, url: path, query: new Map(Object.entries(query)), headers: { accept } };
  const { status, headers, body } = helpReply({ ...request, body: new Uint8Array(0), requestId: "1" }, endpoints);
  return { status, type: headers["Content-Type"], text: String(body) };
}

describe("help", () => {
  it("lists one line per endpoint", () => {
    expect(help("/help")).toMatchObject({ status: 200, type: "text/x-markdown; charset=utf-8" });
    expect(help("/help").text.split("\n").slice(2)).toEqual([
      "* `/master/state`: All of it.",
      '* `GET, PUT /master/weights`: Of <roles> & "users".',
      "* `/version`: Which.",
      "",
    ]);
  });

  it("returns an HTML page with links to browsers", () => {
    const { type, text } = help("/help", "text/html,*/*;q=0.8");
    expect(type).toBe("text/html; charset=utf-8");
    expect(text).toContain('<a href="/help/master/state">');
    expect(text).toContain("Of &#60;roles&#62; &#38; &#34;users&#34;.");
  });

  it("can be limited to one process or endpoint, at the paths that the Mesos documentation links to", () => {
    expect(help("/help/master").text).not.toContain("/version");
    expect(help("/help/master/").text).toContain("/master/weights");
    expect(help("/help/master/state").text).toBe("## `/master/state`\n\n* `/master/state`: All of it.\n");
    for (const path of ["/help/none", "/help/master/sta", "/help/mas"]) expect(help(path).status).toBe(400);
  });

  it("returns JSON in Apache Mesos's format", () => {
    const { processes } = JSON.parse(help("/help", "*/*", { format: "json" }).text);
    expect(processes).toMatchObject([
      { id: "master", endpoints: [{ name: "/state", text: expect.stringContaining("All of it.") }, { name: "/weights" }] },
      { id: "version", endpoints: [{ name: "/" }] },
    ]);
  });
});
