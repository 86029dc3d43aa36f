/** Whether to color, and the meaning of each color. Colors never replace words. */
import { styleText } from "node:util";

/** The modes of `--color` with their help texts. */
export const colorModes = {
  auto: "on a terminal, unless NO_COLOR is set",
  always: "even into a pipe",
  never: "plain text",
} as const;
export type ColorMode = keyof typeof colorModes;

const styles = { good: "green", warning: "yellow", bad: "red", quiet: "dim", heading: "bold" } as const;
export type Tone = keyof typeof styles;
export type Paint = (tone: Tone, text: string) => string;

/** Leaves every text as it is. */
export const withoutColor: Paint = (_tone, text) => text;

/** The facts that `auto` depends on. */
export interface ColorInputs {
  readonly isTerminal: boolean;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** `always` and `never` win; `auto` colors terminals, unless NO_COLOR is set or the terminal is dumb. */
export function paintFor(mode: ColorMode, { isTerminal, environment }: ColorInputs): Paint {
  const isUnwanted = (environment["NO_COLOR"] ?? "") !== "" || environment["TERM"] === "dumb";
  if (mode === "never" || (mode === "auto" && (!isTerminal || isUnwanted))) return withoutColor;
  return (tone, text) => styleText(styles[tone], text, { validateStream: false });
}
