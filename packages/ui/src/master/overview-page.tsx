import { Link } from "@tanstack/react-router";
import { type ReactNode, useMemo } from "react";
import { locale, numberText } from "../shared/language.ts";
import { AttentionCard } from "./attention-card.tsx";
import { type FrameworkShare, frameworkShares, capacityOf } from "./cluster/summary.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { Loading } from "./loading.tsx";
import { Meters } from "./meters.tsx";
import { frameworkTones, Topology } from "./topology.tsx";
import { messages } from "./messages.ts";

/** Shows the cluster's capacity and how it is allocated. */
export function OverviewPage(): ReactNode {
  const { cluster, revision } = useCluster();
  const capacity = useMemo(() => capacityOf(cluster), [cluster, revision]);
  const shares = useMemo(() => frameworkShares(cluster, capacity.total), [cluster, revision, capacity]);
  const { agents, tasks, about } = cluster;
  const sums = [messages.agentsOf(agents.size), messages.frameworksOf(shares.length), messages.tasksOf(tasks.size - tasks.ended)];
  return (
    <>
      <div className="bar">
        <h1>{about?.cluster || messages.cluster}</h1>
        <span className="muted">{sums.join(" · ")}</span>
      </div>
      <Loading>
        <Meters capacity={capacity} />
        <div className="split">
          <Topology cluster={cluster} revision={revision} />
          <div className="side">
            <AttentionCard cluster={cluster} />
            <Shares shares={shares} />
          </div>
        </div>
      </Loading>
    </>
  );
}

const percent = new Intl.NumberFormat(locale, { style: "percent", maximumFractionDigits: 0 });
const maxShown = 12;

function Shares({ shares }: { shares: readonly FrameworkShare[] }): ReactNode {
  const tones = frameworkTones(shares.map(({ framework }) => framework.id));
  const isShared = shares.filter((share) => share.tasks > 0).length > 1; // If several frameworks have tasks, the topology view colours tasks by framework, and this table uses the same colours.
  if (shares.length === 0) return <div className="card empty">{messages.noFramework}</div>;
  return (
    <div className="card">
      <table className="table" aria-label={messages.frameworks}>
        <thead>
          <tr>
            <th>{messages.framework}</th>
            <th className="num" title={messages.shareHint}>
              {messages.share}
            </th>
            <th className="num">{messages.tasks}</th>
            <th className="opt">{messages.role}</th>
          </tr>
        </thead>
        <tbody>
          {shares.slice(0, maxShown).map(({ framework, share, tasks }) => (
            <tr key={framework.id}>
              <td>
                {isShared && <span className={`swatch ${tones.get(framework.id)}`} aria-hidden />}
                <Link to={"/frameworks/$frameworkId" as never} params={{ frameworkId: framework.id } as never}>
                  <b>{framework.name}</b>
                </Link>
              </td>
              <td className="num">{percent.format(share)}</td>
              <td className="num">{numberText(tasks)}</td>
              <td className="opt muted">{framework.roles.join(", ")}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
