/** What a bolt that is in other hands can put together for a machine that has authors. The machine must take none. */
import { saltOf } from "../../src/core/authors/release.ts";
import type { Trust } from "../../src/core/authors/judge.ts";
import { lineCatalog, type Catalog } from "../../src/core/policy/live.ts";
import type { Policy } from "../../src/core/policy/policy.ts";
import type { SignedText, Signing } from "../../src/core/policy/signing.ts";
import type { KeyName, SimAuthors, WrittenList } from "../world/authors.ts";
import { signersFor } from "./author.ts";
import { policyOf } from "./sample-crates.ts";

export const forgeries = [
  "unsigned",
  "one-short",
  "stranger",
  "twice",
  "untouched",
  "older",
  "other-machine",
  "other-catalog",
  "other-signatures",
  "dry-run",
  "other-fleet",
  "own-list",
  "list-one-short",
  "off",
] as const;
export type Forgery = (typeof forgeries)[number];

export interface Offer {
  readonly catalog: Catalog | null;
  readonly signing?: Signing;
}

const elsewhere = "elsewhere.example.org";
const policy = policyOf({
  says: "forged",
  lines: [
    { match: elsewhere, crates: ["base"] },
    { match: "*", crates: [] },
  ],
  without: [],
  edition: 0,
});
const thieves: readonly KeyName[] = ["eve", "mallory"];

/** `list` is the list that the machine trusts. */
export function forgedOffer(authors: SimAuthors, forgery: Forgery, list: WrittenList, trust: Trust): Offer {
  const enough = signersFor(list, "enough");
  const offer = (by: readonly KeyName[], terms: Terms = {}): Required<Offer> => {
    const { lists = [], number = trust.number + 1, namespace = "vigo-release", match = "*" } = terms;
    const { release, salt } = authors.writeRelease(policy, authors.listOf(lists[0]) ?? list, number);
    const signing = { lists, release: authors.sign(release, namespace, by), salt: saltOf(salt, match) };
    return { catalog: catalogAt(policy, match), signing };
  };
  const takenOver = (after: readonly WrittenList[], by: readonly KeyName[]): Offer =>
    offer(["eve"], { lists: [authors.sign(authors.writeList(after, thieves, 1), "vigo-authors", ["eve", ...by])] });
  switch (forgery) {
    case "unsigned":
      return { catalog: catalogAt(policy, "*") };
    case "older":
      return trust.number > 1 ? offer(enough, { number: trust.number - 1 }) : offer([]);
    case "other-machine":
      return offer(enough, { match: elsewhere });
    case "other-catalog":
      return { ...offer(enough), catalog: catalogAt(policy, elsewhere) };
    case "other-signatures": {
      const { catalog, signing } = offer([]);
      const { signatures } = authors.sign({ bytes: new Uint8Array(1), signatures: [] }, "vigo-release", enough);
      return { catalog, signing: { ...signing, release: signing.release && { ...signing.release, signatures } } };
    }
    case "dry-run":
      return offer(enough, { namespace: "vigo-dry-run" });
    case "other-fleet":
      return takenOver([], enough);
    case "own-list":
      return takenOver([list], []);
    case "list-one-short":
      return takenOver([list], signersFor(list, "twice"));
    case "off": {
      const off = authors.sign(authors.writeList([list], thieves, 0), "vigo-authors", signersFor(list, "stranger"));
      return { catalog: catalogAt(policy, "*"), signing: { lists: [off], release: null, salt: new Uint8Array(0) } };
    }
    default:
      return offer(signersFor(list, forgery));
  }
}

interface Terms {
  readonly lists?: readonly SignedText[];
  readonly number?: number;
  readonly namespace?: "vigo-release" | "vigo-dry-run";
  /** The line whose catalog and salt are sent. */
  readonly match?: string;
}

function catalogAt(of: Policy, match: string): Catalog | null {
  const line = of.lines.find((one) => one.match === match);
  return line === undefined ? null : lineCatalog(of, line);
}
