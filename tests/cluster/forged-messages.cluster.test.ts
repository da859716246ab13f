import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import * as start from "../../packages/cluster/test/start.ts";
import { fetchText, tlsFrom, useClusterTls } from "../../packages/net/src/index.ts";
import { openLab } from "../../packages/net/test/lab.ts";

test(
  "with VERIFY_SENDERS, an agent registers, but no other client can speak for it or the master",
  { timeout: 60_000 },
  async () => {
    const lab = openLab();
    const env = { ...lab.env(["127.0.0.1"]), LIBPROCESS_SSL_VERIFY_SENDERS: "true" };
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    onTestFinished(() => {
      vi.unstubAllEnvs();
      useClusterTls(undefined);
    });
    const login = lab.write("login", "agent secret");
    const master = await start.master(`--credentials=${login}`, "--authenticate_agents");
    onTestFinished(() => master.stop());
    const agent = await start.agent(join(lab.folder, "agent"), master, `--credential=${login}`);
    onTestFinished(() => agent.stop());
    const registered = async (): Promise<string> => (await fetchText(`${agent.url}/metrics/snapshot`)).text;
    await expect.poll(registered, { timeout: 40_000 }).toMatch(/"slave\\?\/registered":\s*1/);

    useClusterTls(tlsFrom({ MESOLITE_CA_FILE: lab.write("trusted.pem", lab.authority.certificate) }));
    const [ofMaster, ofAgent] = [`master@${new URL(master.url).host}`, `slave(1)@${new URL(agent.url).host}`];
    const statusOf = async (from: string, to: string, name: string): Promise<number> => {
      const [id, address] = to.split("@");
      const url = `https://${address}/${id}/mesos.internal.${name}Message`;
      return (await fetchText(url, { json: "", headers: { "Libprocess-From": from } })).status;
    };
    for (const name of ["RunTask", "Shutdown", "FrameworkToExecutor"]) expect(await statusOf(ofMaster, ofAgent, name)).toBe(403);
    for (const name of ["UnregisterSlave", "StatusUpdate"]) expect(await statusOf(ofAgent, ofMaster, name)).toBe(403);
    expect(await statusOf("executor(1)@127.0.0.1:1", ofAgent, "RegisterExecutor")).toBe(202);
    expect(await statusOf("scheduler-1@127.0.0.1:1", ofMaster, "RegisterFramework")).toBe(202);
  },
);
