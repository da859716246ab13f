// @module-tag slow
// Logins on a cluster from `mesolite init`, with a real browser, OpenID provider and ACME server.
import { createServer } from "node:https";
import { text } from "node:stream/consumers";
import { Provider } from "oidc-provider";
import { describe, expect, test } from "vitest";
import { openTestMachines, parseInitOutput, type TestMachine } from "../support/machines/cluster-machines.ts";
import { listenOn } from "../support/machines/listen-on.ts";
import { onMachineWith } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import { testCa, testPem } from "../support/test-certificates.ts";
import { checkAppearance } from "./appearance.ts";
import { fillLogin, openBrowserOn, useTerminal } from "./pages.ts";

const [host, issuer] = ["ui.localhost", "https://127.0.0.1:9000"];
const pem = testPem(["127.0.0.1"]);
const provider = createServer({ cert: pem, key: pem });
const groups = { ann: ["developers"], eve: ["sales"] };
const slowly = { interval: 1_000, timeout: 90_000 };
const { beforeAll, afterAll } = onMachineWith("root", "netns", "cgroups", "zookeeper", "chromium", "pebble");
let a: TestMachine, b: TestMachine, url: string, login: string, password: string, masterToken: string;
let close: (() => Promise<void>) | undefined;

const asUser = (name: string, lines: string) => `export XDG_CONFIG_HOME=$PWD/${name}; ${lines}`;
const statusOf = (words: string, path = "/v2/apps") => a.run(`curl -ks -o /dev/null -w '%{http_code}' ${words} ${url}${path}`);

beforeAll(async () => {
  const scratch = scratchDir("login");
  const machines = await openTestMachines({ directory: scratch.path, names: ["a", "b"] });
  close = () => machines.close().then(scratch.remove);
  ({ a, b } = machines.byName);
  url = `https://${a.ip}:8443`;
  await a.install();
  a.write("test.pem", pem);
  a.write("test-ca.pem", testCa.certificate);
  const addresses = { listenAddress: "127.0.0.1:14000", managementListenAddress: "127.0.0.1:15000", httpPort: 80, tlsPort: 443 };
  a.write("pebble.json", JSON.stringify({ pebble: { ...addresses, certificate: "test.pem", privateKey: "test.pem" } }));
  a.start(`echo 127.0.0.1 ${host} >> /etc/hosts; PEBBLE_VA_NOSLEEP=1 exec pebble -config pebble.json`);
  const acme = `--marathon.acme_directory=https://127.0.0.1:14000/dir --marathon.acme_ca_file=${a.home}/test-ca.pem`;
  ({ login, password, masterToken } = parseInitOutput(await a.setUp("init", acme)));
  await a.run(
    `mesolite team add shop; echo '{"id":"/shop/web","cmd":"echo open; sleep 9000","cpus":0.1,"mem":64}' | mesolite apply -`,
  );
  const redirect_uris = [url, `https://${host}`].map((origin) => `${origin}/v2/cluster/sso/callback`);
  const oidc = new Provider(issuer, {
    clients: [
      { client_id: "mesolite", client_secret: "s3cret", redirect_uris, grant_types: ["authorization_code", "refresh_token"] },
    ],
    claims: { email: ["email"], groups: ["groups"] },
    findAccount: (_, sub) =>
      groups[sub] && { accountId: sub, claims: () => ({ sub, email: `${sub}@example.com`, groups: groups[sub] }) },
  });
  await listenOn(a.host, 9000, provider.on("request", oidc.callback()));
}, 400_000);

afterAll(async () => {
  provider.close().closeAllConnections();
  await close?.();
});

async function consent(page, name: string): Promise<void> {
  await page.locator("[name=login]").fill(name);
  await page.locator("[name=password]").fill("any");
  await page.getByRole("button", { name: "Sign-in" }).click();
  await page.getByRole("button", { name: "Continue" }).click();
}

