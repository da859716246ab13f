import { clusterTls, dialOutward, hostAndPortOf, Tls, useClusterTls } from "@mesolite/net";
import { expect, onTestFinished, test } from "vitest";
import { openLibprocessNode } from "../../../net/src/libprocess/libprocess-node.ts";
import { openLab, tlsOf } from "../../../net/test/lab.ts";
import { checkForgedMessages } from "./forged-messages.ts";

test.each([
  ["VERIFY_SERVER_CERT", ["LIBPROCESS_SSL_VERIFY_SENDERS=true"]],
  ["VERIFY_SENDERS", []],
  ["REQUIRE_CLIENT_CERT", []],
])("an agent with TLS and %s needs the settings %j", async (variable, remedies) => {
  const node = await openLibprocessNode({
    host: "127.0.0.1",
    port: 0,
    tls: tlsOf({ ...openLab().env(["127.0.0.1"]), [`LIBPROCESS_SSL_${variable}`]: "true" }),
    listener: (_, response) => void response.writeHead(401).end(),
    onMessage: () => {},
    onLinkBroken: () => {},
  });
  onTestFinished(() => node.close(100));
  const risks = await checkForgedMessages(`https://ann:secret@${node.address}`);
  expect(risks.map(({ remedy }) => remedy)).toEqual(remedies);

  // As behind NAT, only the context's route leads to the agent.
  const agent = hostAndPortOf(new URL(`https://${node.address}`));
  useClusterTls(new Tls({ ...clusterTls().settings, dial: (_, signal) => dialOutward(agent, signal) }));
  onTestFinished(() => useClusterTls(undefined));
  expect(await checkForgedMessages("https://127.0.0.1:1")).toEqual(risks);
});
