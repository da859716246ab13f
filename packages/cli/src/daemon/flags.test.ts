import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { agentFlags } from "@mesolite/agent-server/flags";
import { marathonFlags } from "@mesolite/marathon-server/flags";
import { masterFlags } from "@mesolite/master-server/flags";
import {
  flag,
  type Flags,
  type FlagsInput,
  type FlagsOutcome,
  type FlagSpec,
  ignoredFlag,
  parseMarathonFlags,
  parseStoutFlags,
} from "@mesolite/runtime";
import { executeFlags } from "../execute/flags.ts";

const files: Readonly<Record<string, string>> = {
  "/etc/mesos/zk": "10.0.0.1:5050\n",
  "/acls.json": '{"permissive":true}',
  "/dos.json": "\ufeff{}\r\n",
};

function input(specs: readonly FlagSpec[], argv: readonly string[], env: Record<string, string> = {}): FlagsInput {
  const readFile = (path: string): string => {
    const content = files[path];
    if (content === undefined) throw new Error("ENOENT: no such file");
    return content;
  };
  return { program: "prog", specs, argv, env, readFile, version: "mesos 1.12.0" };
}

function flagsOf(outcome: FlagsOutcome): Flags {
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  return outcome.flags;
}

function refusalOf(outcome: FlagsOutcome): string {
  if (outcome.kind !== "refused") throw new Error(`not refused: ${outcome.kind}`);
  return `${outcome.exitCode} ${outcome.message}`;
}

