import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { versionOf } from "./api.ts";
import type { App } from "./app.ts";
import { replacement } from "./change.ts";
import { DefinitionEditor } from "./definition-editor.tsx";
import { type Draft, appForm } from "./form-fields.ts";
import { podForm } from "./pod-fields.ts";
import { messages } from "./messages.ts";

/** Shows and edits the definition of an existing app. */
export function EditApp({ app }: { app: App }): ReactNode {
  const { data } = useQuery({
    ...versionOf(app, app.version ?? ""),
    enabled: app.version !== undefined,
    placeholderData: (before) => before, // Keeps the user's input when another client changes the app.
  });
  if (!data) return null;
  return (
    <DefinitionEditor
      first={writable(data)}
      title={app.id}
      isNew={false}
      form={app.pod ? podForm : appForm}
      changeOf={(body) => replacement(app, body)}
      hint={messages.editHint}
    />
  );
}

/** Removes the fields that Marathon sets. */
function writable({ version: _version, versionInfo: _info, ...definition }: Draft): Draft {
  return definition;
}
