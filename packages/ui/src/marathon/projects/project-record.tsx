import type { Project } from "@mesolite/api";
import type { ReactNode } from "react";
import { projectMessages as texts } from "./messages.ts";
import { Protection } from "./protection.tsx";

/** What the cluster records about a project, apart from its services and volumes. */
export function ProjectRecord({ project }: { project: Project }): ReactNode {
  return (
    <section className="projects">
      <h2>{texts.settings}</h2>
      <dl className="card pad facts wide">
        <div>
          <dt>{texts.protection}</dt>
          <dd>
            <Protection project={project} />
          </dd>
        </div>
      </dl>
    </section>
  );
}
