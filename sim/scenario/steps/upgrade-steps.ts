/** The steps of scenario files that upgrade agents. */

export const upgradeSteps = [] as const;
