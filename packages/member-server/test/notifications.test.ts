import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { SMTPServer } from "smtp-server";
import { expect, onTestFinished, test } from "vitest";
import { internalAddresses } from "../src/notifications/destination.ts";
import { withFakeZooKeeper } from "./test-cluster.ts";

async function receiver() {
  const requests = [];
  const server = createServer((request, response) => {
    const { method, url, headers } = request;
    void text(request).then((body) => {
      requests.push({ method, url, headers, body });
      response.writeHead(url === "/moved" ? 307 : 200, { location: "/target" }).end();
    });
  });
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const about = (kind) =>
    requests
      .filter(({ url }) => url === "/")
      .map(({ body }) => JSON.parse(body))
      .filter((one) => one.kind === kind)
      .map(({ type }) => type);
  return { requests, about, url: `http://127.0.0.1:${server.address().port}` };
}

const add = (client, url, more = {}) => client.call("POST /channels", { body: { url, ...more } });
const send = (client, { name }) => client.call("POST /channels/{name}/test", { params: { name } });

test("each format reaches a real server, and the URLs stay secret", async () => {
  const [{ a }, { url, requests }, mails] = [await withFakeZooKeeper(), await receiver(), []];
  const smtp = new SMTPServer({
    allowInsecureAuth: true,
    onAuth: ({ username, password }, _session, done) => done(null, password === "KEY/1" ? { user: username } : {}),
    onData(stream, { envelope }, done) {
      stream.once("end", () => done());
      void text(stream).then((body) => mails.push(`${envelope.rcptTo[0].address}\n${body}`));
    },
  }).on("error", () => {});
  onTestFinished(() => smtp.close());
  await once(smtp.listen(0, "127.0.0.1"), "listening");
  const mailUrl = (password) =>
    `smtp://ops%40example.com:${password}@127.0.0.1:${smtp.server.address().port}?to=ann+ops@example.com`;
  const client = a.client();
  const hook = await add(client, `${url}/KEY/1`);
  for (const channel of [hook, await add(client, `${url}/slack`, { format: "slack" }), await add(client, mailUrl("KEY%2F1"))])
    expect(await send(client, channel)).toEqual({ isDelivered: true });
  const [{ headers, body }, slack] = requests;
  const mac = createHmac("sha256", Buffer.from(hook.secret.slice(6), "base64")).update(
    `${headers["webhook-id"]}.${headers["webhook-timestamp"]}.${body}`,
  );
  expect(headers["webhook-signature"]).toBe(`v1,${mac.digest("base64")}`);
  expect(JSON.parse(slack.body).text).toContain("test of the channel cluster-slack");
  expect(mails).toEqual([expect.stringMatching(/^ann\+ops@example.com\n.*Subject: .* test of the channel cluster-mail/s)]);

  expect((await send(client, await add(client, mailUrl("wrong")))).error).toContain("535");
  expect((await send(client, await add(client, `${url}/moved`))).error).toContain("307");
  expect(requests.map((one) => one.url)).not.toContain("/target");
  expect((await client.status()).warnings.filter(({ code }) => code === "channelFailing")).toHaveLength(2);
  expect(JSON.stringify([a.state, a.auditLog, await client.call("GET /channels")])).not.toMatch(/KEY(\/|%2F)1|whsec_/);
  await expect(add(client, `${url}/sixth`)).rejects.toMatchObject({ code: "limitReached" });
  for (const bad of [
    "hook",
    "file:///x",
    "smtp://127.0.0.1",
    "smtp://127.0.0.1?from=a@b&to=c@d%0Ae",
    "smtp://127.0.0.1?from=a@b&to=c@d&sendmail=1",
  ])
    await expect(add(client, bad), bad).rejects.toMatchObject({ code: "invalidField" });
});

test("a deployer reaches neither the machines nor the channels of others", async () => {
  const [{ a }, { url, requests }] = [await withFakeZooKeeper(), await receiver()];
  const { password } = await a.client().addUser({ name: "ann", role: "deployer", groups: ["/shop"] });
  const ann = a.client({ principal: "ann", secret: password });
  for (const host of ["127.0.0.1", "localhost", "2130706433", "[::ffff:127.0.0.1]", "[::1]", "0.0.0.0"])
    await expect(add(ann, url.replace("127.0.0.1", host)), host).rejects.toThrow("internal address");
  await expect(add(ann, url, { team: "bank" })).rejects.toMatchObject({ code: "forbidden" });
  await expect(send(ann, await add(a.client(), url, { format: "heartbeat" }))).rejects.toMatchObject({ code: "notFound" });
  expect(await ann.call("GET /channels")).toEqual({ channels: [] });
  await expect.poll(() => requests).toMatchObject([{ method: "GET" }]);
  const blocked = internalAddresses([{ ip: "198.51.100.1", report: { addresses: ["203.0.113.1", "junk/x"] } }], ["10.32.0.0/11"]);
  expect(["198.51.100.1", "203.0.113.1", "10.33.0.9", "169.254.1.1", "198.51.100.2"].filter((ip) => !blocked.check(ip))).toEqual([
    "198.51.100.2",
  ]);
});

test(
  "the next master continues, and an agent reports the loss of all masters",
  { tags: ["slow"], timeout: 300_000 },
  async () => {
    const [{ cluster, a }, { url, about }] = [await withFakeZooKeeper(), await receiver()];
    const expectTypes = (kind, ...types) => expect.poll(() => about(kind), { timeout: 90_000, interval: 500 }).toEqual(types);
    const notices = [{ kind: "jobFailed", id: "dump", count: 0 }];
    cluster.override = (request) =>
      /notices|explain/.test(request.url) ? { notices, omitted: 0, leadsMs: 0, appsByAgent: {}, causes: [] } : undefined;
    await add(a.client(), url);
    await add(a.client(), `${url}/moved`);
    await expectTypes("jobFailed", "problem");
    const b = await cluster.add("b", "master", a);
    for (const name of ["c", "d"]) await cluster.add(name, "agent", a);
    await a.stop();
    await expectTypes("machineMissing", "problem");
    await expectTypes("channelFailing", "problem");
    await b.stop();
    await expectTypes("noQuorum", "problem");
    notices.pop();
    await Promise.all([a.start(), b.start()]);
    for (const kind of ["noQuorum", "machineMissing", "jobFailed"]) await expectTypes(kind, "problem", "resolved");
  },
);
