import { Link, getRouteApi } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Tabs } from "../shared/tabs.tsx";
import { DefinitionEditor } from "./definition-editor.tsx";
import { newAppForm } from "./form-fields.ts";
import { emptyPod, podForm } from "./pod-fields.ts";
import { messages } from "./messages.ts";
import { projectMessages } from "./projects/messages.ts";
import { PasteProject } from "./projects/paste-project.tsx";

const emptyApp = { id: "/", cmd: "", cpus: 0.1, mem: 64, instances: 1 };
const route = getRouteApi("/create");

/** Creates an app or a pod from a form or from JSON, or a project from a Compose file. */
export function CreatePage(): ReactNode {
  const { tab = "app" } = route.useSearch();
  const isPod = tab === "pod";
  const path = isPod ? "pods" : "apps";
  const tabs = [
    { key: "app", text: messages.application },
    { key: "pod", text: messages.podTitle },
    { key: "compose", text: projectMessages.compose },
  ];
  return (
    <>
      <nav className="crumbs">
        <Link to="/">{messages.applications}</Link> /
      </nav>
      <Tabs label={messages.create} tabs={tabs} value={tab} />
      {tab === "compose" ? (
        <PasteProject />
      ) : (
        <DefinitionEditor
          key={tab}
          heading={isPod ? messages.newPod : messages.newApp}
          first={isPod ? emptyPod : emptyApp}
          form={isPod ? podForm : newAppForm}
          isNew
          changeOf={(body) => ({ method: "POST", path, body })}
          hint={isPod ? messages.createPodHint : messages.createHint}
        />
      )}
    </>
  );
}
