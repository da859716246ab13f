import { expect } from "vitest";
import { parseInitOutput } from "../../support/machines/cluster-machines.ts";
import { laterPackage } from "../../support/machines/later-package.ts";
import { addUser, asAdmin, logIn, on, poll, provision, runningIds, step, warnings } from "../cluster.ts";
import { expectDaemonsWithoutRoot } from "../daemon-users.ts";
import { composeFile, expectPrivate } from "../shop.ts";

/** The shared cluster comes from the last release, so one more machine runs the current `init`. */
export function newCluster(): void {
  step("init and doctor print the firewall rules that containers lack, and those rules work", async () => {
    await Promise.all([on.rescue.powerOff(), on.worker.powerOff(), on.laptop.install(), provision(on.solo)]);
    await on.solo.run("ufw show added | sed -n '/docker0/ s/^ufw/ufw delete/p' | sh -e");
    await on.solo.setUp("init");
    await on.solo.member?.waitForOutput("Containers cannot");
    const { login, password } = parseInitOutput(on.solo.member?.output() ?? "");
    await logIn(`${login} --name solo`, "admin", password);
    await addUser("sam", "--role deployer --group /shop", login, "solo");
    const report = await on.laptop.attempt("mesolite doctor");
    expect(report).toEqual({ status: 1, output: expect.stringContaining("Containers cannot") });
    await on.solo.run((report.output.match(/ufw allow .*/g) ?? []).join("\n"));
    await poll(() => asAdmin("doctor")).toContain("Containers reach DNS and virtual IPs");
  });

  step("a deployer runs the Compose project there with the images' own users, closed to the laptop", async () => {
    const asSam = (words: string): Promise<string> => on.laptop.run(`MESOLITE_CONTEXT=sam mesolite ${words}`);
    on.laptop.write("compose.yaml", composeFile.replaceAll(/^ *(x-mesolite: \{ )?user: .*\n/gm, ""));
    await asSam("apply compose.yaml --timeout 150secs");
    await poll(() => asSam("exec /shop/client -- pg_isready -h db")).toContain("accepting connections");
    await expectPrivate(on.solo);
    await expectDaemonsWithoutRoot(on.solo);
    expect((await on.solo.attempt("pg_isready -t 2 -h $(dig +short @198.18.0.1 db.shop.mesolite.internal)")).output).toMatch(
      /^198\.18\..* no response/,
    );
    await poll(warnings).toBe("");
  });

  step("only the administrator can upgrade it from the laptop, which is audited and keeps every task", async () => {
    on.laptop.write("next.tgz", await laterPackage("99.0.0"));
    const before = await runningIds();
    const refused = await on.laptop.attempt("MESOLITE_CONTEXT=sam mesolite cluster upgrade next.tgz --yes");
    expect(refused).toEqual({ status: 1, output: expect.stringContaining("admin") });
    expect(await asAdmin("cluster upgrade next.tgz --yes")).toContain("Upgraded 1 machine to 99.0.0");
    expect(await on.solo.run("mesolite --version")).toContain("99.0.0");
    expect(await on.solo.run(`cat ${on.solo.dir}/log/*audit*`)).toMatch(/admin.*"upgrade to 99\.0\.0/);
    await poll(runningIds).toEqual(before);
  });

  step("leave removes the network from the machine and from Docker", async () => {
    await on.solo.run("mesolite leave --force --yes");
    expect(await on.solo.run("ip link; nft list tables; iptables -S; docker network ls")).not.toContain("mesolite");
  });
}
