import type { Volume } from "@mesolite/api";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

/** A mount of a named volume at a directory of the same name. */
export function mount(name: string, named: object = {}, more: object = {}): object {
  return { containerPath: name.replaceAll("/", "-"), named: { name, ...named }, ...more };
}

export function user(id: string, volumes = [mount("media")], more: Record<string, unknown> = {}): Record<string, unknown> {
  return sleepApp(id, 1, { container: { type: "MESOS", volumes }, ...more });
}

export function job(id: string, volumes = [mount("media")], more: object = {}): object {
  return { id, run: { cmd: "report", cpus: 1, mem: 32, disk: 0, volumes }, ...more };
}

export function on(host: string): Record<string, unknown> {
  return { constraints: [["hostname", "IS", host]] };
}

export function deploy(c: FakeCluster, ...apps: readonly object[]): void {
  const { status, text } = c.http("PUT", "/v2/apps?force=true", apps);
  if (status !== 200) throw new Error(text);
  c.advance(12_000);
}

export function hostsOf(c: FakeCluster, id?: string): string[] {
  return c.running(id).map(({ agent }) => agent.hostname);
}

export function listed(c: FakeCluster, query = ""): readonly Volume[] {
  return c.http("GET", `/v2/volumes${query}`).json.volumes;
}

export function explained(c: FakeCluster, id: string): string {
  return JSON.stringify(c.http("GET", `/v2/apps${id}/explain`).json.causes);
}

export function taskOf(c: FakeCluster, id: string): string {
  return c.running(id)[0]?.info.task_id.value ?? "";
}
