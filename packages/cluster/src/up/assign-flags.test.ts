import { expect, test } from "vitest";
import { assignFlags, servicesWithOwnFlags } from "./assign-flags.ts";

const nothing = { master: [], agent: [], marathon: [], dns: [], proxy: [] };

test.each([
  [["--offer_timeout=5secs"], { master: ["--offer_timeout=5secs"] }],
  [["--preemptible_roles=spark,batch"], { master: ["--preemptible_roles=spark,batch"] }],
  [["--max_instances_per_offer", "20"], { marathon: ["--max_instances_per_offer=20"] }],
  [["--NO-switch_user"], { agent: ["--NO-switch_user"] }],
  [["--disable_checkpoint", "--gc_delay=1mins"], { marathon: ["--disable_checkpoint"], agent: ["--gc_delay=1mins"] }],
  [["--slave_ping_timeout=5secs"], { master: ["--slave_ping_timeout=5secs"] }],
  [
    ["--logging_level=ERROR"],
    {
      master: ["--logging_level=ERROR"],
      agent: ["--logging_level=ERROR"],
      marathon: ["--logging_level=ERROR"],
      dns: ["--logging_level=ERROR"],
      proxy: ["--logging_level=ERROR"],
    },
  ],
  [
    ["--http_credentials=u:p", "--agent.http_credentials=/f"],
    { marathon: ["--http_credentials=u:p"], agent: ["--http_credentials=/f"] },
  ],
  [["--marathon.logging_level=error"], { marathon: ["--logging_level=error"] }],
  [
    ["--https_port=1", "--domain={}", "--credential=/f"],
    { marathon: ["--https_port=1"], master: ["--domain={}"], agent: ["--domain={}", "--credential=/f"] },
  ],
  [["--proxy.https_port=1", "--dns.http_port=2", "--ttl=5"], { proxy: ["--https_port=1"], dns: ["--http_port=2", "--ttl=5"] }],
])("assigns %j to the daemons that have the flag", (args, expected) => {
  expect(assignFlags(args)).toEqual({ ...nothing, ...expected });
});

test.each([
  ["--work_dir=/x", /--work_dir is set by up: use --dir/],
  ["--port=1", /--master-port or --agent-port/],
  ["--proxy.port=1", /use --proxy-port\./],
  ["--no-dsn", /Did you mean --no-dns/],
  ["--http_port=1", /--marathon-port/],
  ["--zk=zk://h/x", /remove the flag/],
  ["--ofer_timeout=5secs", /unknown option --ofer_timeout\. Did you mean --offer_timeout\?/],
  ["--mastr-port=1", /Did you mean --master-port/],
  ["--marathon.offer_timeout=5secs", /unknown option --marathon\.offer_timeout/],
  ["stray", /unexpected argument "stray"/],
])("rejects %s and suggests an alternative", (word, message) => {
  expect(() => assignFlags([word])).toThrow(message);
});

test.each([
  [["--logging_level=ERROR"], []],
  [["--logging_level=ERROR", "--vip_mode=nftables"], ["dns"]],
  [["--proxy.logging_level=ERROR"], ["proxy"]],
])("%j asks for the optional services %j", (args, expected) => {
  expect(servicesWithOwnFlags(assignFlags(args))).toEqual(expected);
});
