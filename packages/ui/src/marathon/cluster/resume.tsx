import type { ResumeRequest, Suspension } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Banner } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { catalogue } from "../../shared/language.ts";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import { useAction } from "../use-action.ts";
import { whoami } from "../use-read-only.ts";
import { cluster, status } from "./queries.ts";

const texts = catalogue({
  en: {
    suspended: "Suspended",
    reasons: {
      withdrawn: "It was removed or changed, and a backup has returned it.",
      rebuild: "The cluster was rebuilt from a backup.",
      passwordReset: "The password of its creator was reset.",
      provider: "The identity provider does not confirm the person. Their next login resumes it.",
    },
    resume: "Resume",
    resumeOf: (name: string) => `Resume ${name}`,
    plan: "Everyone who has its password or token gets access again.",
    resumeAll: "Resume all",
    afterRebuild:
      "The rebuild has suspended access. Remove the users, tokens and login rules that were withdrawn since the backup.",
    planOfAll:
      "All users, tokens and rules of single sign-on that the rebuild has suspended work again, as they were in the backup.",
  },
  zh: {
    suspended: "已暂停",
    reasons: {
      withdrawn: "它曾被删除或更改，后来由备份恢复。",
      rebuild: "集群已从备份重建。",
      passwordReset: "其创建者的密码已被重置。",
      provider: "身份提供方未能确认此人。此人下次登录后即可恢复。",
    },
    resume: "恢复",
    resumeOf: (name: string) => `恢复 ${name}`,
    plan: "所有持有其密码或令牌的人都将重新获得访问权限。",
    resumeAll: "全部恢复",
    afterRebuild: "重建后访问权限已暂停。请先删除备份之后已撤销的用户、令牌和登录规则。",
    planOfAll: "因重建而暂停的所有用户、令牌和单点登录规则都将按备份中的状态恢复。",
  },
});

interface AccountProps {
  readonly name: string;
  readonly principal?: string | undefined;
  readonly suspension?: Suspension | undefined;
}

/** The name of a user or token in its table, with its suspension. */
export function AccountName({ name, principal = name, suspension }: AccountProps): ReactNode {
  const isAdmin = useQuery(whoami).data?.role === "admin";
  if (!suspension) return <b>{name}</b>;
  const reason = texts.reasons[suspension.reason];
  return (
    <>
      <b>{name}</b> <StateLabel tone="wait">{texts.suspended}</StateLabel>{" "}
      {isAdmin && (
        <ResumeButton label={texts.resume} title={texts.resumeOf(name)} body={{ principals: [principal] }} plan={texts.plan} />
      )}
      <div className="muted">{reason}</div>
    </>
  );
}

export function ResumeAfterRebuild(): ReactNode {
  if (!useQuery(status).data?.warnings.some(({ code }) => code === "accessSuspended")) return null;
  return (
    <Banner isBad={false}>
      <span>{texts.afterRebuild}</span>
      <ResumeButton label={texts.resumeAll} title={texts.resumeAll} body={{ all: true }} plan={texts.planOfAll} />
    </Banner>
  );
}

function ResumeButton({
  label,
  title,
  body,
  plan,
}: {
  label: string;
  title: string;
  body: ResumeRequest;
  plan: string;
}): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const close = (): void => setOpen(false);
  const { isPending, error, ...action } = useAction(() => cluster.call("POST /resume", { body }), close);
  return (
    <>
      <Button isSmall aria-label={title} onClick={() => setOpen(true)}>
        {label}
      </Button>
      {isOpen && (
        <PlanDialog
          title={title}
          confirm={texts.resume}
          isPending={isPending}
          error={error}
          run={() => action.run(false)}
          close={close}
        >
          <p>{plan}</p>
        </PlanDialog>
      )}
    </>
  );
}
