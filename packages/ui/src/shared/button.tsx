import type { ButtonHTMLAttributes, ReactNode } from "react";

interface Props extends ButtonHTMLAttributes<HTMLButtonElement> {
  /** Use one `main` button per page, for its primary action. */
  readonly look?: "main" | "danger" | "quiet";
  readonly isSmall?: boolean;
  readonly isPending?: boolean;
}

export function Button({ look, isSmall, isPending, className, type = "button", ...rest }: Props): ReactNode {
  const classes = ["btn", look, isSmall && "small", className].filter(Boolean).join(" ");
  return <button {...rest} type={type} className={classes} aria-busy={isPending || undefined} />;
}
