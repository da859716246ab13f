import type { EndedSession, NamedToken, Session } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useMemo, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { Banner } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { catalogue } from "../../shared/language.ts";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { useAction } from "../use-action.ts";
import { whoami } from "../use-read-only.ts";
import { Choice, RemoveButton, ShownOnce } from "./dialogs.tsx";
import { messages } from "./messages.ts";
import { cluster, listPollMs, tokenList } from "./queries.ts";
import { AccountName } from "./resume.tsx";
import { Expiry, Section } from "./section.tsx";
import { TextField, wordsOf } from "./text-field.tsx";
import { Users } from "./users.tsx";

const texts = catalogue({
  en: {
    tokens: "Tokens",
    noToken: "No token. A token lets CI deploy the apps of one team.",
    create: "Create token",
    name: "Name",
    team: "Team",
    projects: "Limit to projects",
    projectsHint: "All, or for example shop-pr-*",
    lastUsed: "Last used",
    never: "never",
    useIt: "Use it as MESOLITE_TOKEN",
    sessions: "Sessions",
    noSession: "No session.",
    user: "User",
    client: "Client",
    clients: { browser: "Browser", cli: "CLI" },
    loggedIn: "Logged in",
    revokeOf: (name: string) => `Revoke ${name}`,
    revokePlan: "It stops working immediately, and its open streams and terminals are closed.",
    sessionPlan: "The tokens and join tokens that it created are revoked too.",
    ended:
      "The session has ended. If it was stolen, check the audit log for changed apps and settings, joined machines, and downloaded credentials.",
    revoked: "Also revoked:",
    remaining: "Created by its user, and still working:",
    kinds: {
      token: "token",
      joinToken: "join token",
      user: "password of",
      channel: "channel",
      frameworkSecret: "framework secret of",
    },
  },
  zh: {
    tokens: "令牌",
    noToken: "没有令牌。CI 可以用令牌部署一个团队的应用。",
    create: "创建令牌",
    name: "名称",
    team: "团队",
    projects: "限定项目",
    projectsHint: "全部，或例如 shop-pr-*",
    lastUsed: "上次使用",
    never: "从未",
    useIt: "将其用作 MESOLITE_TOKEN",
    sessions: "会话",
    noSession: "没有会话。",
    user: "用户",
    client: "客户端",
    clients: { browser: "浏览器", cli: "命令行" },
    loggedIn: "登录时间",
    revokeOf: (name: string) => `吊销 ${name}`,
    revokePlan: "它将立即失效，其打开的事件流和终端会被关闭。",
    sessionPlan: "它创建的令牌和加入令牌也会被吊销。",
    ended: "会话已结束。如果它曾被盗用，请在审计日志中检查被更改的应用和设置、新加入的机器以及被下载的凭据。",
    revoked: "同时吊销：",
    remaining: "由该用户创建且仍然有效：",
    kinds: { token: "令牌", joinToken: "加入令牌", user: "用户密码", channel: "通知渠道", frameworkSecret: "框架密钥" },
  },
});

export function AccessPage(): ReactNode {
  const caller = useQuery({ ...whoami, refetchInterval: listPollMs }).data;
  const tokens = useQuery(tokenList);
  const sessions = useQuery({
    queryKey: ["cluster", "sessions"],
    queryFn: ({ signal }) => cluster.call("GET /sessions", { signal }),
    refetchInterval: listPollMs,
  });
  const [isCreating, setCreating] = useState(false);
  const [ended, setEnded] = useState<EndedSession>();
  const sessionColumns = useMemo(() => sessionColumnsWith(setEnded), []);
  return (
    <>
      <div className="bar">
        <h1>{messages.access}</h1>
      </div>
      {caller?.role === "admin" && <Users self={caller.principal} />}
      <Section
        title={texts.tokens}
        query={tokens}
        action={
          <Button className="writes" onClick={() => setCreating(true)}>
            {texts.create}
          </Button>
        }
      >
        {(data) => (
          <DataTable
            label={texts.tokens}
            rows={data.tokens}
            columns={tokenColumns}
            rowKey={({ name, team }) => `${team}/${name}`}
            empty={texts.noToken}
          />
        )}
      </Section>
      <Section title={texts.sessions} query={sessions}>
        {(data) => (
          <>
            {ended && <EndedNote ended={ended} />}
            <DataTable
              label={texts.sessions}
              rows={data.sessions}
              columns={sessionColumns}
              rowKey={({ id }) => id}
              empty={texts.noSession}
            />
          </>
        )}
      </Section>
      {isCreating && <CreateToken ownTeam={caller?.teams?.[0] ?? ""} close={() => setCreating(false)} />}
    </>
  );
}

