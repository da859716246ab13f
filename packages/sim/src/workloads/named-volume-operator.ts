import type { Random } from "@mesolite/base";
import type { EventQueue } from "../platform/event-queue.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

/**
 * Keeps changing a group whose apps share two named volumes: it renames and updates the only writer of one, and enlarges it.
 * @returns a function that stops the operator
 */
export function startNamedVolumeOperator(queue: EventQueue, random: Random, operator: MarathonOperator): () => void {
  let [isStopped, name, size] = [false, 0, 20];
  function app(id: string, instances: number, volumes: readonly object[]): object {
    const env = { RELEASE: `${random.int(2)}` };
    return {
      id,
      cmd: "run",
      env,
      cpus: 0.01,
      mem: 8,
      instances,
      maxLaunchDelaySeconds: 60,
      container: { type: "MESOS", volumes },
    };
  }
  function act(): void {
    if (isStopped) return;
    queue.after(random.int(random.chance(0.3) ? 3_000 : 60_000), act);
    if (random.chance(0.4)) name++;
    if (random.chance(0.3)) size += 5;
    const apps = [
      app(`db${name}`, 1, [{ containerPath: "db", named: { name: "db", size } }]),
      app("web", random.int(3), [
        { containerPath: "db", mode: "RO", named: { name: "db" } },
        { containerPath: "media", named: { name: "media" } },
      ]),
    ];
    operator.write("update", "*", { method: "PUT", path: "/v2/groups/shared", body: { apps }, query: { force: ["true"] } });
  }
  queue.after(10_000 + random.int(120_000), act);
  return () => void (isStopped = true);
}
