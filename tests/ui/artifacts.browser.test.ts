/** Tests the artifacts and images pages in a real browser against a real cluster. */
import { hash } from "node:crypto";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { checkAppearance } from "./appearance.ts";
import { startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

test("uploads, downloads and deletes a file, and deletes an image", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/#/artifacts`);
  await page.getByRole("button", { name: "Upload files" }).click();
  const dialog = page.getByRole("dialog");
  await dialog
    .getByLabel("Files", { exact: true })
    .setInputFiles({ name: "words.txt", mimeType: "text/plain", buffer: Buffer.from("hello") });
  await dialog.getByLabel("Directory").fill("/data");
  await dialog.getByRole("button", { name: "Upload", exact: true }).click();
  const row = page.getByRole("table", { name: "Artifacts" }).getByRole("row").filter({ hasText: "1 of 1" });
  const barriers = await checkAppearance(page, "artifacts", row);
  const [download] = await Promise.all([page.waitForEvent("download"), row.getByRole("link").click()]);
  expect(await text(await download.createReadStream())).toBe("hello");
  await row.getByRole("button", { name: "Delete /data/words.txt" }).click();
  await dialog.getByRole("button", { name: "Delete" }).click();
  await page.getByText("There are no artifacts yet").waitFor();

  const layer = hash("sha256", "layer");
  const configs = [JSON.stringify({ os: "linux", architecture: "amd64", rootfs: { diff_ids: [`sha256:${layer}`] } })];
  await fetch(`${cluster.marathonUrl}/v2/artifacts/shop/_blobs/${layer}.gz`, { method: "PUT", body: gzipSync("layer") });
  await fetch(`${cluster.marathonUrl}/v2/images/shop/web:1.4`, { method: "PUT", body: JSON.stringify({ configs }) });
  await page.goto(`${cluster.marathonUrl}/ui/#/images`);
  const image = page.getByRole("table", { name: "Images" }).getByRole("row").filter({ hasText: "Kept" });
  const imageBarriers = await checkAppearance(page, "images", image);
  await image.getByRole("button", { name: "Delete shop/web:1.4" }).click();
  await dialog.getByRole("button", { name: "Delete" }).click();
  await page.getByText("There are no images yet").waitFor();
  expect([barriers, imageBarriers, errors]).toEqual([[], [], []]);
});
