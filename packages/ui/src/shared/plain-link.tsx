import type { CSSProperties, ReactNode } from "react";
import { hashOf } from "./hash-of.ts";

interface Props {
  /** A route path, such as `/agents/$agentId`. */
  readonly to: string;
  readonly params?: Readonly<Record<string, string>>;
  readonly search?: Readonly<Record<string, string>>;
  /** The label for screen readers, for links whose content alone is ambiguous. */
  readonly label?: string;
  readonly className?: string;
  /** Whether the link points to the current page. */
  readonly isCurrent?: boolean;
  readonly style?: CSSProperties;
  readonly children: ReactNode;
}

/**
 * A lightweight in-app link for tables. The router's `Link` subscribes to the router, which is costly with dozens of links in a
 * table.
 */
export function PlainLink({ to, params, search, label, className, isCurrent, style, children }: Props): ReactNode {
  return (
    <a
      href={hashOf(to, params, search)}
      className={className}
      style={style}
      aria-label={label}
      aria-current={isCurrent ? "page" : undefined}
    >
      {children}
    </a>
  );
}
