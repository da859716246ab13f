import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { onTerminal } from "./on-terminal.ts";
import { commandText, environmentText, unrunnable } from "./launch-script.ts";
import { systemProgram } from "./system-program.ts";

const shell = { kind: "shell", value: "echo hi" } as const;
const paths = { cwd: "/s", stdout: "/s/stdout", stderr: "/s/stderr" };
const user = { name: "u", uid: 7, gid: 8, groups: [8, 9] };

describe("commandText", () => {
  test("switches to numeric ids before the command, running setpriv by absolute path", () => {
    const text = commandText({ command: shell, environment: {}, ...paths, user });
    expect(text).toContain("exec /usr/bin/setpriv --reuid=7 --regid=8 --groups=8,9 -- /bin/sh -c '");
    expect(text.endsWith(`exec "$@"' /bin/sh PATH /bin/sh -c 'echo hi'`)).toBe(true);
  });

  test("opens no task file and exports no task variable before switching users", () => {
    const environment = { LD_PRELOAD: "/s/x.so", "x.y": "2", mesolite_env_0: "3" };
    const text = commandText({ command: shell, environment, ...paths, user });
    const asAgent = text.slice(0, text.indexOf("setpriv"));
    expect(asAgent).not.toMatch(/LD_PRELOAD|x\.y|stdout|stderr/);
    expect(asAgent).toContain("mesolite_env_1=/s/x.so");
    const asUser = text.slice(text.indexOf("setpriv"));
    expect(asUser).not.toContain("x.so"); // Any user can read process arguments.
    expect(asUser).toContain("./stdout");
  });

  test.each([undefined, user])("keeps secrets out of the stored script and out of arguments", (as) => {
    const text = { command: shell, environment: { A: "hunter2" }, secretVariables: ["A"], ...paths, user: as };
    expect(environmentText(text)).toContain("=hunter2");
    const script = commandText({ ...text, environmentFile: "/run/e" });
    expect(script).not.toContain("hunter2");
    expect(script).toContain(`exec 9< /run/e && ${systemProgram("rm")} -f /run/e && . /dev/fd/9`);
    expect(unrunnable(text)).toBeUndefined();
    expect(unrunnable({ ...text, secretVariables: ["x.y"] })).toMatch(/x\.y cannot hold a secret/);
  });

  test("passes variables that are special to the shell through env", () => {
    const text = commandText({
      command: shell,
      environment: { A: "1", IFS: ",", "x.y": "2", BASH_ENV: "/x" },
      ...paths,
      user: undefined,
    });
    expect(text).toMatch(/^export PATH=\S+ A=1$/m);
    expect(text).toContain("exec /usr/bin/env IFS=, x.y=2 BASH_ENV=/x /bin/sh");
  });

  test("runs the `last` line after changing directory", () => {
    const lines = commandText({ command: shell, environment: {}, ...paths, user: undefined }, "echo last").split("\n");
    expect(lines.slice(1, 3)).toEqual(["cd /s || exit 126", "echo last"]);
  });
});

test.each([
  [{ command: { kind: "shell", value: "a\0b" }, environment: {} }, "NUL"],
  [{ command: { kind: "exec", file: "x", argv: ["x", "\0"] }, environment: {} }, "NUL"],
  [{ command: shell, environment: { "a=b": "" } }, '"a=b"'],
  [{ command: shell, environment: { "": "" } }, '""'],
  [{ command: shell, environment: { A: "\0" } }, "A"],
] as const)("rejects %j", (text, part) => {
  expect(unrunnable(text)).toContain(part);
});

test("accepts any other command and environment", () => {
  expect(unrunnable({ command: shell, environment: { "odd.name-1": "\n'\"" } })).toBeUndefined();
});

test("rejects a command and variables that exceed the host's total limit, and reports both sizes", () => {
  const environment = Object.fromEntries(Array.from({ length: 70 }, (_, i) => [`V${i}`, "x".repeat(100_000)]));
  expect(unrunnable({ command: shell, environment })).toMatch(
    /70 environment variables need 70\d{5} bytes, and this machine allows \d+/,
  );
  expect(unrunnable({ command: { kind: "shell", value: "x".repeat(131_072) }, environment: {} })).toMatch(
    /131072 bytes.*128 KiB/,
  );
});

describe("if /bin/sh is bash, a command still gets its own values for variables that bash computes", () => {
  const names = ["RANDOM", "SRANDOM", "SECONDS", "EPOCHSECONDS", "HISTCMD", "FUNCNAME", "DIRSTACK", "OPTERR", "LINENO"];
  const environment = Object.fromEntries(names.map((name) => [name, "given"]));
  const command = { kind: "exec", file: "printenv", argv: ["printenv", ...names] } as const;
  const expected = "given\n".repeat(names.length);
  const inBash = (text: string, env = {}): string =>
    execFileSync(systemProgram("bash"), ["--norc", "--posix", "-c", text], { encoding: "utf8", env });

  test("as the agent's user", () => {
    expect(inBash(commandText({ command, environment, cwd: "/" }))).toBe(expected);
  });

  test("after switching users", () => {
    // Only root can run setpriv, and the second shell must be bash too.
    const text = commandText({ command, environment, cwd: "/", user }).replace(/\S*setpriv .* -- \/bin\/sh/, "bash --posix");
    expect(inBash(text)).toBe(expected);
  });

  test("on a terminal", () => {
    const { command: script } = onTerminal({ command, environment }, { rows: 0, columns: 0 });
    expect(inBash(script.kind === "exec" ? (script.argv.at(-2) ?? "") : "", environment)).toBe(expected);
  });
});
