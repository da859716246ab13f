import type { Project } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { messages } from "../messages.ts";
import { secrets } from "../secrets/secrets.ts";
import { projectMessages as texts } from "./messages.ts";
import { Protection } from "./protection.tsx";

/** Shows a project's repository, files, secrets and protection. */
export function ProjectRecord({ project }: { project: Project }): ReactNode {
  const { sources, revision } = project;
  const isOwn = (id: string): boolean => id.slice(0, id.lastIndexOf("/")) === project.id;
  const supplied = (useQuery(secrets).data ?? [])
    .filter(({ name, apps }) => [`/${name}`, ...apps].some(isOwn))
    .map(({ name, changedBy }) => (changedBy ? `${name} · ${texts.setBy(changedBy)}` : name));
  const facts = [
    [texts.repository, revision?.repository],
    [texts.directory, sources?.directory],
    [texts.composeFiles, sources?.files.join(" + ")],
    [texts.profiles, sources?.profiles.join(", ")],
    [texts.envFiles, sources?.envFiles.join(" + ")],
    [messages.secrets, supplied.join("\n")],
  ].filter(([, value]) => value);
  return (
    <section className="project-record">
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
