/** Tests the addresses and the traffic of a service in a real browser, against a cluster with a proxy. */
import { get } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { checkAppearance } from "./appearance.ts";
import { startApps, startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

/** Never finishes its response to /slow. */
const server = `require("http").createServer((q, r) => (q.url === "/slow" ? r.write("…") : r.end("shop"))).listen(process.env.PORT0, "127.0.0.1")`;

test("the page of an app links to its address, and shows its problems and a draining instance", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster(["--no-dns"], { withServiceDiscovery: true });
  await using browser = await openBrowser();
  const { page, errors } = browser;
  const app = {
    id: "/shop/web",
    cmd: `exec ${process.execPath} -e "$SERVER"`,
    env: { SERVER: server },
    instances: 2,
    cpus: 0.1,
    mem: 64,
    healthChecks: [{ protocol: "HTTP", intervalSeconds: 2, timeoutSeconds: 1 }],
    expose: [{ host: "shop.localhost" }, { host: "admin.localhost", group: "internal" }],
    drainSeconds: 300,
  };
  await startApps(cluster.marathonUrl, [app]);
  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fshop%2Fweb`);
  const addresses = page.getByRole("region", { name: "Addresses" });
  const instances = page.getByRole("table", { name: "Instances" });
  await addresses
    .getByRole("status")
    .getByText(/proxy.*internal/i)
    .waitFor();
  await addresses.getByText("(no proxy serves it)").waitFor();
  await instances.getByText("50 %").nth(1).waitFor();
  const link = addresses.getByRole("link", { name: /^http:\/\/shop\.localhost:\d+/ });
  const [opened] = await Promise.all([page.waitForEvent("popup"), link.click()]);
  await opened.getByText("shop").waitFor();
  const { host, port } = new URL(opened.url());
  await opened.close();

  const network = page.getByRole("region", { name: "Network" });
  await network.getByText("mesolite port-forward /shop/web").waitFor();
  await network.getByLabel("Connect to").fill(`127.0.0.1:${port}`);
  await network.getByRole("button", { name: "Test connection" }).click();
  await network.getByText(`The connection to 127.0.0.1:${port} works.`).waitFor();

  // Requests in flight keep the instance that the scale-down stops in the state "draining".
  const slow = Array.from({ length: 8 }, () =>
    get({ host: "127.0.0.1", port, path: "/slow", headers: { host } }).on("error", () => {}),
  );
  const abort = (): void => slow.forEach((request) => request.destroy());
  onTestFinished(abort);
  await Promise.all(slow.map((request) => new Promise((resolve) => request.once("response", resolve))));
  await json(`${cluster.marathonUrl}/v2/apps//shop/web?force=true`, { method: "PUT", body: { instances: 1 } });
  const draining = instances.getByText("Draining", { exact: true });
  await draining.waitFor();
  await instances.getByText("100 %").waitFor();
  expect(await checkAppearance(page, "addresses", draining)).toEqual([]);
  abort();
  await draining.waitFor({ state: "detached" });
  expect(errors).toEqual([]);
});
