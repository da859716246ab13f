import type { Channel } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { catalogue } from "../../shared/language.ts";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { useAction } from "../use-action.ts";
import { whoami } from "../use-read-only.ts";
import { Choice, RemoveButton, ShownOnce } from "./dialogs.tsx";
import { messages } from "./messages.ts";
import { channelList, cluster } from "./queries.ts";
import { Section } from "./section.tsx";
import { TextField } from "./text-field.tsx";

const texts = catalogue({
  en: {
    channels: "Channels",
    none: "Nobody is notified. A channel gets one message when a problem starts, and one when it ends.",
    add: "Add channel",
    name: "Name",
    format: "Format",
    formats: { json: "Signed JSON webhook", slack: "Slack", mail: "E-mail", heartbeat: "Heartbeat" },
    url: "URL",
    releases: "Also report successful releases",
    team: "Team",
    wholeCluster: "Whole cluster",
    target: "Target",
    state: "State",
    works: "OK",
    failing: "Failing",
    test: "Test",
    delivered: "Delivered",
    remove: "Remove",
    removeOf: (name: string) => `Remove ${name}`,
    removePlan: "The channel gets no further messages.",
    secret: "Signing secret",
  },
  zh: {
    channels: "渠道",
    none: "目前不会通知任何人。问题出现和结束时，渠道各收到一条消息。",
    add: "添加渠道",
    name: "名称",
    format: "格式",
    formats: { json: "带签名的 JSON Webhook", slack: "Slack", mail: "电子邮件", heartbeat: "心跳" },
    url: "URL",
    releases: "同时通知成功的发布",
    team: "团队",
    wholeCluster: "整个集群",
    target: "目标",
    state: "状态",
    works: "正常",
    failing: "发送失败",
    test: "测试",
    delivered: "已送达",
    remove: "删除",
    removeOf: (name: string) => `删除 ${name}`,
    removePlan: "该渠道将不再收到消息。",
    secret: "签名密钥",
  },
});

export function NotificationsPage(): ReactNode {
  const query = useQuery(channelList);
  const [isAdding, setAdding] = useState(false);
  return (
    <>
      <div className="bar">
        <h1>{messages.notifications}</h1>
      </div>
      <Section
        title={texts.channels}
        query={query}
        action={
          <Button look="main" className="writes" onClick={() => setAdding(true)}>
            {texts.add}
          </Button>
        }
      >
        {({ channels }) => (
          <DataTable label={texts.channels} rows={channels} columns={columns} rowKey={({ name }) => name} empty={texts.none} />
        )}
      </Section>
      {isAdding && <AddChannel close={() => setAdding(false)} />}
    </>
  );
}

const columns: CellColumn<Channel>[] = [
  { key: "name", title: texts.name, value: ({ name }) => name, cell: ({ name }) => <b>{name}</b> },
  {
    key: "state",
    title: texts.state,
    value: ({ failure }) => failure?.error ?? "",
    cell: ({ failure }) => (
      <>
        <StateLabel tone={failure ? "bad" : "ok"}>{failure ? texts.failing : texts.works}</StateLabel>{" "}
        <span className="muted">{failure?.error}</span>
      </>
    ),
  },
  { key: "format", title: texts.format, isOptional: true, value: ({ format }) => texts.formats[format] },
  { key: "team", title: texts.team, isOptional: true, value: ({ team }) => team ?? texts.wholeCluster },
  { key: "target", title: texts.target, isOptional: true, value: ({ target }) => target },
  { key: "creator", title: messages.createdBy, isOptional: true, value: ({ createdBy }) => createdBy },
  { key: "actions", title: messages.actions, actions: true, value: () => "", cell: (channel) => <Actions {...channel} /> },
];

function Actions({ name, failure }: Channel): ReactNode {
  const test = useAction(() => cluster.call("POST /channels/{name}/test", { params: { name } }));
  return (
    <>
      <span role="status" className="muted">
        {test.error?.message ?? (test.isSuccess && !failure && texts.delivered)}
      </span>
      <Button isSmall look="quiet" isPending={test.isPending} onClick={() => test.run(false)}>
        {texts.test}
      </Button>
      <RemoveButton
        title={texts.removeOf(name)}
        confirm={texts.remove}
        send={() => cluster.call("DELETE /channels/{name}", { params: { name } })}
      >
        <p>{texts.removePlan}</p>
      </RemoveButton>
    </>
  );
}

function AddChannel({ close }: { close: () => void }): ReactNode {
  const [format, setFormat] = useState<Channel["format"]>("json");
  const [url, setUrl] = useState("");
  const [team, setTeam] = useState(useQuery(whoami).data?.teams?.[0] ?? "");
  const [releases, setReleases] = useState(false);
  const [secret, setSecret] = useState<string>();
  const add = useAction(async () => {
    const added = await cluster.call("POST /channels", {
      body: { url: url.trim(), format, releases: releases || undefined, team: team.trim() || undefined },
    });
    if (added.secret === undefined) close();
    else setSecret(added.secret);
  });
  if (secret !== undefined) return <ShownOnce title={texts.add} label={texts.secret} value={secret} close={close} />;
  const example = format === "mail" ? "smtp://USER:PASSWORD@HOST:587?from=ADDRESS&to=ADDRESS" : "https://";
  return (
    <PlanDialog
      title={texts.add}
      confirm={texts.add}
      isPending={add.isPending}
      error={add.error}
      run={() => add.run(false)}
      close={close}
    >
      <div className="form">
        <Choice label={texts.format} options={texts.formats} value={format} change={setFormat} />
        <TextField label={texts.url} value={url} change={setUrl} placeholder={example} />
        <TextField label={texts.team} value={team} change={setTeam} placeholder={texts.wholeCluster} />
        <div className="field flag">
          <label>
            <input type="checkbox" checked={releases} onChange={({ currentTarget }) => setReleases(currentTarget.checked)} />
            {texts.releases}
          </label>
        </div>
      </div>
    </PlanDialog>
  );
}