describe("one cluster", { retry: 0, timeout: 300_000 }, () => {
  test("one login opens all pages, files and terminals, until it is revoked", async () => {
    await using browser = await openBrowserOn(a);
    const { page } = browser;
    const prompts: string[] = [];
    page.on("response", (response) => response.headers()["www-authenticate"] && prompts.push(response.url()));
    const follow = (name: string) => page.getByRole("link", { name }).first().click();
    await page.goto(url);
    await fillLogin(page, "admin", "wrong");
    const problems = [...(await checkAppearance(page, "login", page.getByText("The user name or the password is wrong")))];
    await fillLogin(page, "admin", password);
    await useTerminal(page, "/shop/web");
    expect(page.url()).toContain(`${url}/ui/cluster#`);
    await page.goBack();
    const [download] = await Promise.all([page.waitForEvent("download"), follow("Download")]);
    expect(await text(await download.createReadStream())).toContain("open");

    await follow("Settings");
    await follow("Notifications");
    await page.getByRole("button", { name: "Add channel" }).click();
    await page.getByLabel("URL").fill("http://127.0.0.1:9/hook");
    await page.getByRole("dialog").getByRole("button", { name: "Add channel" }).click();
    expect(await page.getByLabel("Signing secret").inputValue()).toMatch(/^whsec_/);
    await page.getByRole("button", { name: "Done" }).click();
    await page.getByRole("button", { name: "Test" }).click();
    problems.push(...(await checkAppearance(page, "notifications", page.getByText("Failing"))));
    await follow("Access");
    await page.getByRole("button", { name: "Create token" }).click();
    await page.getByRole("dialog").getByLabel("Name").fill("nightly");
    await page.getByRole("dialog").getByLabel("Team").fill("shop");
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await page.getByRole("button", { name: "Done" }).click();
    const other = await a.json<{ id: string }>(
      `curl -ks -u admin:${password} --json '{"client":"cli"}' ${url}/v2/cluster/sessions`,
    );
    await page.getByRole("button", { name: other.id }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Revoke" }).click();
    problems.push(...(await checkAppearance(page, "access", page.getByText("still working: token nightly"))));
    await follow("Overview");
    problems.push(...(await checkAppearance(page, "one-overview", page.getByText("Notifications to cluster-json are failing"))));
    await follow("Machines");
    await follow("Resources and tasks");
    problems.push(...(await checkAppearance(page, "one-machines", page.getByRole("table"))));

    // An app on another port of the host gets the cookie.
    const [{ name, value }] = await page.context().cookies(url);
    expect(await statusOf(`-b '${name}=${value}' -H 'X-Mesolite-Session: none'`)).toBe("401");
    const [{ id }] = await a.json<{ id: string }[]>("mesolite session list --json");
    expect(await a.run(`mesolite session revoke ${id}`)).toMatch(/Revoked the token nightly.*notify remove cluster-json/s);
    await page.getByText("Your session has ended").waitFor();
    await fillLogin(page, "admin", password);
    await page.getByRole("button", { name: "Log out" }).click();
    await page.getByLabel("Password").waitFor();
    expect(await a.json("mesolite session list --json")).toEqual([]);
    expect([...problems, ...prompts]).toEqual([]);
    for (const path of ["/mesos/state", "/ui/../v2/apps", "/web-certificate"])
      expect(await statusOf("--path-as-is", path)).toBe("401");
  });

  test("a token deploys only for its team, and ends with its expiry or its creator", async () => {
    const dana = await a.json<{ password: string }>("mesolite user add dana --group /shop --json");
    await a.run(asUser("dana", `echo ${dana.password} | ${login} --user dana --password-stdin`));
    const create = async (words: string) => (await a.run(asUser("dana", `mesolite token create ${words} 2> /dev/null`))).trim();
    const token = await create("ci");
    const deploy = (id: string) => asUser("ci", `echo '{"id":"${id}","cmd":"true","instances":0}' | mesolite apply -`);
    expect(await a.run(asUser("ci", `MESOLITE_TOKEN=${token} ${login}; mesolite exec /shop/web -- echo inside`))).toContain(
      "inside",
    );
    await a.run(deploy("/shop/new"));
    await expect(a.run(deploy("/bank/new"))).rejects.toThrow("token/ci");
    expect(await a.run("mesolite token list")).toMatch(/^ci +shop +dana +in .* ago$/m);
    const brief = await create("brief --expires 8s");
    const asBearer = (one: string) => statusOf(`-H 'Authorization: Bearer ${one}'`);
    expect([await asBearer(brief), await asBearer(token)]).toEqual(["200", "200"]);
    await expect.poll(() => asBearer(brief), slowly).toBe("401");
    await statusOf(`-H 'Authorization: Bearer ${token}' --json '{"id":"/shop/audited","cmd":"true","instances":0}'`);
    expect(await a.run(`cat ${a.dir}/log/*-audit.log`)).toContain(
      '"by":"token/ci","did":"POST /v2/apps","status":201,"on":["/shop/audited"]',
    );
    await a.run("mesolite user remove dana");
    expect(await asBearer(token)).toBe("401");
  });

  test("the public host name gets a certificate, which a standby has and a proxy does not", async () => {
    await a.run(`mesolite config set proxy.web_host=${host}; curl -ks https://127.0.0.1:15000/roots/0 > root.pem`);
    const get = (words: string) => a.run(`curl -fsSL --cacert root.pem ${words}`);
    await expect.poll(() => get(`http://${host}`), slowly).toContain("data-gateway");
    expect(await a.run(`cat ${a.dir}/proxy/certificates/*`)).not.toContain("PRIVATE KEY");
    await b.install();
    await b.setUp(`join ${masterToken}`);
    await expect
      .poll(() => get(`--connect-to ::${b.ip}:8443 -u admin:${password} https://${host}/mesos/state`), slowly)
      .toContain("shop_web");
  });

  test("the audit logs have the client's address behind a proxy and a standby, whatever its headers say", async () => {
    const headers = "-H 'X-Forwarded-For: 203.0.113.7' -H 'X-Mesolite-Client: 203.0.113.7 00'";
    const curl = `curl -ks -X DELETE -u admin:${password} ${headers}`;
    for (const [name, way, from] of [
      ["relayed", "--interface 127.0.0.9", "127.0.0.9"],
      ["standby", `--connect-to ::${b.ip}:8443`, a.ip],
    ]) {
      const sinceMs = Date.now();
      for (const path of ["v2/apps", "v2/cluster/tokens", "mesos/quota"])
        await a.run(`${curl} ${way} https://${host}/${path}/${name}`);
      const logs = await Promise.all([a, b].map((one) => one.run(`cat ${one.dir}/log/*-audit.log`)));
      const entries = logs
        .join("\n")
        .split("\n")
        .filter((line) => line.includes(`/${name}"`) || line.includes("REMOVE_QUOTA"))
        .map((line) => JSON.parse(line))
        .filter(({ time }) => Date.parse(time) >= sinceMs);
      expect(new Set(entries.map(({ at }) => at)).size).toBe(3);
      expect(entries.filter((entry) => entry.from !== from)).toEqual([]);
    }
  });

  test("single sign-on follows the provider's groups, and the administrator logs in without it", async () => {
    await a.run(
      `mesolite config set login.issuer=${issuer} login.client_secret=s3cret login.issuer_ca="$(cat test-ca.pem)" login.roles=developers=/shop,staff=viewer login.check_seconds=2`,
    );
    await using browser = await openBrowserOn(a);
    const { page } = browser;
    const signOn = () => page.getByRole("button", { name: "single sign-on" }).click();
    await page.goto(`https://${host}/ui/#/jobs`);
    await signOn();
    await consent(page, "eve");
    expect(await checkAppearance(page, "login-sso", page.getByText("none of your groups (sales)"))).toEqual([]);
    await page.context().clearCookies();
    await signOn();
    await consent(page, "ann");
    await page.getByRole("heading", { name: "Jobs" }).waitFor();
    await useTerminal(page, "/shop/web");

    const logInCli = async (words: string) => {
      const cli = a.start(asUser("ann", `NODE_EXTRA_CA_CERTS=root.pem exec mesolite login ${words} --sso`));
      await cli.waitForOutput("state=", 60_000);
      await page.goto(/https:\/\/127\S+/.exec(cli.output())[0]);
      await page.getByRole("button", { name: "Continue" }).click(); // A lasting refresh token needs the person's consent.
      await cli.exited(60_000);
      return cli.output();
    };
    expect(await logInCli(`https://${host}`)).toContain("as ann@example.com (deployer)");
    expect(await a.run(asUser("ann", "mesolite logs /shop/web; mesolite token create anns"))).toContain("open");
    await expect(a.run(asUser("ann", "mesolite user reset"))).rejects.toThrow("cannot have a password");
    const annsToken = () => a.run("mesolite token list");
    groups.ann = [];
    await expect.poll(annsToken, slowly).toMatch(/^anns .* suspended/m);
    groups.ann = ["developers"];
    await expect.poll(annsToken, slowly).not.toContain("suspended");
    delete groups.ann;
    await expect.poll(annsToken, slowly).toMatch(/^anns .* suspended/m);
    await expect(a.run(asUser("ann", "mesolite apps"))).rejects.toThrow("mesolite login");
    groups.ann = ["staff"];
    expect(await logInCli("")).toContain("(viewer)");
    await a.run(asUser("ann", "mesolite logout"));
    expect(await a.run("mesolite session list; mesolite token list")).not.toContain("ann");

    provider.close().closeAllConnections();
    await page.goto(`https://${host}`);
    await signOn();
    await page.getByText("Accounts with a password can still log in").waitFor();
    await fillLogin(page, "admin", password);
    await page.getByRole("button", { name: "Log out" }).waitFor();
  });
});
