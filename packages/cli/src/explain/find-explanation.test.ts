import type { IncomingMessage } from "node:http";
import { describe, expect, it } from "vitest";
import { serve } from "../../test/serve.ts";
import { findExplanation } from "./find-explanation.ts";

type Answer = readonly [status: number, body: string];

/** @returns the server's address without `http://` */
async function serverOf(answer: (request: IncomingMessage) => Answer): Promise<string> {
  const url = await serve((request, response) => {
    const [status, body] = answer(request);
    response.writeHead(status).end(body);
  });
  return url.replace("http://", "");
}

const frameworks = { frameworks: [{ id: "F", name: "spark" }] };

/** Starts a mock master that knows the framework `spark`. */
function master(): Promise<string> {
  return serverOf(({ url = "" }) => {
    if (url === "/state-summary" || url === "/explain?framework_id=F") return [200, JSON.stringify(frameworks)];
    return [404, ""];
  });
}

describe("explains a framework although the server on Marathon's port", () => {
  it.each<[string, Answer]>([
    ["requires credentials", [401, "Unauthorized"]],
    ["has no leader", [503, "Could not determine the current leader"]],
    ["is another program", [200, "<html>other"]],
  ])("%s", async (_, answer) => {
    const addresses = { marathon: `http://${await serverOf(() => answer)}`, master: `http://${await master()}` };
    expect(await findExplanation("spark", addresses)).toEqual({ kind: "frameworks", explanation: frameworks });
  });
});

it("includes Marathon's error if the name is not found", async () => {
  const addresses = { marathon: `http://${await serverOf(() => [503, "no leader"])}`, master: `http://${await master()}` };
  await expect(findExplanation("flink", addresses)).rejects.toThrow(
    /No framework or role is named flink.*returned 503: no leader/,
  );
});

it("names the missing permission for a hidden framework, and finds a visible one by name", async () => {
  const master = await serverOf(({ url = "" }) => {
    if (url === "/state-summary" || url === "/explain?framework_id=F") return [200, JSON.stringify(frameworks)];
    return [403, "Principal 'eve' is not authorized for view_frameworks"];
  });
  const addresses = { marathon: `http://${await serverOf(() => [404, ""])}`, master: `http://${master}` };
  expect(await findExplanation("spark", addresses)).toEqual({ kind: "frameworks", explanation: frameworks });
  await expect(findExplanation("flink", addresses)).rejects.toThrow(/framework_id=flink: .* view_frameworks$/);
});

it("explaining an app requires Marathon", async () => {
  const addresses = { marathon: `http://${await serverOf(() => [200, "<html>other"])}`, master: `http://${await master()}` };
  await expect(findExplanation("/web", addresses)).rejects.toThrow("did not return JSON");
});

it("sends the credentials of the address, and never prints them", async () => {
  const marathon = await serverOf(({ headers }) => {
    const expected = `Basic ${Buffer.from("me:p@ss").toString("base64")}`;
    return headers.authorization === expected ? [200, '{"appId":"/web"}'] : [401, "Unauthorized"];
  });
  const at = (user: string) => ({ marathon: `http://${user}@${marathon}`, master: "http://127.0.0.1:1" });
  expect(await findExplanation("/web", at("me:p%40ss"))).toEqual({ kind: "app", explanation: { appId: "/web" } });
  await expect(findExplanation("/web", at("me:wrong"))).rejects.toThrow(
    `http://${marathon}/v2/apps/web/explain requires valid credentials. Set MESOLITE_PRINCIPAL and MESOLITE_SECRET, or MESOLITE_TOKEN, or use --marathon http://NAME:PASSWORD@HOST:PORT`,
  );
});
