/** Tests the teams page in a real browser, against a real Marathon that forwards to a mock cluster API. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { TeamStatus } from "@mesolite/api";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../support/needs.ts";
import { checkAppearance } from "./appearance.ts";
import { startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

const data = {
  name: "data",
  guarantee: { cpus: 8 },
  limit: { cpus: 32, mem: 65_536 },
  used: { cpus: 3, mem: 6_144 },
  weight: 1,
  preemptible: true,
  runAs: ["nobody"],
  subgroups: {},
  policy: { container_root: true, hosts: ["data.example.com"] },
  members: ["etl", "spark"],
  warnings: [],
} satisfies TeamStatus;
const shop = {
  ...data,
  name: "shop",
  guarantee: {},
  limit: { cpus: 2 },
  preemptible: false,
  warnings: ["The team is above its limit"],
};

test("shows usage against quota, and lets only an administrator change teams", async (context) => {
  need(context, "chromium");
  let role = "admin";
  const writes: string[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      if (request.method !== "GET") writes.push(`${request.method} ${request.url} ${body}`.trim());
      return response.end(JSON.stringify({ role, groups: [], teams: request.url?.endsWith("/teams") ? [data, shop] : [] }));
    });
  });
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  await using cluster = await startCluster(["--no-dns", "--no-proxy", `--marathon.cluster_api=http://127.0.0.1:${port}`]);
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/`);
  await page.getByRole("link", { name: "Teams" }).click();
  const row = page.getByRole("row").filter({ hasText: "3 of 32" });
  await page.getByText("above its limit").waitFor();
  const problems = [...(await checkAppearance(page, "teams", row))];

  const dialog = page.getByRole("dialog");
  const confirm = async (name: string): Promise<void> => {
    await dialog.getByRole("button", { name, exact: true }).click();
    await dialog.waitFor({ state: "hidden" });
  };
  await row.getByRole("button", { name: "Edit" }).click();
  await dialog.getByRole("region", { name: "Limit" }).getByLabel("CPUs").fill("");
  await dialog.getByText("Policy", { exact: true }).click();
  problems.push(...(await checkAppearance(page, "teams-edit", dialog)));
  await dialog.getByLabel("Host names", { exact: true }).fill("");
  await dialog.getByLabel("Host paths", { exact: true }).fill("/a\n/b");
  data.limit = { ...data.limit, gpus: 2 }; // Another administrator
  await confirm("Save");
  await page.getByRole("button", { name: "Add a team" }).click();
  await dialog.getByLabel("Name", { exact: true }).fill("lab");
  await dialog.getByLabel("Preemptible").check();
  await confirm("Add");
  await page.getByRole("button", { name: "Remove shop" }).click();
  await confirm("Remove");
  expect(writes).toEqual([
    'POST /v2/cluster/teams/data {"limit":{"mem":65536,"gpus":2},"policy":{"hosts":null,"host_paths":["/a","/b"]}}',
    'POST /v2/cluster/teams {"name":"lab","preemptible":true}',
    "DELETE /v2/cluster/teams/shop",
  ]);

  role = "deployer";
  await page.reload();
  await row.getByRole("button", { name: "Details" }).click();
  expect(await dialog.getByLabel("Host names", { exact: true }).isDisabled()).toBe(true);
  expect([...problems, ...errors]).toEqual([]);
});