function EndedNote({ ended }: { ended: EndedSession }): ReactNode {
  const lists = (["revoked", "remaining"] as const).filter((list) => ended[list].length > 0);
  return (
    <Banner>
      <div>
        {texts.ended}
        {lists.map((list) => (
          <div key={list}>
            <b>{texts[list]}</b> {ended[list].map(({ kind, name }) => `${texts.kinds[kind]} ${name}`).join(", ")}
          </div>
        ))}
      </div>
    </Banner>
  );
}

function lastColumns<Row extends Session | NamedToken>(
  nameOf: (row: Row) => string,
  revoke: (row: Row) => Promise<void>,
): CellColumn<Row>[] {
  return [
    {
      key: "expiry",
      title: messages.expiry,
      value: ({ expiresAtMs }) => expiresAtMs,
      cell: ({ expiresAtMs }) => <Expiry atMs={expiresAtMs} nowMs={Date.now()} />,
    },
    {
      key: "actions",
      title: messages.actions,
      actions: true,
      value: () => "",
      cell: (row) => (
        <RemoveButton title={texts.revokeOf(nameOf(row))} confirm={messages.revoke} send={() => revoke(row)}>
          <p>{texts.revokePlan}</p>
          {"client" in row && <p>{texts.sessionPlan}</p>}
        </RemoveButton>
      ),
    },
  ];
}

const tokenColumns: CellColumn<NamedToken>[] = [
  { key: "name", title: texts.name, value: ({ name }) => name, cell: (token) => <AccountName {...token} /> },
  { key: "team", title: texts.team, value: ({ team, projects }) => (projects ? `${team}/${projects.join(", ")}` : team) },
  { key: "creator", title: messages.createdBy, isOptional: true, value: ({ createdBy }) => createdBy },
  {
    key: "used",
    title: texts.lastUsed,
    isOptional: true,
    value: ({ lastUsedAtMs = 0 }) => lastUsedAtMs,
    cell: ({ lastUsedAtMs }) => (lastUsedAtMs === undefined ? texts.never : <Ago atMs={lastUsedAtMs} />),
  },
  ...lastColumns<NamedToken>(
    ({ name }) => name,
    ({ name, team }) => cluster.call("DELETE /tokens/{name}", { params: { name }, query: { team } }),
  ),
];

const sessionColumnsWith = (onEnded: (ended: EndedSession) => void): CellColumn<Session>[] => [
  { key: "user", title: texts.user, value: ({ user }) => user, cell: ({ user }) => <b>{user}</b> },
  { key: "client", title: texts.client, value: ({ client }) => texts.clients[client] },
  { key: "from", title: messages.address, isOptional: true, value: ({ from }) => from },
  {
    key: "start",
    title: texts.loggedIn,
    isOptional: true,
    value: ({ createdAtMs }) => createdAtMs,
    cell: ({ createdAtMs }) => <Ago atMs={createdAtMs} />,
  },
  ...lastColumns<Session>(
    ({ id, user }) => `${user} (${id})`,
    ({ id }) => cluster.call("DELETE /sessions/{id}", { params: { id } }).then(onEnded),
  ),
];

const lifetimes = Object.fromEntries([7, 30, 90, 365].map((days) => [String(days), messages.days(days)]));

function CreateToken({ ownTeam, close }: { ownTeam: string; close: () => void }): ReactNode {
  const [name, setName] = useState("");
  const [team, setTeam] = useState(ownTeam);
  const [limit, setLimit] = useState("");
  const projects = limit.trim() === "" ? undefined : wordsOf(limit);
  const [days, setDays] = useState("90");
  const [token, setToken] = useState<string>();
  const body = { name: name.trim(), team: team.trim(), projects, lifetimeSeconds: Number(days) * 86_400 };
  const { isPending, error, ...create } = useAction(async () => setToken((await cluster.call("POST /tokens", { body })).token));
  if (token !== undefined) return <ShownOnce title={texts.create} label={texts.useIt} value={token} close={close} />;
  return (
    <PlanDialog
      title={texts.create}
      confirm={messages.createIt}
      isPending={isPending}
      error={error}
      run={() => create.run(false)}
      close={close}
    >
      <div className="form">
        <TextField label={texts.name} value={name} change={setName} />
        <TextField label={texts.team} value={team} change={setTeam} />
        <TextField label={texts.projects} value={limit} change={setLimit} placeholder={texts.projectsHint} />
        <Choice label={messages.validFor} options={lifetimes} value={days} change={setDays} />
      </div>
    </PlanDialog>
  );
}
