import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { projects, versionOf } from "./api.ts";
import type { App } from "./app.ts";
import { editing } from "./change.ts";
import { DefinitionEditor } from "./definition-editor.tsx";
import { appForm } from "./form-fields.ts";
import { podForm } from "./pod-fields.ts";
import { messages } from "./messages.ts";
import { Banner } from "../shared/banner.tsx";
import { Button } from "../shared/button.tsx";
import { loadEditorInput } from "./draft.ts";
import { editableVersion } from "./edited-definition.ts";
import { maskKeys } from "./mask-keys.ts";
import { projectMessages } from "./projects/messages.ts";

/** Shows and edits the definition of an existing app. */
export function EditApp({ app }: { app: App }): ReactNode {
  const { data } = useQuery({
    ...versionOf(app, app.version ?? ""),
    enabled: app.version !== undefined,
    placeholderData: (before) => before, // Keeps the user's input when another client changes the app.
  });
  // The count from when the page was opened, so that an autoscaling decision is not reported as a conflicting change.
  const [instances] = useState(app.instances);
  const [isRevealed, reveal] = useState(() => loadEditorInput(editing(app, {}, {})) !== undefined);
  const listed = useQuery(projects);
  if (!data || listed.isPending) return null;
  const isOwned = listed.data?.some(({ services }) => services.includes(app.id));
  const first = editableVersion(data, instances);
  const [plain, masked] = [first, maskKeys(first)].map((one) => JSON.stringify(one, undefined, 2));
  if (!isRevealed && (isOwned || masked !== plain))
    return (
      <>
        <Banner>
          <span>{isOwned ? projectMessages.owned : projectMessages.masked}</span>
          <Button className="writes" isSmall onClick={() => reveal(true)}>
            {projectMessages.editAnyway}
          </Button>
        </Banner>
        <pre className="card pad mono masked-definition">{masked}</pre>
      </>
    );
  return (
    <DefinitionEditor
      first={first}
      title={app.id}
      isNew={false}
      form={app.pod ? podForm : appForm}
      changeOf={(body, base) => editing(app, body, base)}
      hint={messages.editHint}
    />
  );
}
