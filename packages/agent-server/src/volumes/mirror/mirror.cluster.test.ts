import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, type TestContext, test } from "vitest";
import { need } from "../../../../../tests/support/needs.ts";
import { scratchDir } from "../../../../../tests/support/scratch.ts";
import { recentSeconds } from "../copy/change-tracking.ts";
import { type Mirror, mirrorDirectories } from "./mirror.ts";

const { signal } = new AbortController();
const setAttribute = (path: string): string => `python3 -c 'import os; os.setxattr("${path}", "user.a", b"1")'`;

function setUp(context: TestContext, clones: boolean) {
  need(context, "root");
  const scratch = scratchDir("mirror");
  const root = `${scratch.path}/disk`;
  const sh = (script: string, cwd = `${root}/from`): string => execFileSync("bash", ["-ec", script], { cwd, encoding: "latin1" });
  sh(
    `mkdir disk; ${clones ? "truncate -s 1G xfs; mkfs.xfs -q xfs; mount -o loop xfs disk;" : ""} mkdir disk/{from,to}`,
    scratch.path,
  );
  context.onTestFinished(() => {
    if (clones) sh("umount --lazy disk", scratch.path);
    scratch.remove();
  });
  const copy = async (use: (mirror: Mirror) => Promise<void>): Promise<string> =>
    (await mirrorDirectories([{ path: `${root}/from`, clones }], `${root}/to`, signal, use))[0];
  return { root, sh, copy };
}

test.concurrent.for([false, true])("the copy is exact after every kind of change (clones: %s)", async (clones, context) => {
  const { root, sh, copy } = setUp(context, clones);
  sh(`mkdir -p a/deep b gone/deep becomes-{file,link} quiet ../secret; echo secret > ../secret/file; chmod 555 quiet
    for f in a/deep/f a/f b/f gone/deep/f becomes-{file,link}/file quiet/f becomes-dir small owner mapped-small '#x' $'\\xff\\n'; do echo "$f 1234" > "$f"; done
    for f in shrinks grows zeroed; do head -c 17000001 /dev/urandom > $f; done
    for f in large renamed mapped quiet/large; do head -c 1100000 /dev/urandom > $f; done
    truncate -s 50M sparse; echo x > one; ln one two; ln one three; ln -s one link; mkfifo fifo; mknod null c 1 3
    touch -r a/f b/f; ${setAttribute("a")}; ${setAttribute("large")}; ${setAttribute("quiet/large")}`);
  const writer = `import mmap, os, sys
maps = [mmap.mmap(os.open(name, os.O_RDWR), 1) for name in ("mapped", "mapped-small")]
for line in sys.stdin:
    for one in maps: one[0] = int(line)
    print(flush=True)`;
  const python = spawn("python3", ["-c", writer], { cwd: `${root}/from` });
  context.onTestFinished(() => void python.kill());
  const writeMapped = (value: number) => (python.stdin.write(`${value}\n`), once(python.stdout, "data"));
  const path = await copy(async (mirror) => {
    await writeMapped(1);
    await sleep(recentSeconds * 1000 + 50); // Newer files are read in every pass.
    await mirror.catchUp(Infinity);
    sh("truncate -s 2000000 shrinks");
    await mirror.catchUp(Infinity);
    await writeMapped(2);
    sh(`mv a c; mv b a; rm -r gone becomes-*; echo > becomes-file; mkdir becomes-dir; ln -s ${root}/secret becomes-link
      for f in small large quiet/f; do touch -r $f ../time; printf '!' 1<> $f; touch -r ../time $f; done
      python3 -c 'import os; os.removexattr("large", "user.a")'
      truncate -s 17000001 shrinks; echo more >> grows; head -c 1M /dev/zero 1<> zeroed; echo x >> sparse; mv renamed c/deep
      cp -p two new; mv new two; ln -sfn two link; chown 7:8 owner large .; chmod 4750 large; ${setAttribute(".")}`);
    await mirror.finish(signal);
  });
  const listing = "find . -printf '%p %y %m %U %G %n %T@ %l\\n' | sort";
  expect(sh(listing, path)).toBe(sh(listing));
  expect(sh(`rsync -aHAXcni --delete ./ ${path}/`)).toBe("");
  expect(Number.parseInt(sh("du -k sparse", path))).toBeLessThan(1024);
});

test("the final pass reads a touched file once, and writes only the changed blocks", async (context) => {
  const { sh, copy } = setUp(context, false);
  sh("head -c 32M /dev/urandom > table");
  await copy(async (mirror) => {
    await mirror.catchUp(Infinity);
    const pid = sh(`pgrep -P $(pgrep -P ${process.pid} -x unshare)`).trim();
    const countersMiB = () =>
      sh(`head -2 /proc/${pid}/io`)
        .match(/\d+/g)!
        .map((bytes) => Number(bytes) / 2 ** 20);
    const before = countersMiB();
    sh("echo changed 1<> table");
    await mirror.finish(signal);
    expect(countersMiB().map((now, index) => Math.floor(now - before[index]))).toEqual([32, 0]);
  });
});
