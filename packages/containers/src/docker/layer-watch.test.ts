import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findLayerData } from "./find-layer-data.ts";
import { LayerWatch } from "./layer-watch.ts";

const mib = 2 ** 20;

function layer(files: Record<string, number>): string {
  const root = mkdtempSync(`${tmpdir()}/layer-`);
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, bytes] of Object.entries(files)) {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, Buffer.alloc(bytes));
  }
  return root;
}

test.each([
  ["/var/www/uploads", { "/var/www/uploads/2026/12/a.jpg": mib, "/var/www/config.php": 9, "/tmp/x": 2 * mib }],
  ["/app/db", { "/app/db/site.sqlite3": 4096 }],
  ["/srv/notes", Object.fromEntries(Array.from({ length: 21 }, (_, i) => [`/srv/notes/${i}.md`, 9]))],
  ["/data", { "/data/left/x": mib, "/data/right/x": mib }],
  [undefined, { "/app/state.json": 900 }],
  [undefined, { "/var/cache/nginx/x": mib, "/root/.cache/x": mib, "/app/__pycache__/x": mib, "/app/client_temp/x": mib }],
  [undefined, { "/var/log/x": mib, "/app/app.log.1": mib, "/usr/lib/x": mib, "/app/node_modules/x": mib }],
])("finds %s in layer %#", async (expected, files) => {
  expect(await findLayerData(layer(files), 0)).toBe(expected);
});

test("ignores links, a missing layer, and the files of the container's start", async () => {
  const [full, linked] = [layer({ "/data/x": mib }), layer({})];
  symlinkSync(`${full}/data`, `${linked}/data`);
  const found = [findLayerData(linked, 0), findLayerData(`${full}/none`, 0), findLayerData(full, Date.now() + 1_000)];
  expect(await Promise.all(found)).toEqual([undefined, undefined, undefined]);
});

test("reports data that stays, withdraws the report, and does not search an unchanged layer", async () => {
  const [full, empty] = [layer({ "/data/x": mib }), layer({})];
  const log: string[] = [];
  let [dir, minute] = [empty, 0];
  const watch = new LayerWatch(
    async () => (log.push(`${minute}`), dir),
    (directory) => log.push(directory ?? "gone"),
  );
  for (dir of [full, full, empty, empty, full, full, full, empty, empty]) {
    await watch.measured(dir === full ? mib : 0, 0, minute * 60_000);
    minute++;
  }
  expect(log.join(" ")).toBe("1 2 4 5 /data 7 8 gone");
});
