import type { Secret } from "@mesolite/api";
import { type ReactNode, useId, useState } from "react";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { useAction } from "../use-action.ts";
import { useReplaced } from "../use-replaced.tsx";
import { messages } from "./messages.ts";
import { secrets, setSecret } from "./secrets.ts";
import { usersText } from "./users.tsx";

interface Props {
  /** Empty if the user has to enter a name. */
  readonly name: string;
  /** The existing secret, if its value is being replaced. */
  readonly present: Secret | undefined;
  readonly close: () => void;
}

/** A dialog for entering the value of a secret. The value is never displayed again. */
export function SetSecret({ name, present, close }: Props): ReactNode {
  const [typedName, setName] = useState(name);
  const [value, setValue] = useState("");
  const [isShown, setShown] = useState(false);
  const { entry: replaced, notice, check } = useReplaced(secrets, (list) => list, typedName.trim());
  const set = useAction(() => check().then(() => setSecret(typedName, value)), close);
  const ids = { name: useId(), value: useId() };
  return (
    <PlanDialog
      title={present ? messages.replaceTitle(name) : messages.setOne}
      confirm={replaced ? messages.replaceValue : messages.set}
      isPending={set.isPending}
      error={set.error}
      run={() => set.run(false)}
      close={close}
    >
      <div className="form">
        {!present && (
          <div className="field">
            <label htmlFor={ids.name}>{messages.name}</label>
            <input
              id={ids.name}
              value={typedName}
              placeholder={messages.nameHint}
              required
              spellCheck={false}
              autoComplete="off"
              data-autofocus={name === "" || undefined}
              onChange={({ currentTarget }) => setName(currentTarget.value)}
            />
          </div>
        )}
        <div className="field">
          <label htmlFor={ids.value}>{messages.value}</label>
          <textarea
            id={ids.value}
            className={isShown ? "mono" : "mono concealed"}
            value={value}
            rows={2}
            required
            spellCheck={false}
            autoComplete="off"
            data-autofocus={name !== "" || undefined}
            onChange={({ currentTarget }) => setValue(currentTarget.value)}
          />
        </div>
        <div className="field flag">
          <label>
            <input type="checkbox" checked={isShown} onChange={({ currentTarget }) => setShown(currentTarget.checked)} />
            {messages.showValue}
          </label>
        </div>
        {notice}
        {replaced && replaced.apps.length > 0 && (
          <p className="muted">{messages.restartNeeded(usersText({ ...replaced, jobs: [] }))}</p>
        )}
      </div>
    </PlanDialog>
  );
}
