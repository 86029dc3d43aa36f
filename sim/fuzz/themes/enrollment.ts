/** The theme `enrollment` of random scenarios. */
import type { Theme } from "../theme.ts";

export const enrollmentTheme: Theme = () => ({ events: [] });
