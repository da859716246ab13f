import type { ServiceStatus } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, lazy, Suspense, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { Problem } from "../../shared/problem.tsx";
import { useRequest } from "../../shared/use-request.ts";
import { marathon } from "../client.ts";
import { serviceQuery } from "../services/service.ts";
import { networkMessages as messages } from "./messages.ts";

const ConnectionSteps = lazy(async () => ({ default: (await import("./connection-steps.tsx")).ConnectionSteps }));

/** Shows the networks of an app or pod and how to reach it from a laptop, and tests its connections. */
export function NetworkPanel({ appId }: { appId: string }): ReactNode {
  const { data: service } = useQuery(serviceQuery(appId));
  const [to, setTo] = useState("");
  const test = useRequest(() => marathon.networks.explain({ from: appId, to }));
  const networks = service?.addresses.some(({ allPorts }) => allPorts) ? (service.networks ?? []) : [];
  const command = `mesolite port-forward ${appId} ${forwardedPort(service)}`;
  return (
    <section className="card pad network" aria-label={messages.network}>
      <dl className="facts wide">
        {networks.length > 0 && (
          <div>
            <dt>{messages.networks}</dt>
            <dd className="mono">{networks.map(({ id, aliases }) => `${id} (${aliases.join(", ")})`).join("\n")}</dd>
          </div>
        )}
        <div>
          <dt>{messages.fromLaptop}</dt>
          <dd className="mono">{command}</dd>
        </div>
      </dl>
      <form
        className="field"
        onSubmit={(event) => {
          event.preventDefault();
          test.run();
        }}
      >
        <input
          aria-label={messages.target}
          placeholder={messages.example}
          required
          spellCheck={false}
          autoCapitalize="none"
          value={to}
          onChange={({ currentTarget }) => setTo(currentTarget.value)}
        />
        <Button type="submit" isPending={test.isPending}>
          {messages.test}
        </Button>
      </form>
      <Problem error={test.error} />
      <Suspense>{test.data && <ConnectionSteps {...test.data} />}</Suspense>
    </section>
  );
}

/** Only root can listen on a port below 1024, so such a port gets another local one. */
function forwardedPort(service: ServiceStatus | null | undefined): string {
  const index = service?.ports.findIndex(({ protocols }) => protocols.includes("tcp")) ?? -1;
  const { containerPort, hostPort } = service?.endpoints[0]?.ports[index] ?? {};
  // A definition without ports gets this one, on which an image rarely listens.
  if (service?.ports[index]?.name === "default" && hostPort === undefined) return "PORT";
  if (containerPort !== undefined) return containerPort < 1024 ? `${8000 + containerPort}:${containerPort}` : `${containerPort}`;
  return service?.ports[index]?.name ?? hostPort?.toString() ?? "PORT";
}
