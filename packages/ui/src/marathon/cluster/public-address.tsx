import type { ReactNode } from "react";
import { Button } from "../../shared/button.tsx";
import { catalogue } from "../../shared/language.ts";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { useEdited } from "../../shared/use-edited.ts";
import { useAction } from "../use-action.ts";
import type { Member } from "./machine-state.ts";
import { messages } from "./messages.ts";
import { cluster } from "./queries.ts";
import { TextField } from "./text-field.tsx";

const texts = catalogue({
  en: {
    set: "Set",
    title: (name: string) => `Set the public address of ${name}`,
    save: "Save",
    hint: "The IPv4 address or host name at which users reach this machine. Links to apps use it. Leave it empty to remove it.",
    onMaster:
      "Clients also fail over to it. With a public address, this machine's Marathon listens on all interfaces, so it restarts when you add or remove one. Tasks keep running.",
  },
  zh: {
    set: "设置",
    title: (name: string) => `设置 ${name} 的公网地址`,
    save: "保存",
    hint: "用户访问这台机器所用的 IPv4 地址或主机名，应用的链接会使用它。留空则移除。",
    onMaster:
      "客户端故障转移时也会使用它。有公网地址时，这台机器的 Marathon 会监听所有网络接口，因此添加或移除时会重启。任务继续运行。",
  },
});

/** A table cell. `edit` is for administrators. */
export function PublicAddress({ machine, edit }: { machine: Member; edit: ((machine: Member) => void) | undefined }): ReactNode {
  const { name, publicAddress } = machine;
  const address = publicAddress && <span className="mono">{publicAddress}</span>;
  if (!edit) return address;
  return (
    <>
      {address}{" "}
      <Button isSmall look="quiet" aria-label={texts.title(name)} onClick={() => edit(machine)}>
        {texts.set}
      </Button>
    </>
  );
}

/** The counterpart of `mesolite cluster public-address`. */
export function PublicAddressDialog({ machine, close }: { machine: Member; close: () => void }): ReactNode {
  const { value, setValue, isUnchanged } = useEdited(machine.publicAddress ?? "");
  const request = { params: { name: machine.name }, body: { publicAddress: value.trim() || undefined } };
  const save = useAction(() => cluster.call("POST /machines/{name}/public-address", request), close);
  return (
    <PlanDialog
      title={texts.title(machine.name)}
      confirm={texts.save}
      isUnchanged={isUnchanged}
      isPending={save.isPending}
      error={save.error}
      run={() => save.run(false)}
      close={close}
    >
      <div className="form">
        <TextField label={messages.publicAddress} value={value} change={setValue} data-autofocus />
        <p className="muted">
          {texts.hint} {machine.role === "master" && texts.onMaster}
        </p>
      </div>
    </PlanDialog>
  );
}
