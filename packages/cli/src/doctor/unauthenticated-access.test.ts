import { expect, test } from "vitest";
import { diagnose } from "./unauthenticated-access.ts";

const locked = {
  authenticate_http_frameworks: "true",
  authenticate_frameworks: "true",
  authenticate_agents: "true",
  authenticate_http_readwrite: "true",
  authenticate_http_readonly: "true",
  authenticate_http_executors: "true",
  http_credentials: "set",
};
const master = { kind: "master", name: "master http://m:5050", flags: locked } as const;
const agent = (name: string, flags: Record<string, string> | undefined) =>
  ({ kind: "agent", name: `agent ${name}`, flags }) as const;

test("reports nothing for a cluster that requires authentication", () => {
  expect(diagnose([master, agent("a", locked), { kind: "marathon", name: "marathon", flags: locked }])).toEqual({
    text: "Authentication is enabled on: master, marathon, 1 agent.\n",
    hasRisks: false,
  });
});

test("names the public addresses for which a daemon needs no authentication", () => {
  const trusted_clients = "203.0.113.0/24";
  expect(diagnose([{ ...master, flags: { ...locked, trusted_clients } }]).hasRisks).toBe(false);
  expect(diagnose([{ ...master, flags: { trusted_clients } }]).text).toMatch(
    /public addresses 203\.0\.113\.0\/24 +--trusted_clients\n/,
  );
});

test("does not report an unreachable daemon as open", () => {
  expect(diagnose([master, agent("a", locked), agent("b", undefined)])).toEqual({
    text: "Authentication is enabled on: master, 1 agent.\nAuthentication was not checked on agent b: /flags could not be read.\n",
    hasRisks: false,
  });
});

test("reports that traffic without TLS is readable, even with authentication", () => {
  const { text } = diagnose([
    { ...master, isReadable: true },
    { ...agent("a", locked), isReadable: true },
  ]);
  expect(text).toContain(`master http://m:5050
  read network traffic, including passwords  LIBPROCESS_SSL_ENABLED

agent a
  read network traffic`);
});

test("lists the flag that fixes each finding, and groups agents with the same findings", () => {
  const half = { ...locked, authenticate_http_readonly: "false" };
  const daemons = [
    { ...master, flags: { ...locked, authenticate_agents: "false" } },
    ...["a", "b", "c", "d", "e"].map((name) => agent(name, half)),
    agent("f", undefined),
    { kind: "marathon", name: "marathon http://m:8080", flags: {} } as const,
  ];
  expect(diagnose(daemons)).toEqual({
    text: `An unauthenticated client that can reach these daemons can do the following:

master http://m:5050
  register an agent and receive the secrets of tasks  --authenticate_agents

agent a, agent b, agent c and 2 more
  read the logs and files of its tasks  --authenticate_http_readonly

marathon http://m:8080
  run any command on the agents, and fetch the private keys of HTTPS certificates  --http_credentials

Mesolite's daemons serve such a client only if its address is private or in --trusted_clients.
The --authenticate_… flags need a credentials file, and Marathon's --http_credentials takes NAME:PASSWORD. See docs/classic/security.md for an example.

Authentication was not checked on agent f: /flags could not be read.
`,
    hasRisks: true,
  });
});

test("reports the risks of servers that have no flags, and names them in the summary only if there are none", () => {
  const checked = ["ZooKeeper (over TLS)"];
  const risks = [{ risk: "connect to port 2181 without TLS", remedy: "close it" }];
  const open = diagnose([], [], { servers: [{ name: "ZooKeeper on a", risks }], checked });
  expect(open.hasRisks).toBe(true);
  expect(open.text).toContain("ZooKeeper on a\n  connect to port 2181 without TLS  close it\n");
  expect(diagnose([], [], { servers: [{ name: "ZooKeeper on a", risks: [] }], checked })).toEqual({
    hasRisks: false,
    text: "Authentication is enabled on: 0 agents, ZooKeeper (over TLS).\n",
  });
});
