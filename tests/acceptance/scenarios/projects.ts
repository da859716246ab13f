import { expect } from "vitest";
import { fillLogin, openBrowserOn } from "../../ui/pages.ts";
import { addressOf, addUser, engineOfLaptop, on, passwords, poll, runningTasks, step, welcome } from "../cluster.ts";
import { importBoxImage } from "../images.ts";

const files = {
  "compose.yaml": `services:
  web:
    build: .
    stop_signal: SIGKILL
    environment: { PAYMENT_KEY: "\${PAYMENT_KEY:?}" }
    x-mesolite: { constraints: [[machine, IS, "\${MACHINE:-a}"]] }
`,
  "preview.yaml": `services: { web: { volumes: [data:/data], secrets: [key] } }
volumes: { data: }
secrets: { key: { environment: PAYMENT_KEY } }
`,
  Dockerfile: `FROM box:debian
CMD ["sh", "-c", "echo order $(cat /version) paid with $PAYMENT_KEY; exec sleep 9999"]
COPY version /
`,
  version: "one",
};

const asOlga = (lines: string): Promise<string> => on.laptop.run(`cd store; export MESOLITE_CONTEXT=olga\n${lines}`);
const inCi = (lines: string): string => `cd store; export MESOLITE_CONTEXT=ci\n${lines}`;

/** Needs the machines a, b and c. Leaves no task. */
export function projects(): void {
  step("CI with a limited token and no .env makes a preview, and can neither change nor read production", async () => {
    importBoxImage(await engineOfLaptop());
    await addUser("olga", "--role deployer --group /acme");
    for (const [name, text] of Object.entries(files)) on.laptop.write(`store/${name}`, text);
    const { token } = JSON.parse(await asOlga("mesolite token create previews --projects 'store-pr-*' --json"));
    await asOlga(`git init -qb main; git add .; git -c user.name=test -c user.email=test@example.com commit -qm one
      echo PAYMENT_KEY=live | mesolite env import -; printf test | mesolite env set PAYMENT_KEY -p 'store-*'; mesolite apply`);
    await on.laptop.run(`MESOLITE_TOKEN=${token} ${welcome.login} --name ci; mesolite context use admin`);
    await on.laptop.run(inCi("mesolite apply -f compose.yaml -f preview.yaml -p store-pr-7 --expires 3d"));
    await poll(() => on.laptop.run(inCi("mesolite logs --project-name store-pr-7 --since 1h"))).toContain(
      "order one paid with test",
    );
    for (const words of [
      "remove -r /acme/store --yes",
      "env get PAYMENT_KEY",
      "env set A=1 -p 'store-pr-*'",
      "logs /acme/store/web --since 1h",
    ])
      expect(await on.laptop.attempt(inCi(`mesolite ${words}`)), words).toEqual({
        status: 1,
        output: expect.not.stringContaining("live"),
      });
  });

  step("the preview expires with its volume and its secret", async () => {
    const listings = (): Promise<string> => asOlga("mesolite volumes --json; mesolite secret list --json");
    expect(await listings()).toMatch(/store-pr-7\/data[^]*store-pr-7\/key/);
    await on.laptop.run(inCi("mesolite apply -f compose.yaml -f preview.yaml -p store-pr-7 --expires 5s"));
    await poll(listings).not.toContain("store-pr-7");
    expect(await runningTasks("/acme")).toHaveLength(1);
  });

  step("a deployer promotes the image that staging has tested, although the checkout has changed", async () => {
    await asOlga(`echo two > version; mesolite apply -p store-staging; echo three > version
      MACHINE=b mesolite apply --images-from /acme/store-staging; MACHINE=c mesolite apply; mesolite start`);
    await poll(() => asOlga("mesolite logs --since 1h --grep order")).toMatch(
      /one paid with live[^]*two paid with live[^]*three paid/,
    );
  });

  step("in the browser, the deployer finds a line from two releases ago on another machine, and stops the project", async () => {
    await using browser = await openBrowserOn(on.laptop);
    const { page } = browser;
    await page.goto(`https://${addressOf("b")}:8443`);
    await fillLogin(page, "olga", passwords.get("olga")!);
    await page.getByRole("table", { name: "Projects" }).getByRole("link").first().click();
    await page.getByText(/^Release 3 [\da-f]{7} · main · with changes/).waitFor();
    await page.getByRole("link", { name: "Logs" }).click();
    await page.getByRole("searchbox").fill("ORDER o.e");
    await page.getByRole("button", { name: "Search" }).click();
    await poll(() => page.getByRole("region", { name: "/acme/store" }).innerText()).toMatch(
      /^.* web \S+ a order one paid with live\s*$/,
    );
    await page.getByRole("button", { name: "Stop" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Stop" }).click();
    await page.getByText("Stopped", { exact: true }).waitFor();
    await asOlga("mesolite remove -r /acme/store --yes; mesolite remove -r /acme/store-staging --yes");
  });
}
