import type { ReactNode } from "react";
import { catalogue } from "../../shared/language.ts";
import { RemoveButton } from "./dialogs.tsx";
import { cluster } from "./queries.ts";

const texts = catalogue({
  en: {
    heading: "Confirm the rebuild",
    button: "Confirm",
    plan: "This cluster replaces the old one. It deletes the backups that have expired, and its own become the default for a rebuild.",
    unlessTest: "Do not confirm a test of a rebuild, which would then delete the real cluster's backups.",
  },
  zh: {
    heading: "确认重建",
    button: "确认",
    plan: "此集群将取代旧集群。它会删除已过期的备份，其自身的备份将成为重建时的默认备份。",
    unlessTest: "如果只是测试重建，请勿确认，否则会删除真实集群的备份。",
  },
});

export function ConfirmRebuild(): ReactNode {
  return (
    <RemoveButton title={texts.heading} confirm={texts.button} send={() => cluster.call("POST /confirm-rebuild")}>
      <p>{texts.plan}</p>
      <p className="bad">{texts.unlessTest}</p>
    </RemoveButton>
  );
}
