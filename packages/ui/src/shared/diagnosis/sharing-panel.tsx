import type { RoleSharing } from "@mesolite/api";
import type { ReactNode } from "react";
import { catalogue } from "../language.ts";
import * as zh from "./sharing-zh.ts";
import { sentence, translate } from "./translate.ts";

const messages = catalogue({
  en: { facts: "Cluster sharing", remedies: "What would help" },
  zh: { facts: "集群资源共享", remedies: "解决办法" },
});

/** Shows who has the resources that a role lacks, what the master does about it, and what would free them. */
export function SharingPanel({ sharing: { facts, remedies } }: { sharing: RoleSharing }): ReactNode {
  return (
    <div className="sharing">
      <Sentences title={messages.facts} texts={facts.map((fact) => translate(fact, fact.text, zh.fact))} />
      <Sentences title={messages.remedies} texts={remedies.map((remedy) => translate(remedy, remedy.text, zh.remedy))} />
    </div>
  );
}

function Sentences({ title, texts }: { title: string; texts: readonly string[] }): ReactNode {
  if (texts.length === 0) return null;
  return (
    <section aria-label={title}>
      <h3>{title}</h3>
      <ul>
        {[...new Set(texts)].map((text) => (
          <li key={text}>{sentence(text)}</li>
        ))}
      </ul>
    </section>
  );
}
