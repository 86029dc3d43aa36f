/** The theme `authors` of random scenarios. */
import type { Theme } from "../theme.ts";

export const authorsTheme: Theme = () => ({ events: [] });
