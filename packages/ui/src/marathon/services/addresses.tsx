import type { ServiceAddress } from "@mesolite/api";
import { withPublicAddresses } from "@mesolite/client";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { serviceProblemText } from "../diagnosis/text.ts";
import { serviceMessages as messages } from "./messages.ts";
import { serviceQuery } from "./service.ts";

/** Shows where clients reach an app or pod, and why it receives no traffic. */
export function Addresses({ appId }: { appId: string }): ReactNode {
  const { data: service, error } = useQuery(serviceQuery(appId));
  const isIsolated = service?.addresses.some(({ isolated }) => isolated) === true;
  return (
    <section className="card pad addresses" aria-label={messages.addresses}>
      <h2>{messages.addresses}</h2>
      <ul>
        {service &&
          withPublicAddresses(service).addresses.map((one) => <Address key={one.address} {...one} isIsolated={isIsolated} />)}
        {service?.addresses.length === 0 && <li className="muted">{messages.noAddress}</li>}
        {error && !service && <li className="muted">{messages.notLoaded}</li>}
      </ul>
      {service && service.problems.length > 0 && (
        <div className="problem" role="status">
          {service.problems.map((problem, i) => (
            <p key={i}>{serviceProblemText(problem)}</p>
          ))}
        </div>
      )}
      {service?.failedRequests && (
        <div className="problem" role="status">
          <strong>{messages.failedRequests}</strong>
          {service.failedRequests.map((one) => (
            <p key={one.reason}>{messages.failure(one)}</p>
          ))}
        </div>
      )}
    </section>
  );
}

function Address({
  kind,
  address,
  unserved,
  loopback,
  allPorts,
  access,
  redirectsTo,
  isIsolated,
}: ServiceAddress & { isIsolated: boolean }): ReactNode {
  // A browser cannot open a URL with a wildcard host.
  const isLink = kind === "url" && !unserved && !loopback && /^https?:\/\/[^*/]+(\/|$)/.test(address);
  const inside = isIsolated ? messages.onNetworks : messages.addressKinds.dns;
  const reach = allPorts ? messages.allPorts(inside) : inside;
  return (
    <li>
      {isLink ? (
        <a className="link mono" href={address} target="_blank" rel="noreferrer">
          {address}
        </a>
      ) : (
        <span className="mono">{address}</span>
      )}
      {kind !== "url" && <span className="muted"> {kind === "dns" ? reach : messages.addressKinds[kind]}</span>}
      {access && <span className="muted"> ({access.map((name) => messages.access[name]).join(", ")})</span>}
      {redirectsTo && <span className="muted"> {messages.redirectsTo(redirectsTo)}</span>}
      {loopback && <span className="muted"> {messages.loopback}</span>}
      {unserved && <span className="muted"> {messages.unserved}</span>}
    </li>
  );
}
