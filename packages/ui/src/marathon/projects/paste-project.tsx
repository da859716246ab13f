import type { Conversion, PastedProject } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { type ReactNode, useId, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { Chips } from "../../shared/chips.tsx";
import { Problem } from "../../shared/problem.tsx";
import { caller } from "../../shared/session.ts";
import { ChangeDialog } from "../change-dialog.tsx";
import { marathon } from "../client.ts";
import { TextField } from "../cluster/text-field.tsx";
import { messages } from "../messages.ts";
import { projectMessages as texts } from "./messages.ts";
import { Variables } from "./variables.tsx";

const pullCheckMs = 3_000;
const example = "name: blog\nservices:\n  web:\n    image: nginx\n    ports: [8080:80]";

export function PasteProject(): ReactNode {
  const groups = caller?.role === "deployer" ? caller.groups.map((group) => group.replace(/^\/*/, "/")) : [];
  const [typed, setTyped] = useState<PastedProject>({ text: "", name: "", group: groups[0] });
  const [asked, setAsked] = useState<{ readonly body: PastedProject; readonly atMs: number }>();
  const [fileId, navigate] = [useId(), useNavigate()];
  const { data, error, isFetching } = useQuery({
    queryKey: ["conversion", asked],
    queryFn: async ({ signal }) =>
      (await marathon.write<Conversion>("POST", "/v2/projects::convert", { body: asked?.body, isReadOnly: true, signal })).body,
    enabled: asked !== undefined,
    refetchInterval: ({ state }) => state.data?.pulling !== undefined && !state.error && pullCheckMs,
    staleTime: "static",
    gcTime: 0,
  });
  const { id = "", errors = [], pulling, release } = data ?? {};
  const warnings = data?.warnings.map((text) => (
    <p key={text} className="wait">
      {text}
    </p>
  ));
  return (
    <>
      <div className="bar editor-bar">
        <h1>{texts.newProject}</h1>
        <span className="muted opt">{texts.pasteHint}</span>
        <Button
          className="writes push"
          look="main"
          disabled={typed.text.trim() === "" || isFetching}
          isPending={isFetching}
          onClick={() => setAsked({ body: typed, atMs: Date.now() })}
        >
          {messages.seePlan}
        </Button>
      </div>
      <Problem error={error} />
      <div role="status">
        {pulling !== undefined && <p className="muted">{texts.pulling(pulling)}</p>}
        {errors.map((text) => (
          <p key={text} className="bad">
            {text}
          </p>
        ))}
      </div>
      <section className="card pad form">
        {groups.length > 1 && (
          <Chips
            label={texts.team}
            chips={groups.map((value) => ({ value, text: value }))}
            value={typed.group ?? ""}
            choose={(group) => setTyped({ ...typed, group })}
          />
        )}
        <TextField
          label={texts.name}
          value={typed.name}
          placeholder={texts.nameHint}
          change={(name) => setTyped({ ...typed, name })}
        />
        <div className="field">
          <label htmlFor={fileId}>{texts.file}</label>
          <textarea
            id={fileId}
            className="mono"
            rows={18}
            wrap="off"
            spellCheck={false}
            placeholder={example}
            value={typed.text}
            onChange={({ currentTarget }) => setTyped({ ...typed, text: currentTarget.value })}
          />
        </div>
      </section>
      {id !== "" && errors.length > 0 && typed.text.includes("$") && (
        <section className="section">
          <Variables id={id} />
        </section>
      )}
      {release && (
        <ChangeDialog
          title={`${texts.deploy} ${id}`}
          confirm={texts.deploy}
          change={{ method: "POST", path: "releases", body: release, isUnforced: true }}
          summary={() => warnings}
          close={() => setAsked(undefined)}
          done={() => void navigate({ to: "/projects/$projectId", params: { projectId: id } })}
        />
      )}
    </>
  );
}
