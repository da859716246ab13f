import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { removeUnusedUploads, withLocalFiles } from "./local-files.ts";
import { oneOffJob } from "./one-off-job.ts";

const jobWith = (...fetch: string[]) => oneOffJob(["true"], "/data", { fetch });

test("leaves URIs and absolute paths to the agent", async () => {
  const job = jobWith("/srv/in.csv", "file:///srv/a", "artifact:///data/b");
  expect(await withLocalFiles(job, "")).toBe(job);
});

test.each([
  [["missing.py"], "no such file on this computer"],
  [["."], "it is a directory"],
  [["package.json", "./package.json"], "another file is also named package.json"],
])("rejects %j before any upload", async (files, message) => {
  await expect(withLocalFiles(jobWith(...files), "")).rejects.toThrow(message);
});

test.each([
  [200, ["/v2/artifacts/u/a-0123abcd/unused"]],
  [403, []],
])("removes only old uploads that are known to be unused, if the job list returns %i", async (status, expected) => {
  const old = ["/u/a-0123abcd/unused", "/u/b-0123abcd/used", "/u/mine/file"].map((path) => ({ path, uploadedAt: new Date(0) }));
  const artifacts = [...old, { path: "/u/c-0123abcd/new", uploadedAt: new Date() }];
  const removed: string[] = [];
  const marathon = await serve(({ method, url = "" }, response) => {
    if (method === "DELETE") removed.push(url);
    if (url.startsWith("/v1/jobs")) response.writeHead(status).end(JSON.stringify([jobWith("artifact:///u/b-0123abcd/used")]));
    else response.end(JSON.stringify({ artifacts }));
  });
  await removeUnusedUploads("/u", marathon);
  expect(removed).toEqual(expected);
});
