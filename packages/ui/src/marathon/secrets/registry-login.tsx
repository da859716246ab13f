import { registryHostOf, type RegistryLogin as Login, registrySecretName, registrySecretValue } from "@mesolite/api";
import { type ReactNode, useId, useState } from "react";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { useAction } from "../use-action.ts";
import { useReplaced } from "../use-replaced.tsx";
import { messages } from "./messages.ts";
import { secrets, setSecret } from "./secrets.ts";

const exampleHost = "registry.example.com";

const keys = ["registry", "group", "username", "password"] as const;

/** A dialog that stores the same secret as `mesolite registry login`. */
export function RegistryLogin({ login, close }: { readonly login?: Login | undefined; readonly close: () => void }): ReactNode {
  const [values, setValues] = useState({ registry: "", group: "", username: "", password: "", ...login });
  const registry = registryHostOf(values.registry.trim());
  const name = registry && registrySecretName({ group: values.group.trim(), registry });
  const replaced = useReplaced(secrets, (list) => list, name);
  const store = useAction(async () => {
    if (!registry || !name) throw new Error(messages.invalidRegistry);
    await replaced.check();
    await setSecret(name, registrySecretValue(registry, values.username.trim(), values.password));
  }, close);
  const id = useId();
  return (
    <PlanDialog
      title={messages.addLogin}
      confirm={replaced.entry ? messages.replaceValue : messages.set}
      isPending={store.isPending}
      error={store.error}
      run={() => store.run(false)}
      close={close}
    >
      <div className="form">
        {keys.map((key) => (
          <div className="field" key={key}>
            <label htmlFor={id + key}>{messages[`${key}OfLogin`]}</label>
            <input
              id={id + key}
              type={key === "password" ? "password" : undefined}
              value={values[key]}
              placeholder={key === "registry" ? exampleHost : undefined}
              required={key !== "group"}
              spellCheck={false}
              autoComplete={key === "password" ? "new-password" : "off"}
              data-autofocus={key === "registry" || undefined}
              onChange={({ currentTarget }) => setValues({ ...values, [key]: currentTarget.value })}
            />
          </div>
        ))}
        <p className="muted">{messages.loginScope}</p>
        {replaced.notice}
      </div>
    </PlanDialog>
  );
}
