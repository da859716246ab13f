import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { LaunchHelper } from "./launch-helper.ts";
import { readProcess } from "./process-table.ts";

const polling = { timeout: 20_000 };

describe("the launch helper", () => {
  let directory: string;
  let helper: LaunchHelper;
  let logged: string[];
  let count = 0;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "mesolite helper's "));
    logged = [];
    helper = new LaunchHelper({ onLost: () => {}, log: (message) => logged.push(message) });
  });

  afterEach(() => {
    helper.close();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Submits a script immediately, and resolves with its output. */
  function outputOf(code: string): Promise<string> {
    const file = join(directory, `script é ${count++}`);
    writeFileSync(file, `output=$(${code}); echo "$output" > "$0.part"; mv "$0.part" "$0.output"`);
    helper.run(file);
    return vi.waitFor(() => readFileSync(`${file}.output`, "utf8").trim(), polling);
  }

  test("runs a script as a session leader, with /dev/null as its standard streams", async () => {
    const [pid, session, ...streams] = (
      await outputOf("cut -d ' ' -f 1,6 /proc/$$/stat; readlink /proc/$$/fd/0 /proc/$$/fd/1 /proc/$$/fd/2")
    ).split(/\s/);
    expect(session).toBe(pid);
    expect(streams).toEqual(["/dev/null", "/dev/null", "/dev/null"]);
  });

  test("passes on no ignored or blocked signals, also after it has been executed again", async () => {
    const masks = "grep -E '^Sig(Blk|Ign)' /proc/self/status";
    const none = /^SigBlk:\s+0+\nSigIgn:\s+0+$/;
    expect(await outputOf(masks)).toMatch(none);
    helper.reexecute("env");
    expect(await outputOf(masks)).toMatch(none);
  });

  test("leaves no zombie", async () => {
    const pid = Number(await outputOf("echo $$"));
    await vi.waitFor(() => expect(readProcess(pid)?.parent).not.toBe(helper.pid), polling);
  });

  test("keeps its pid and its queue when it is executed again, even if the queue is longer than one read", async () => {
    const { pid } = helper;
    const many = (): Promise<string>[] => Array.from({ length: 100 }, () => outputOf("echo ${MOVED-no}"));
    const before = many();
    helper.reexecute(`env PADDING=${"x".repeat(10_000)} MOVED=yes`);
    const after = many();
    expect(new Set(await Promise.all(before))).toEqual(new Set(["no"]));
    expect(new Set(await Promise.all(after))).toEqual(new Set(["yes"]));
    expect([helper.pid, logged]).toEqual([pid, []]);
  }, 30_000);

  test("logs a wrapper that fails, and keeps running scripts", async () => {
    helper.reexecute("/no/such/wrapper");
    expect(await outputOf("echo still")).toBe("still");
    await vi.waitFor(() => expect(logged.join()).toContain("/no/such/wrapper"), polling);
  });

  test("exits when its input closes", async () => {
    await outputOf("true");
    helper.close();
    await vi.waitFor(() => expect(existsSync(`/proc/${helper.pid}`)).toBe(false), polling);
  });
});
