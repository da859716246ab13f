import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { marathonSettings } from "./marathon-settings.ts";
import { mesosSettings } from "./mesos-settings.ts";
import { prlimitArguments } from "./set-limits.ts";
import { settingsLine } from "./settings.ts";

let root = "";
const env = { PATH: process.env["PATH"] };
beforeEach(() => (root = mkdtempSync(join(tmpdir(), "mesolite-etc-"))));
afterEach(() => rmSync(root, { recursive: true, force: true }));

/** Writes files into the directory that replaces /etc. */
function files(texts: Readonly<Record<string, string | Uint8Array>>): void {
  for (const [name, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
}

/** Returns the flags, excluding the default --work_dir. */
function args(...given: Parameters<typeof mesosSettings>): readonly string[] {
  return mesosSettings(...given).args.filter((flag) => flag !== "--work_dir=/var/lib/mesos");
}

describe("master and agent settings", () => {
  test("reads an installation made by Mesosphere's packages", () => {
    files({
      "default/mesos": 'LOGS=/var/log/m\nULIMIT="-n 8192"\n',
      "default/mesos-master": `PORT=5050\nZK=\`cat ${root}/mesos/zk\`\n`,
      "default/mesos-slave": `MASTER=\`cat ${root}/mesos/zk\`\n`,
      "mesos/zk": "zk://a:2181,b:2181/mesos\n",
      "mesos-master/quorum": "2\n",
      "mesos-master/work_dir": "/d\n",
      "mesos-slave/work_dir": "/d\n",
    });
    const master = mesosSettings("master", root, env);
    expect(master.args.toSorted()).toEqual(
      ["--log_dir=/var/log/m", "--port=5050", "--quorum=2", "--work_dir=/d", "--zk=zk://a:2181,b:2181/mesos"].toSorted(),
    );
    expect(master).toMatchObject({ limits: "-n 8192", warnings: [], skipped: [] });
    expect(mesosSettings("slave", root, env).args.toSorted()).toEqual(
      ["--log_dir=/var/log/m", "--master=zk://a:2181,b:2181/mesos", "--work_dir=/d"].toSorted(),
    );
  });

  test("reads files from Windows, and accepts a legacy encoding in comments but not in values", () => {
    files({
      "default/mesos": Buffer.from("# configuración\nLOGS=/var/log/m\n", "latin1"),
      "mesos/zk": Buffer.from("\uFEFFzk://a:2181/mesos\r\n", "utf16le"),
    });
    expect(args("slave", root, env)).toEqual(["--master=zk://a:2181/mesos", "--log_dir=/var/log/m"]);
    files({ "default/mesos": Buffer.from("# configuración\nLOGS=/var/registró\n", "latin1") });
    expect(() => args("slave", root, env)).toThrow(/default\/mesos: .*invalid UTF-8 character/);
    files({ "default/mesos": "", "mesos-slave/attributes": Buffer.from("rack:é", "latin1") });
    expect(() => args("slave", root, env)).toThrow(/mesos-slave\/attributes: line 1, column 6: invalid UTF-8 character/);
  });

  test("/etc/mesos/zk alone is enough", () => {
    files({ "mesos/zk": "zk://a:2181/mesos\n" });
    expect(mesosSettings("master", root, env).args).toEqual(["--work_dir=/var/lib/mesos", "--zk=zk://a:2181/mesos"]);
    expect(mesosSettings("slave", root, env).args).toEqual(["--work_dir=/var/lib/mesos", "--master=zk://a:2181/mesos"]);
    expect(args("master", root, { ...env, MESOS_zk: "zk://b:2181/mesos" })).toEqual([]);
    expect(mesosSettings("master", root, { ...env, MESOS_ZK: "zk://b:2181/mesos", MESOS_WORK_DIR: "/d" }).args).toEqual([]);
  });

  test("a master address in /etc/mesos/zk applies to agents, and the master runs without ZooKeeper", () => {
    files({ "mesos/zk": "h:5050\n" });
    expect(args("master", root, env)).toEqual([]);
    expect(args("slave", root, env)).toEqual(["--master=h:5050"]);
  });

  test("passes on an address without zk:// to be rejected, so that no master becomes its own leader", () => {
    for (const text of ["a:2181\n", "a:2181,b:2181/mesos\n", "a:2181/mesos\n"]) {
      files({ "mesos/zk": text });
      expect(args("master", root, env)).toEqual([`--zk=${text.trim()}`]);
    }
  });

  test("warns about a variable from other packages, and names the file to use instead", () => {
    files({ "default/mesos-slave": "PORT=5151\nWORKDIR=/d\nCHECKPOINT=\nJAVA_HOME=/j\n", "default/mesos-master": "PORT=5150\n" });
    expect(mesosSettings("slave", root, env).warnings).toEqual([
      `PORT in ${root}/default/mesos-slave has no effect: write its value to ${root}/mesos-slave/port`,
      `WORKDIR in ${root}/default/mesos-slave has no effect: write its value to ${root}/mesos-slave/work_dir`,
    ]);
    expect(mesosSettings("master", root, env).warnings).toEqual([]);
  });

  test("reads boolean flags from file names, and ignores the syslog setting", () => {
    files({ "mesos-slave/?switch_user": "", "mesos-slave/?no-hostname_lookup": "ignored", "mesos-slave/?no-logger": "" });
    expect(args("slave", root, env)).toEqual(["--no-hostname_lookup", "--switch_user"]);
  });

  test("joins the files of attributes and resources, and skips empty ones", () => {
    files({
      "mesos-slave/attributes/rack": "north\r\n",
      "mesos-slave/attributes/zone": "2\n",
      "mesos-slave/attributes/old~": "x",
      "mesos-slave/attributes/none": "\n",
      "mesos-slave/resources/cpus": "4\n",
      "mesos-slave/resources/ports": "[31000-32000]\n",
    });
    const read = mesosSettings("slave", root, env);
    expect(read.args).toContain("--attributes=rack:north;zone:2");
    expect(read.args).toContain("--resources=cpus:4;ports:[31000-32000]");
    expect(read.skipped).toEqual([join(root, "mesos-slave/attributes/old~")]);
  });

  test("ignores whitespace, carriage returns and a byte-order mark, and follows symlinks", () => {
    files({
      "mesos/zk": "\ufeff zk://a:2181/mesos \r\n",
      "default/mesos": "CLUSTER=shop\r\n\r\nexport MESOS_HOSTNAME=h\r\n",
      there: "7000\n",
    });
    mkdirSync(join(root, "mesos-master"));
    symlinkSync(join(root, "there"), join(root, "mesos-master/port"));
    expect(args("master", root, env)).toEqual(["--zk=zk://a:2181/mesos", "--cluster=shop", "--port=7000"]);
    expect(mesosSettings("master", root, env).env).toMatchObject({ MESOS_HOSTNAME: "h" });
  });

  test.each(["zk~", ".zk.swp", "#zk#", "zk.dpkg-old", "zk.dpkg-dist", "zk.rpmnew", "zk.bak", "zk.orig"])(
    "skips %s and logs it",
    (name) => {
      files({ [`mesos-master/${name}`]: "zk://old:2181/mesos\n" });
      expect(args("master", root, env)).toEqual([]);
      expect(settingsLine(mesosSettings("master", root, env), root)).toContain(`skipped: ${join(root, "mesos-master", name)}`);
    },
  );

  test("the command line overrides a flag's file, which overrides its variable, and the log names the source", () => {
    files({ "default/mesos-master": "PORT=1\nIP=10.0.0.1\n", "mesos-master/port": "2\n", "mesos-master/?hostname_lookup": "" });
    expect(args("master", root, env)).toEqual(["--ip=10.0.0.1", "--port=2", "--hostname_lookup"]);
    const line = settingsLine(mesosSettings("master", root, env), root);
    expect(line).toContain(`--port from ${root}/mesos-master/port`);
    expect(line).toContain(`--ip from IP in ${root}/default/mesos-master`);
    expect(args("master", root, env, ["--port=3", "--no-hostname_lookup"])).toEqual(["--ip=10.0.0.1"]);
  });

  test("rejects a variable file that the shell cannot read, and warns about a failed command in one", () => {
    files({ "default/mesos": "IP=`cat /nowhere/ip`\nPORT=7\n" });
    expect(mesosSettings("master", root, env)).toMatchObject({
      args: expect.arrayContaining(["--port=7"]),
      warnings: [expect.stringMatching(/default\/mesos: .*\/nowhere\/ip/)],
    });
    for (const text of ["if true\n", "exit 3\n"]) {
      files({ "default/mesos": text });
      expect(() => mesosSettings("master", root, env)).toThrow(/cannot read .*default\/mesos: /);
    }
  });
});

describe("Marathon", () => {
  test("finds masters and ZooKeeper in /etc/mesos/zk, unless they are given", () => {
    files({ "mesos/zk": "zk://u:p@a:2181,b:2181/mesos\n" });
    expect(marathonSettings(root, env).env).toEqual({
      MARATHON_MASTER: "zk://u:p@a:2181,b:2181/mesos",
      MARATHON_ZK: "zk://u:p@a:2181,b:2181/marathon",
    });
    files({ "marathon/conf/master": "h:5050\n", "default/marathon": "MARATHON_zk=zk://c:2181/x\n" });
    expect(marathonSettings(root, env).env).toEqual({ MARATHON_MASTER: "h:5050", MARATHON_zk: "zk://c:2181/x" });
  });

  test("does not use a master address as the ZooKeeper address", () => {
    files({ "mesos/zk": "h:5050\n" });
    expect(marathonSettings(root, env).env).toEqual({ MARATHON_MASTER: "h:5050" });
  });

  test("variables override files, and a file that matches no flag causes a warning", () => {
    files({
      "marathon/conf/http_port": "1\n",
      "marathon/conf/hostname": "h\r\n",
      "marathon/conf/?disable_ha": "",
      "marathon/conf/?no-logger": "",
      "marathon/conf/htpp_port": "9",
      "default/marathon": 'export MARATHON_HTTP_PORT="2"\n',
    });
    const read = marathonSettings(root, { ...env, MARATHON_HOSTNAME: "typed" });
    expect(read.env).toEqual({ MARATHON_HTTP_PORT: "2", MARATHON_DISABLE_HA: "" });
    expect(read.warnings).toEqual([`${root}/marathon/conf/htpp_port is ignored: Marathon has no flag --htpp_port`]);
  });
});

test.each([
  ["-n 8192", ["--nofile=8192:8192"]],
  ["-Sn 8192 -c unlimited", ["--nofile=8192:", "--core=unlimited:unlimited"]],
  ["-Hl 64", ["--memlock=:65536"]],
  ["", []],
  ["8192", undefined],
  ["-x 1", undefined],
  ["-n 8192; reboot", undefined],
])("ulimit %s", (text, expected) => expect(prlimitArguments(text)).toEqual(expected));
