/** The words of commands, pages and logs for two machines that use one envoy key, and the advice for that case. */
import { wallText } from "../../core/kernel/time.ts";

/** Two machines use the key of an envoy. */
export type DuplicateJson = {
  /** host:port of each, as their bolt saw them. */
  readonly addresses: readonly string[];
  /** When they last took the connection from each other. */
  readonly seenMs: number;
};

export const newKeyCommand = "vigo enroll --new-key --hostname NAME";

export const duplicateAdvice: string = `on the cloned machine, stop vigo, then run ${newKeyCommand}`;

export function duplicateText({ addresses, seenMs }: DuplicateJson): string {
  return `its key is used from ${addresses.join(" and ")}, last at ${wallText(seenMs)}`;
}
