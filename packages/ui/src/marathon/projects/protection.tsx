import type { Project } from "@mesolite/api";
import { type ReactNode, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { marathon } from "../client.ts";
import { TextField, wordsOf } from "../cluster/text-field.tsx";
import { useAction } from "../use-action.ts";
import { projectMessages as texts } from "./messages.ts";

/** Shows a project's protection, with the buttons that change or lift it. */
export function Protection({ project }: { project: Project }): ReactNode {
  const [open, setOpen] = useState<"protect" | "unprotect">();
  const { id, protection, expiresAt } = project;
  const close = (): void => setOpen(undefined);
  return (
    <>
      {protection?.releasers && <div>{texts.onlyBy(protection.releasers)}</div>}
      {protection?.branch && <div>{texts.onlyFrom(protection.branch)}</div>}
      {protection?.protectedBy && <div className="muted">{texts.setBy(protection.protectedBy)}</div>}
      {!protection && <div>{texts.unprotected}</div>}
      {!expiresAt && (
        <div className="writes project-actions">
          <Button isSmall onClick={() => setOpen("protect")}>
            {protection ? texts.changeProtection : texts.protect}
          </Button>
          {protection && (
            <Button isSmall onClick={() => setOpen("unprotect")}>
              {texts.unprotect}
            </Button>
          )}
        </div>
      )}
      {open === "protect" && <ProtectDialog project={project} close={close} />}
      {open === "unprotect" && <UnprotectDialog id={id} close={close} />}
    </>
  );
}

function ProtectDialog({ project: { id, protection, release }, close }: { project: Project; close: () => void }): ReactNode {
  const [branch, setBranch] = useState((protection ?? release?.revision)?.branch ?? "");
  const [names, setNames] = useState(protection?.releasers?.join(", ") ?? "");
  const releasers = wordsOf(names);
  const rules = { ...(branch.trim() !== "" && { branch: branch.trim() }), ...(releasers.length > 0 && { releasers }) };
  const action = useAction(() => marathon.projects.protect(id, rules), close);
  return (
    <PlanDialog
      title={`${texts.protect} ${id}`}
      confirm={texts.protect}
      isDisabled={Object.keys(rules).length === 0}
      isPending={action.isPending}
      error={action.error}
      run={() => action.run(false)}
      close={close}
    >
      <p>{texts.protectEffect}</p>
      <div className="form">
        <TextField label={texts.releasers} value={names} change={setNames} placeholder={texts.anyDeployer} data-autofocus />
        <TextField label={texts.branch} value={branch} change={setBranch} placeholder={texts.anyCheckout} />
      </div>
    </PlanDialog>
  );
}

function UnprotectDialog({ id, close }: { id: string; close: () => void }): ReactNode {
  const action = useAction(() => marathon.projects.unprotect(id), close);
  return (
    <PlanDialog
      title={`${texts.unprotect} ${id}`}
      confirm={texts.unprotect}
      isDanger
      isPending={action.isPending}
      error={action.error}
      run={() => action.run(false)}
      close={close}
    >
      <p>{texts.unprotectEffect}</p>
    </PlanDialog>
  );
}
