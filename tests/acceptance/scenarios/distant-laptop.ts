import { expect } from "vitest";
import { testNetwork } from "../../support/machines/cluster-machines.ts";
import { fillLogin, openBrowserOn, useTerminal } from "../../ui/pages.ts";
import { addressOf, applyLines, asAdmin, asDeployer, on, poll, step, waitMs, welcome } from "../cluster.ts";

const app = {
  id: "/shop/far",
  cmd: "echo hello | tee index.html; exec busybox httpd -f -p $PORT0",
  cpus: 0.1,
  mem: 64,
  constraints: [["machine", "IS", "c"]],
  healthChecks: [{ protocol: "HTTP", intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 0 }],
  expose: { host: "*", path: "/index.html" },
};

const framework = `import { isTerminal, MasterClient, Scheduler, task } from "mesolite/sdk";
const scheduler = new Scheduler({
  framework: { name: "distant" },
  queue: true,
  async onUpdate(status) {
    if (!isTerminal(status.state)) return;
    console.log(status.state, status.message, await new MasterClient().taskOutput(scheduler.frameworkId, status));
    void scheduler.teardown();
  },
});
scheduler.submit(task({ name: "answer", command: "echo answer $((6 * 7))", cpus: 0.1, memMiB: 32 }));
await scheduler.start();
`;

async function expectFrameworkToRun(): Promise<void> {
  on.laptop.write("sdk/framework.mjs", framework);
  const output = await on.laptop.run("ln -sfn /run/npm/lib/node_modules sdk; MESOLITE_CONTEXT=ann node sdk/framework.mjs");
  expect(output).toMatch(/TASK_FINISHED[^]*answer 42/);
}

/** In the laptop's own network, a private address of the cluster may belong to another host. */
async function withoutPrivateAddresses(work: () => Promise<void>): Promise<void> {
  await on.laptop.run(`nft 'table ip watch {
    set dialled { type ipv4_addr . inet_service; flags dynamic; }
    chain output { type filter hook output priority filter; ip daddr ${testNetwork}.0/24 add @dialled { ip daddr . th dport }; }
  }'`);
  await work();
  expect(await on.laptop.run("nft list set ip watch dialled; nft delete table ip watch")).not.toContain(testNetwork);
}

/** Needs the masters a, b and c. It must be the last scenario, because machine a stays off. */
export function distantLaptop(): void {
  const publicUrl = /http:\/\/203\.0\.113\.\d+\/index\.html/;

  step("a deployer's commands and the SDK show public addresses, and connect to no private one", () =>
    withoutPrivateAddresses(async () => {
      const [url] = publicUrl.exec(await on.laptop.run(applyLines(app))) ?? [];
      await poll(() => on.laptop.run(`curl -fsS -m 5 ${url}`)).toBe("hello\n");
      for (const command of ["services", "apps", "explain"]) expect(await asDeployer(`${command} ${app.id}`)).toMatch(publicUrl);
      expect(await asDeployer(`exec ${app.id} -- cat index.html`)).toBe("hello\n");
      expect(await asDeployer(`cp ${app.id}:index.html copy; cat copy`)).toContain("hello");
      expect(await asDeployer(`logs ${app.id}`)).toContain("hello");
      expect(await asDeployer("run -- expr 6000 + 42")).toMatch(/^6042$/m);
      expect(await on.laptop.json("mesolite agents --json")).toHaveLength(3);
      await expect(asDeployer("doctor")).rejects.toThrow("'ann' is not authorized for view_flags");
      expect(await asAdmin("doctor")).toContain("the cluster API on 3 machines");
      const forward = on.laptop.start(`exec mesolite port-forward --context ann ${app.id} 9000:default`);
      await forward.waitForOutput("Forwarding 127.0.0.1:9000", waitMs);
      expect(await on.laptop.run("curl -fsS http://127.0.0.1:9000")).toBe("hello\n");
      await forward.stop();
      await expectFrameworkToRun();
    }),
  );

  step("the web UI links to the app, and shows its log, its sandbox and a terminal at the login URL", () =>
    withoutPrivateAddresses(async () => {
      await using browser = await openBrowserOn(on.laptop);
      const { page } = browser;
      await page.goto(`https://${addressOf("b")}:8443`);
      await fillLogin(page, "admin", welcome.password);
      await page.getByRole("link", { name: app.id }).first().click();
      await page.getByRole("link", { name: publicUrl }).first().waitFor();
      const logLink = page.getByRole("link", { name: /^Log and files of / });
      await logLink.waitFor();
      expect(await page.locator(`a[href*="${testNetwork}"]`).allTextContents()).toEqual([]);
      await logLink.click();
      await page.getByRole("region", { name: "file contents" }).getByText("hello").first().waitFor();
      await page.getByText("All files").click();
      await page.getByRole("table", { name: "sandbox files" }).getByText("index.html").waitFor();
      await useTerminal(page, app.id);
    }),
  );

  step("when the machine of the login URL dies, the commands and the SDK use the public address of another master", async () => {
    await on.a.powerOff();
    await poll(() => asDeployer(`exec ${app.id} -- cat index.html`)).toContain("hello\n");
    // Until then, the master may still offer the dead machine.
    await poll(() => asAdmin("agents")).toMatch(/unreachable/i);
    await expectFrameworkToRun();
  });
}
