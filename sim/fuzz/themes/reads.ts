/** The theme `reads` of random scenarios. */
import type { Theme } from "../theme.ts";

export const readsTheme: Theme = () => ({ events: [] });