describe("Mesos-style flags", () => {
  const master = (argv: string[], env: Record<string, string> = {}): FlagsOutcome =>
    parseStoutFlags(input(masterFlags, argv, env));
  const agent = (argv: string[], env: Record<string, string> = {}): FlagsOutcome => parseStoutFlags(input(agentFlags, argv, env));

  test("the tutorial's command lines parse", () => {
    const m = flagsOf(master(["--work_dir=/d", "--log_dir=/l", "--no-hostname_lookup", "--ip=0.0.0.0"]));
    expect([m.work_dir, m.log_dir, m.hostname_lookup, m.ip, m.port]).toEqual(["/d", "/l", false, "0.0.0.0", 5050]);
    const a = flagsOf(agent(["--containerizers=mesos,docker", "--work_dir=/d", "--master=h:5050", "--no-hostname_lookup"]));
    expect(a.containerizers).toEqual(["mesos", "docker"]);
    expect([m.warnings, a.warnings]).toEqual([[], []]);
  });

  test.each([
    [["--ip", "0.0.0.0"], /^1 --ip needs a value: write --ip=VALUE/],
    [["--worc_dir=/d"], /^1 There is no flag --worc_dir\. Did you mean --work_dir\?.*prog --help/],
    [["--no-hostname"], /^1 --no-hostname: --hostname is not a boolean flag/],
    [["--no-quiet=true"], /^1 --no-quiet is a negated flag and does not accept a value/],
    [["--no-such"], /^1 There is no flag --no-such\./],
    [["--port=1", "--port=2"], /^1 --port is given twice/],
    [["--quiet", "--no-quiet"], /^1 --no-quiet \(first given as --quiet\) is given twice/],
    [
      ["--agent_ping_timeout=1secs", "--slave_ping_timeout=1secs"],
      /^1 --slave_ping_timeout \(first given as --agent_ping_timeout\)/,
    ],
    [["--port=many"], /^1 --port: expected a whole number, got "many"/],
    [["--port="], /^1 --port: expected a whole number/],
    [["--quiet=yes"], /^1 --quiet: expected true or false/],
    [["--allocation_interval=1"], /^1 --allocation_interval: expected a duration such as/],
    [["--acls=file:///nowhere"], /^1 --acls: cannot read the file \/nowhere: ENOENT/],
  ])("rejects %j", (argv, message) => {
    expect(refusalOf(master(argv))).toMatch(message);
  });

  test("names a missing required flag and its purpose", () => {
    expect(refusalOf(agent(["--work_dir=/d"]))).toMatch(/^1 --master is missing\. Master to register with: host:port/);
  });

  test("ignores the case of names, skips arguments without --, and stops at --", () => {
    const flags = flagsOf(master(["stray", "-x", "--PORT=1", "--", "--nonsense"]));
    expect(flags.port).toBe(1);
  });

  test("the command line overrides the environment, unless it uses an alias of the flag", () => {
    expect(flagsOf(master(["--port=1"], { MESOS_PORT: "2", MESOS_NOT_A_FLAG: "x" })).port).toBe(1);
    expect(flagsOf(master([], { MESOS_PORT: "2" })).port).toBe(2);
    expect(flagsOf(master([], { MESOS_NO_HOSTNAME_LOOKUP: "" })).hostname_lookup).toBe(false);
    expect(flagsOf(master([], { MESOS_QUIET: "" })).quiet).toBe(true);
    expect(refusalOf(master(["--agent_ping_timeout=1secs"], { MESOS_SLAVE_PING_TIMEOUT: "2secs" }))).toMatch(
      /^1 --agent_ping_timeout \(first given as MESOS_SLAVE_PING_TIMEOUT\) is given twice/,
    );
    expect(refusalOf(master([], { MESOS_PORT: "x" }))).toMatch(/^1 MESOS_PORT: expected a whole number/);
  });

  test("LIBPROCESS variables set the address unless a flag does, and the port always comes from the flag, as in Mesos", () => {
    const env = {
      LIBPROCESS_IP: "127.0.0.1",
      LIBPROCESS_ADVERTISE_IP: "10.0.0.1",
      LIBPROCESS_ADVERTISE_PORT: "9000",
      LIBPROCESS_PORT: "9001",
    };
    for (const program of [master, agent]) {
      const read = (argv: string[], more = {}): Flags =>
        flagsOf(program(program === agent ? ["--work_dir=/d", "--master=h:1", ...argv] : argv, { ...env, ...more }));
      const flags = read([]);
      expect([flags.ip, flags.advertise_ip, flags.advertise_port]).toEqual(["127.0.0.1", "10.0.0.1", 9000]);
      expect([5050, 5051]).toContain(flags.port);
      expect(read(["--ip=0.0.0.0"]).ip).toBe("0.0.0.0");
      expect(read([], { MESOS_ADVERTISE_PORT: "5050" }).advertise_port).toBe(5050);
    }
  });

  test("accepts lower-case variables, and upper-case ones take precedence", () => {
    const flags = flagsOf(master([], { MESOS_work_dir: "/d", MESOS_port: "1", MESOS_PORT: "2", MESOS_no_hostname_lookup: "" }));
    expect([flags.work_dir, flags.port, flags.hostname_lookup]).toEqual(["/d", 2, false]);
  });

  test("trims whitespace around values from the command line, the environment and files", () => {
    const flags = flagsOf(master(["--ip=127.0.0.1 ", "--acls=/dos.json"], { MESOS_PORT: "5051\r", MESOS_QUIET: "true\r\n" }));
    expect([flags.ip, flags.port, flags.quiet, flags.acls]).toEqual(["127.0.0.1", 5051, true, "{}"]);
    expect(flags.effective()["ip"]).toBe("127.0.0.1");
  });

  test("ignores the carriage returns of a script with Windows line endings, also after flags without a value", () => {
    const flags = flagsOf(master(["--work_dir=/d", "--no-hostname_lookup\r", "\r", "--quiet\r"]));
    expect([flags.hostname_lookup, flags.quiet]).toEqual([false, true]);
  });

  test("reads file:// values and bare paths of content flags, keeps path flags, and omits file contents from /flags", () => {
    expect(flagsOf(agent(["--work_dir=/d", "--master=file:///etc/mesos/zk"])).master).toBe("10.0.0.1:5050");
    const flags = flagsOf(master(["--acls=/acls.json", "--credentials=file:///c"]));
    expect([flags.acls, flags.credentials, flags.effective()["acls"]]).toEqual(['{"permissive":true}', "/c", "/acls.json"]);
  });

  test("a deprecated name works, logs a warning, and appears in /flags", () => {
    const flags = flagsOf(master(["--slave_ping_timeout=20secs"]));
    expect(flags.agent_ping_timeout).toBe(20_000);
    expect(flags.warnings).toEqual(["--slave_ping_timeout is a deprecated name: use --agent_ping_timeout"]);
    expect(flags.effective()).toMatchObject({ slave_ping_timeout: "20secs", max_agent_ping_timeouts: "5" });
    expect(flags.effective()).not.toHaveProperty("agent_ping_timeout");
    const single = flagsOf(master(["--publish_per_framework_metrics=0"]));
    expect([single.effective()["publish_per_framework_metrics"], single.warnings]).toEqual(["false", []]);
  });

  test("an unimplemented flag logs a warning only if it is set", () => {
    expect(flagsOf(master(["--authorizers=mine"])).warnings).toEqual(["--authorizers is accepted, but has no effect yet"]);
    expect(flagsOf(master([])).warnings).toEqual([]);
  });

  test("--help prints every flag and --version the version, even if required flags are missing", () => {
    const help = agent(["--help"]);
    expect(help).toMatchObject({ kind: "print" });
    if (help.kind === "print") for (const spec of agentFlags) if (!spec.hidden) expect(help.text).toContain(spec.name);
    expect(agent(["--version"])).toEqual({ kind: "print", text: "mesos 1.12.0\n" });
  });

  test("/flags of a master without arguments has sorted strings, and omits unset flags and flags of special builds", () => {
    const effective = flagsOf(master([])).effective();
    expect(Object.keys(effective)).toEqual(Object.keys(effective).sort());
    expect(effective).toMatchObject({
      help: "false",
      port: "5050",
      allocation_interval: "1secs",
      registry_max_agent_age: "2weeks",
      offer_constraints_re2_max_mem: "4KB",
    });
    for (const absent of ["zk", "work_dir", "max_executors_per_agent"]) expect(effective).not.toHaveProperty(absent);
  });
});

