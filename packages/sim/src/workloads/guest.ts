import type { Acls } from "@mesolite/http-api";

/** Somebody who may see some frameworks only: those of the user with his name. */
export const guest = "guest";

export const guestRules: Acls = {
  permissive: true,
  rules: {
    view_frameworks: [
      { principals: [guest], objects: [guest] },
      { principals: [guest], objects: "NONE" },
    ],
  },
};

/** What he sees, said without the rules. */
export function isForGuests({ user }: { readonly user: string }): boolean {
  return user === guest;
}
