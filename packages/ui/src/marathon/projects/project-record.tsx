import type { Project } from "@mesolite/api";
import type { ReactNode } from "react";
import { projectMessages as texts } from "./messages.ts";
import { Protection } from "./protection.tsx";

/** What the cluster records about a project, apart from its services and volumes. */
export function ProjectRecord({ project }: { project: Project }): ReactNode {
  const { sources, revision } = project;
  const facts = [
    [texts.repository, revision?.repository],
    [texts.directory, sources?.directory],
    [texts.composeFiles, sources?.files.join(" + ")],
    [texts.profiles, sources?.profiles.join(", ")],
    [texts.envFiles, sources?.envFiles.join(" + ")],
  ].filter(([, value]) => value);
  return (
    <section className="projects">
      <h2>{texts.settings}</h2>
      <dl className="card pad facts wide">
        {facts.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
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