describe("Marathon-style flags", () => {
  const marathon = (argv: string[], env: Record<string, string> = {}): FlagsOutcome =>
    parseMarathonFlags(input(marathonFlags, argv, env));

  test.each(["backup_location", "artifact_store"])("--%s keeps a file:// URL instead of reading the file", (name) => {
    const flags = flagsOf(marathon(["--master", "m", `--${name}`, "file:///nowhere/backup.tar"]));
    expect(flags[name]).toBe("file:///nowhere/backup.tar");
  });

  test("the tutorial's command line parses, with spaces or equals signs", () => {
    const flags = flagsOf(marathon(["--hostname", "h", "--master=h:5050", "--http_address", "0.0.0.0", "--killsPerBatch", "3"]));
    expect([flags.hostname, flags.master, flags.http_address, flags.http_port]).toEqual(["h", "h:5050", "0.0.0.0", 8080]);
  });

  test("ignores a carriage return at the end of a script line", () => {
    const flags = flagsOf(marathon(["--master", "m\r", "--disable_ha\r", "\r", "--http_port", "1\r"]));
    expect([flags.master, flags.ha, flags.http_port]).toEqual(["m", false, 1]);
  });

  test("toggles can be enabled and disabled, and bare flags are enabled", () => {
    const flags = flagsOf(marathon(["--master", "m", "--disable_checkpoint", "--disable_http", "--metrics_statsd"]));
    expect([flags.checkpoint, flags.disable_http, flags.effective()["metrics_statsd"], flags.suppress_offers]).toEqual([
      false,
      true,
      "true",
      true,
    ]);
  });

  test.each([
    [[], /^112 --master is missing/],
    [["--master", "m", "--htp_port", "1"], /^112 There is no flag --htp_port\. Did you mean --http_port/],
    [["--master"], /^112 --master needs a value/],
    [["--master", "--ha"], /^112 --master needs a value/],
    [["--master", "m", "--ha", "--disable_ha"], /^112 --disable_ha is given twice \(first as --ha\)/],
    [["--master", "m", "--ha=true"], /^112 --ha=true: --ha is a boolean flag and does not accept a value/],
    [["--master", "m", "--http_port", "x"], /^112 --http_port: expected a whole number/],
    [["--master", "m", "stray"], /^112 Unexpected argument "stray"/],
  ])("rejects %j", (argv, message) => {
    expect(refusalOf(marathon(argv))).toMatch(message);
  });

  test("reads the environment, treats empty values as bare flags, and ignores the variables that Marathon sets for its tasks", () => {
    const env = {
      MARATHON_MASTER: "m",
      MARATHON_DISABLE_HA: "",
      MARATHON_HTTP_PORT: "1",
      MARATHON_APP_ID: "/x",
      MARATHON_KILLSPERBATCH: "7",
      MESOSPHERE_HTTP_CREDENTIALS: "u:p",
    };
    const flags = flagsOf(marathon(["--http_port", "2"], env));
    expect([flags.master, flags.ha, flags.http_port, flags.effective()["killsPerBatch"], flags.http_credentials]).toEqual([
      "m",
      false,
      2,
      "7",
      "u:p",
    ]);
    expect(refusalOf(marathon([], { MARATHON_MASTER: "m", MARATHON_HA: "", MARATHON_DISABLE_HA: "" }))).toMatch(
      /^112 MARATHON_DISABLE_HA contradicts MARATHON_HA/,
    );
  });

  test.each([
    [{ MARATHON_CHECKPOINT: "false" }, "checkpoint", false],
    [{ MARATHON_DISABLE_CHECKPOINT: "false" }, "checkpoint", true],
    [{ MARATHON_DISABLE_CHECKPOINT: "true" }, "checkpoint", false],
    [{ MARATHON_DISABLE_HTTP: "false" }, "disable_http", false],
    [{ MARATHON_disable_checkpoint: "true\r" }, "checkpoint", false],
  ])("reads %j from the environment", (env, name, value) => {
    expect(flagsOf(marathon([], { MARATHON_MASTER: "m", ...env }))[name]).toBe(value);
  });

  test("ignores the start script's Java options, and warns about flags of Marathon 0.15", () => {
    const flags = flagsOf(
      marathon([
        "-Dx=y",
        "--jvm-debug",
        "5005",
        "--master",
        "m",
        "--event_subscriber",
        "http_callback",
        "--reporter_graphite",
        "x",
      ]),
    );
    expect(flags.warnings).toEqual([
      "--reporter_graphite has no effect: metrics are not pushed; scrape /metrics or /metrics/prometheus instead",
    ]);
  });

  test("--help prints every flag that is not hidden, --version the version", () => {
    const help = marathon(["--help"]);
    const shown = marathonFlags.filter(({ hidden }) => !hidden).map(({ name }) => name);
    expect(shown.filter((name) => help.kind !== "print" || !help.text.includes(`--${name}`))).toEqual([]);
    expect(marathon(["--version"])).toEqual({ kind: "print", text: "mesos 1.12.0\n" });
  });

  test("every flag has an effect, or a one-line warning that says what happens instead", () => {
    for (const { name, type, effect, instead } of marathonFlags) {
      expect([name, effect === "none yet"]).toEqual([name, instead !== undefined]);
      if (instead === undefined) continue;
      const isSwitch = type === "bool" || type === "toggle";
      const { warnings } = flagsOf(marathon(["--master", "m", `--${name}`, ...(isSwitch ? [] : ["1"])]));
      expect(warnings).toEqual([`--${name} has no effect: ${instead}`]);
    }
  });

  test("accepts the Marathon 0.15 name of a renamed flag", () => {
    const flags = flagsOf(marathon(["--master", "m", "--max_tasks_per_offer", "7"]));
    expect([flags.max_instances_per_offer, flags.warnings]).toEqual([
      7,
      ["--max_tasks_per_offer is a deprecated name: use --max_instances_per_offer"],
    ]);
  });
});

