import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SshPorts } from "./ssh-ports.ts";

function machineWith(files: Record<string, string>): string {
  const root = mkdtempSync(join(tmpdir(), "ssh-ports-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

const config = "etc/ssh/sshd_config";

test.for<[Record<string, string>, number[]]>([
  [{}, [22]],
  [{ [config]: "#Port 22\n port=2222 # moved\nPort 2200\nPort 99999\nGatewayPorts no" }, [2200, 2222]],
  [{ [config]: "ListenAddress 10.0.0.1:23\nListenAddress [::1]:24\nListenAddress 2001:470::25" }, [22, 23, 24]],
  [{ [config]: "Include /etc/ssh/d/*.conf", "etc/ssh/d/a.conf": "Include sshd_config more", "etc/ssh/more": "Port 26" }, [26]],
  [{ "etc/systemd/system/ssh.socket.d/port.conf": "[Socket]\nListenStream=\nListenStream=[::]:27\n" }, [22, 27]],
  [{ "etc/default/ssh": 'SSHD_OPTS="-p 28 -o Port=29"' }, [22, 28, 29]],
])("finds the SSH ports in %j", async ([files, ports]) => {
  expect(await new SshPorts(machineWith(files)).read()).toEqual(ports);
});

test("remembers the command line of a server that has stopped", async () => {
  const root = machineWith({ "run/sshd.pid": "7\n", "proc/7/cmdline": "sshd\0-p30\0-f\0/own", own: "Port 31" });
  const ssh = new SshPorts(root);
  await ssh.read();
  rmSync(join(root, "proc"), { recursive: true });
  expect(await ssh.read()).toEqual([30, 31]);
});
