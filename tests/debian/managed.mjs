// Prepares the virtual machine for `mesolite init`.
import { readdirSync, rmSync } from "node:fs";
import { eventually, run } from "./machine.mjs";

export const ip = "192.0.2.10";
const dir = "/var/lib/mesolite/machine";
const classicUnits = ["mesos-master.service", "marathon.service", "mesos-slave.service"];

// The emulated CPU is too slow for the default timeouts. For example, the agent needs over a minute to restart.
export const slowFlags = [
  "--master.zk_session_timeout=60secs",
  "--marathon.zk_session_timeout=60000",
  "--agent_ping_timeout=30secs",
  "--master.agent_reregister_timeout=5mins",
];

export const installedUnits = () => readdirSync("/etc/systemd/system").filter((name) => /^mesolite(@.*)?\.service$/.test(name));
export const packageDir = () => `${run("npm", "root", "--global").trim()}/mesolite`;

/** The virtual machine has no network card, so a virtual one provides its only address until the check `t` finishes. */
export function addAddress(t) {
  run("ip", "link", "add", "lan0", "type", "veth", "peer", "name", "lan1");
  t.after(() => run("ip", "link", "delete", "lan0"));
  run("ip", "address", "add", `${ip}/24`, "dev", "lan0");
  for (const name of ["lan0", "lan1"]) run("ip", "link", "set", name, "up");
}

/** Replaces the classic units with the machine of `init` until the check `t` finishes. */
export function disableClassicUnits(t) {
  run("systemctl", "disable", "--now", ...classicUnits);
  t.after(async () => {
    if (installedUnits().length > 0) {
      console.log(run("journalctl", "--no-pager", "--lines=150", "--unit=mesolite*"));
      run("mesolite", "leave", "--force", "--yes");
    }
    rmSync(dir, { recursive: true, force: true });
    run("systemctl", "enable", "--now", ...classicUnits.map((unit) => `${packageDir()}/systemd/${unit}`));
    await eventually("the classic agent responds", async () => (await fetch("http://localhost:5051/health")).ok || undefined);
  });
}
