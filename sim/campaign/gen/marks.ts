/** The marks of the core. `npm run generate` writes this file. */
export const marks: readonly string[] = [];
