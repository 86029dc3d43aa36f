/** The options that say how a scenario is played and judged, for all commands that play some. */
import type { Command } from "commander";

const modeOptions = {
  "--bytes": "encode, verify and decode on every hop",
  "--real-crypto": "Ed25519 instead of stand-in signatures",
  "--strict": "fail a run when something is refused and no expectation asks for that",
  "--fail-on-limitations": "fail a run of a file that passes only by a known limitation",
} as const;

type ModeFlag = keyof typeof modeOptions;

/** Adds these options, or all of them. */
export function withModeOptions(command: Command, flags = Object.keys(modeOptions) as readonly ModeFlag[]): Command {
  for (const flag of flags) command.option(flag, modeOptions[flag], false);
  return command;
}
