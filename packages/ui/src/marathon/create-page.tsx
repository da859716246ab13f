import { Link, getRouteApi } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Tabs } from "../shared/tabs.tsx";
import { DefinitionEditor } from "./definition-editor.tsx";
import { appForm } from "./form-fields.ts";
import { emptyPod, podForm } from "./pod-fields.ts";
import { words } from "./words.ts";

const emptyApp = { id: "/", cmd: "", cpus: 0.1, mem: 64, instances: 1 };
const route = getRouteApi("/create");

/** A new application or pod, from a form or from its JSON. */
export function CreatePage(): ReactNode {
  const { tab = "app" } = route.useSearch();
  const isPod = tab === "pod";
  const path = isPod ? "pods" : "apps";
  const tabs = [
    { key: "app", text: words.application },
    { key: "pod", text: words.podTitle },
  ];
  return (
    <>
      <nav className="crumbs">
        <Link to="/">{words.applications}</Link> /
      </nav>
      <Tabs label={words.create} tabs={tabs} value={tab} />
      <DefinitionEditor
        key={tab}
        heading={isPod ? words.newPod : words.newApp}
        first={isPod ? emptyPod : emptyApp}
        form={isPod ? podForm : appForm}
        isNew
        changeOf={(body) => ({ method: "POST", path, body })}
        hint={isPod ? words.createPodHint : words.createHint}
      />
    </>
  );
}
