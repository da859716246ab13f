/** The exit statuses of Apache Marathon that Mesolite uses. */
export const exitStatus = { noCoordination: 100, uncaught: 107, cannotBind: 111, invalidFlag: 112 } as const;
