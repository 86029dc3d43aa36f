/** What `vigo status` and `vigo authors` say of the list and the release that this machine holds. */
import { wallMs } from "../../../adapters/os/clock.ts";
import { ageText } from "../../../adapters/wording/amount-text.ts";
import { isOn } from "../../../core/authors/judge.ts";
import { namesOf } from "../../../core/authors/list.ts";
import { pinText } from "../../../core/authors/release.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { refusalLine } from "../resources/resource-refusal.ts";
import { authorsLost } from "../../../core/agent/authors-gate.ts";
import { loadAuthors } from "./saved.ts";

export type AuthorsStatus =
  | { readonly state: "off" | "lost" }
  | {
      readonly state: "on";
      readonly pin: string;
      /** False: the list was taken on first use. */
      readonly isPinned: boolean;
      /** Null until a bolt has shown the list of the pin. */
      readonly list: { readonly number: number; readonly need: number; readonly names: readonly string[] } | null;
      /** `number`: its author's clock, in ms. */
      readonly release: { readonly number: number; readonly signers: readonly string[] } | null;
    };

export function authorsStatus(stateFolder: string): AuthorsStatus {
  const saved = loadAuthors(stateFolder);
  if (saved === "lost") return { state: "lost" };
  if (saved === null || !isOn(saved.trust)) return { state: "off" };
  const { trust, isPinned, policy } = saved;
  const { terms } = trust;
  const list = terms === null ? null : { number: terms.number, need: terms.need, names: namesOf(terms.authors) };
  const release = policy === null ? null : { number: policy.number, signers: policy.signers };
  return { state: "on", pin: pinText(trust), isPinned, list, release };
}

export function authorsFacts(status: AuthorsStatus): readonly (readonly [string, string])[] {
  if (status.state !== "on") return [["authors", status.state === "lost" ? refusalLine(authorsLost) : "off"]];
  const { list, release, pin, isPinned } = status;
  const names = list === null ? "not shown by a bolt yet" : `list ${list.number}: ${list.names.join(", ")}`;
  const signed = ({ number, signers }: NonNullable<typeof release>): string =>
    `of ${wallText(number)} (${ageText(Math.max(0, wallMs() - number))} old), signed by ${signers.join(", ")}`;
  return [
    ["release", release === null ? "none yet" : signed(release)],
    ["authors", `${names}; pin ${pin}${isPinned ? "" : ", taken on first use"}`],
  ];
}