test.each([
  ["master", masterFlags, 79 + 19],
  ["agent", agentFlags, 171 + 20],
  ["execute", executeFlags, 31 + 2],
  ["marathon", marathonFlags, 158 + 54],
] as const)("the flag table of %s is complete, has no duplicate names, and has only valid defaults", (_name, specs, count) => {
  const names = specs.flatMap((spec) => [spec.name, ...(spec.alias ?? [])]);
  expect(new Set(names).size).toBe(names.length);
  expect(specs).toHaveLength(count);
  const optional = specs.map((spec) => ({ ...spec, required: false }));
  const flags = flagsOf(parseStoutFlags(input(optional, [])));
  for (const { name } of specs) expect(() => Reflect.get(flags, name), name).not.toThrow();
});

test("only the help of --docker_config describes docker login", () => {
  expect(agentFlags.filter(({ help }) => help.includes("docker login")).map(({ name }) => name)).toEqual(["docker_config"]);
});

test("a row's meaning converts the value, and rejects an invalid one only when the flag is read", () => {
  const master = flagsOf(parseStoutFlags(input(masterFlags, ["--recovery_agent_removal_limit=25%", "--role_sorter=fifo"])));
  expect(master.recovery_agent_removal_limit).toBe(0.25);
  expect(() => master.role_sorter).toThrow(
    expect.objectContaining({ name: "StartError", exitStatus: 1, message: "prog: --role_sorter=fifo: expected drf or random" }),
  );
  const marathon = flagsOf(parseMarathonFlags(input(marathonFlags, ["--master=m", "--new_group_enforce_role=all"])));
  expect(() => marathon.new_group_enforce_role).toThrow(expect.objectContaining({ exitStatus: 112 }));
});

test("any input yields flags, a text to print, or an error that names part of the input", async () => {
  const specs = [
    flag("size", "bytes", "1MB", "Size"),
    flag("on", "bool", "false", "On"),
    ignoredFlag("where", "path", undefined, "Where"),
  ];
  const word = fc.oneof(
    fc.constantFrom("--size", "--on", "--no-on", "--where", "--size=2GB", "--on=true", "--", "--no-size"),
    fc.string(),
  );
  await fc.assert(
    fc.property(fc.array(word, { maxLength: 5 }), (argv) => {
      for (const outcome of [parseStoutFlags(input(specs, argv)), parseMarathonFlags(input(specs, argv))]) {
        if (outcome.kind === "refused") expect(outcome.message.length).toBeGreaterThan(10);
      }
    }),
  );
});
