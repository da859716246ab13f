import type { Acls } from "@mesolite/http-api";

/** A principal that may view only the frameworks of the user with the same name. */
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

/** Returns whether the guest may view a framework, without evaluating the ACLs. */
export function isForGuests({ user }: { readonly user: string }): boolean {
  return user === guest;
}
