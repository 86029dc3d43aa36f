/** A throw-away root confines files, but no shell command. These are the commands of a trial that act on the machine. */
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import { hidePrivateKeys } from "../../core/policy/private-keys.ts";
import { fieldOf, resourceId, type Resource } from "../../core/policy/resource.ts";
import { whyNotTried } from "./bare-root.ts";

/** The fields that a shell runs, with their keys in a crate. */
const shellFields = { onlyIf: "only_if", unless: "unless", run: "run", check: "check", wholeCheck: "check" };

function commandsOf(resource: Resource): string[] {
  return Object.entries(shellFields).flatMap(([name, key]) => {
    const text = fieldOf(resource, name);
    return typeof text === "string" ? `${key}: ${text.trim()}` : [];
  });
}

/** The resources for which a trial may start a shell. */
export function reachingMachine(catalog: readonly Resource[]): readonly Resource[] {
  // A package with a condition on a path may be left out, and then keeps no command from running.
  const certain = catalog.filter(({ when }) => when === undefined);
  return catalog.filter((one) => commandsOf(one).length > 0 && whyNotTried(one, certain) === null);
}

export function questionAbout(resources: readonly Resource[]): string {
  const indented = (text: string, indent: string): string[] =>
    hidePrivateKeys(text)
      .split("\n")
      .map((line) => indent + sanitizeForTerminal(line));
  return [
    "--root does not confine commands. These would run on this machine, with your privileges, where they are due:",
    ...resources.flatMap((one) => [
      ...indented(resourceId(one), "  "),
      ...indented(commandsOf(one).join("\n"), "    "),
    ]),
    "Run them on this machine? If not, the trial goes on without them.",
  ].join("\n");
}

export function ranText(ids: Iterable<string>): string {
  const names = [...ids].map((id) => hidePrivateKeys(id)).join(", ");
  return `--root does not confine commands, so the commands, guards or checks of these resources ran on this machine: ${names}. --no-commands leaves them out.`;
}
