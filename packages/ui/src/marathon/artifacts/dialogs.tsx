import type { ArtifactList } from "@mesolite/api";
import { type ReactNode, useId, useState } from "react";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { useAction } from "../use-action.ts";
import { deleteArtifact, uploadArtifact } from "./artifacts.ts";
import { messages } from "./messages.ts";

export function UploadDialog({ list, close }: { list: ArtifactList; close: () => void }): ReactNode {
  const [directory, setDirectory] = useState((list.teams.length === 1 && list.teams[0]?.group) || "/");
  const [files, setFiles] = useState<readonly File[]>([]);
  const pathOf = ({ name }: File): string => `/${directory.trim()}/${name}`.replace(/\/+/g, "/");
  const upload = useAction(async () => {
    for (const file of files) await uploadArtifact(pathOf(file), file);
  }, close);
  const ids = { files: useId(), directory: useId() };
  return (
    <PlanDialog
      title={messages.uploadFiles}
      confirm={messages.upload}
      isPending={upload.isPending}
      error={upload.error}
      run={() => upload.run(false)}
      close={close}
    >
      <div className="form">
        <div className="field">
          <label htmlFor={ids.files}>{messages.chosenFiles}</label>
          <input
            id={ids.files}
            type="file"
            multiple
            required
            data-autofocus
            onChange={({ currentTarget }) => setFiles(Array.from(currentTarget.files ?? []))}
          />
        </div>
        <div className="field">
          <label htmlFor={ids.directory}>{messages.directory}</label>
          <input
            id={ids.directory}
            value={directory}
            spellCheck={false}
            autoComplete="off"
            onChange={({ currentTarget }) => setDirectory(currentTarget.value)}
          />
          <p className="muted">{messages.directoryHint}</p>
        </div>
        {files.map(pathOf).map((path) => (
          <p key={path}>
            <code className="mono">{path}</code> {list.artifacts.some((one) => one.path === path) && <b>{messages.replaces}</b>}
          </p>
        ))}
      </div>
    </PlanDialog>
  );
}

export function DeleteDialog({ path, close }: { path: string; close: () => void }): ReactNode {
  const remove = useAction(() => deleteArtifact(path), close);
  return (
    <PlanDialog
      title={messages.removeTitle(path)}
      confirm={messages.remove}
      isDanger
      isPending={remove.isPending}
      error={remove.error}
      run={() => remove.run(false)}
      close={close}
    >
      <p>{messages.removePlan}</p>
    </PlanDialog>
  );
}
