/** Whether to color, and the meaning of each color. Colors never replace words. */
import picocolors from "picocolors";

/** The modes of `--color` with their help texts. */
export const colorModes = {
  auto: "on a terminal, unless NO_COLOR is set",
  always: "even into a pipe",
  never: "plain text",
} as const;
export type ColorMode = keyof typeof colorModes;
export type Tone = "good" | "warning" | "bad" | "quiet" | "heading";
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
  const colors = picocolors.createColors(mode === "always" || (mode === "auto" && isTerminal && !isUnwanted));
  const by: Readonly<Record<Tone, (text: string) => string>> = {
    good: colors.green,
    warning: colors.yellow,
    bad: colors.red,
    quiet: colors.dim,
    heading: colors.bold,
  };
  return (tone, text) => by[tone](text);
}
