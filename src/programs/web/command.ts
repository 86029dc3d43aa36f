/** Builds commands to copy and paste. Text from a URL or an agent is quoted, so it always stays one word. */
import { quoted } from "../../core/kernel/text.ts";

/** `command` with `subject` as its last word, which is never read as an option. */
export function commandFor(command: string, subject: string): string {
  return `${command}${subject.startsWith("-") ? " --" : ""} ${quoted(subject)}`;
}

/** ` --name value`, for the end of a command; nothing without a value. */
export function optionText(name: string, value: string | null): string {
  return value === null ? "" : ` --${name}${value.startsWith("-") ? "=" : " "}${quoted(value)}`;
}
