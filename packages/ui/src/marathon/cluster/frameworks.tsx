import type { FrameworkConfig, Whoami } from "@mesolite/api";
import { type ReactNode, useId, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { Dialog } from "../../shared/dialog.tsx";
import { catalogue } from "../../shared/language.ts";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { useAction } from "../use-action.ts";
import { messages } from "./messages.ts";
import { cluster } from "./queries.ts";

const command = "mesolite framework config NAME";

const texts = catalogue({
  en: {
    frameworks: "Frameworks",
    connect: "Connect a framework",
    intro: "A Mesos framework needs the addresses, a certificate, a secret and a ZooKeeper path. Download them here, or run:",
    name: "Name of the framework",
    team: "Team (optional)",
    user: "Account that it runs as (optional)",
    create: "Create the files",
    usage:
      "Save these files in the framework's working directory, and load env.sh in the shell that starts it. They contain secrets.",
  },
  zh: {
    frameworks: "框架",
    connect: "接入框架",
    intro: "Mesos 框架需要地址、证书、密钥和 ZooKeeper 路径。可以在此下载，或运行：",
    name: "框架名称",
    team: "团队（可选）",
    user: "运行所用的账号（可选）",
    create: "生成文件",
    usage: "请将这些文件保存到框架的工作目录，并在启动框架的 shell 中加载 env.sh。文件包含机密信息。",
  },
});

/** The counterpart of `mesolite framework config`. */
export function Frameworks({ caller }: { caller: Whoami }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <section className="cluster-section" aria-label={texts.frameworks}>
      <div className="bar">
        <h2>{texts.frameworks}</h2>
        <span className="push" />
        <Button onClick={() => setOpen(true)}>{texts.connect}</Button>
      </div>
      <p className="muted">
        {texts.intro} <code className="mono">{command}</code>
      </p>
      {isOpen && <Connect caller={caller} close={() => setOpen(false)} />}
    </section>
  );
}

function Connect({ caller, close }: { caller: Whoami; close: () => void }): ReactNode {
  const id = useId();
  const [values, setValues] = useState({ name: "", team: "", user: "" });
  const [config, setConfig] = useState<FrameworkConfig>();
  const create = useAction(async () => {
    const body = { team: values.team || undefined, user: values.user || undefined };
    setConfig(await cluster.call("POST /frameworks/{name}/config", { params: { name: values.name }, body }));
  });
  if (config) return <Downloads config={config} close={close} />;
  const field = (key: keyof typeof values): ReactNode => (
    <div className="field">
      <label htmlFor={id + key}>{texts[key]}</label>
      <input
        id={id + key}
        value={values[key]}
        spellCheck={false}
        autoComplete="off"
        {...(key === "name" && { required: true, "data-autofocus": true })}
        onChange={({ currentTarget }) => setValues({ ...values, [key]: currentTarget.value.trim() })}
      />
    </div>
  );
  return (
    <PlanDialog
      title={texts.connect}
      confirm={texts.create}
      isPending={create.isPending}
      error={create.error}
      run={() => create.run(false)}
      close={close}
    >
      <div className="form">
        {field("name")}
        {caller.teams?.length !== 1 && field("team")}
        {caller.role === "admin" && field("user")}
      </div>
    </PlanDialog>
  );
}

function Downloads({ config, close }: { config: FrameworkConfig; close: () => void }): ReactNode {
  return (
    <Dialog title={config.name} close={close}>
      <div className="form">
        <p>{texts.usage}</p>
        <ul>
          {Object.entries(config.files).map(([name, content]) => (
            <li key={name}>
              <a className="mono" download={name} href={`data:application/octet-stream,${encodeURIComponent(content)}`}>
                {name}
              </a>
            </li>
          ))}
        </ul>
        {config.notes.map((note) => (
          <p key={note} className="muted">
            {note}
          </p>
        ))}
      </div>
      <div className="dialog-actions">
        <Button look="main" onClick={close}>
          {messages.done}
        </Button>
      </div>
    </Dialog>
  );
}
