/** The theme `claims` of random scenarios. */
import type { Theme } from "../theme.ts";

export const claimsTheme: Theme = () => ({ events: [] });
