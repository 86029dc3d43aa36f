/** The theme `upgrades` of random scenarios. */
import type { Theme } from "../theme.ts";

export const upgradesTheme: Theme = () => ({ events: [] });
