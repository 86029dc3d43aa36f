/**
 * The policy that a bolt serves: for each hostname the catalog of the first matching line, made once for each line. A
 * check-in costs one look-up and one comparison of fingerprints. Catalogs are cached up to a memory limit.
 */
import { Bug, required } from "../kernel/assert.ts";
import { Malformed } from "../kernel/bytes.ts";
import { append, memoized } from "../kernel/collections.ts";
import { sha256Hex } from "../kernel/digest.ts";
import type { RowId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { decodePolicy, encodeCatalog, encodePolicy, levelOf, policyLevel } from "./codec.ts";
import { addedFor, keptFor, resourcesAt, resourcesFor, selectionFor, usualCount } from "./expansion.ts";
import { fillAll, fillText } from "./fill.ts";
import { tableOf, type LineTable } from "./line-table.ts";
import { sortResources, type SortResult } from "./order.ts";
import {
  composedLevel,
  firstLimits,
  policyLimits,
  type Crate,
  type Policy,
  type Selection,
  type PolicyLine,
  type Variables,
} from "./policy.ts";
import type { Resource } from "./resource.ts";
import { sourcesIn } from "./file-source.ts";
import { excessOf } from "./weight.ts";
import { conditionsLevel, isWanted, isWantedWith, type Known } from "./conditions/selection.ts";
import { leftOutOf, type LeftOut } from "./conditions/left-out.ts";
import { strictMark } from "./strict-mark.ts";

/** The resources for one machine. */
export interface Catalog {
  /** First 16 bytes of the SHA-256 of `bytes`, as 32 hex digits. */
  readonly fingerprint: string;
  /** Encoded by `encodeCatalog`. */
  readonly bytes: Uint8Array;
}

/** A live policy as plain state. */
export interface PolicyImage {
  readonly version: number;
  readonly digest: string;
  readonly row: RowId | null;
  /** Encoded by `encodePolicy`. */
  readonly bytes: Uint8Array;
}

export class LivePolicy {
  /** The version in its POLICY row. */
  readonly version: number;
  readonly digest: string;
  /** The POLICY row that published it; null on a standalone server. */
  readonly row: RowId | null;
  readonly policy: Policy;
  /** The level of software that a bolt needs to read this policy. No catalog in it needs a higher one. */
  readonly level: number;
  #bytes: Uint8Array | null;
  readonly #table: LineTable<PolicyLine>;
  readonly #fingerprints = new Map<PolicyLine, string>();
  readonly #levels = new Map<PolicyLine, number>();
  /** The lines whose catalogs may be too large for older agents. */
  #largeLines: ReadonlySet<PolicyLine | undefined> | undefined;
  /** A cache; the oldest entry is dropped first. */
  readonly #catalogs = new Map<PolicyLine, Catalog>();
  #catalogBytes = 0;

  /** If the policy was decoded from `bytes`, passing them spares encoding it again. */
  constructor(
    policy: Policy,
    version: number,
    digest: string,
    row: RowId | null = null,
    bytes: Uint8Array | null = null,
  ) {
    this.#bytes = bytes;
    this.version = version;
    this.digest = digest;
    this.row = row;
    this.policy = policy;
    this.level = policyLevel(policy);
    this.#table = tableOf(policy.lines);
  }

  static restore({ version, digest, row, bytes }: PolicyImage): LivePolicy {
    const policy = decodePolicy(bytes);
    if (policy instanceof Malformed) throw new Bug(`a policy that was served cannot be read: ${policy.message}`);
    return new LivePolicy(policy, version, digest, row, bytes);
  }

  image(): PolicyImage {
    const { version, digest, row } = this;
    return { version, digest, row, bytes: this.bytes() };
  }

  /** The encoded policy, computed once. Callers must not change it. */
  bytes(): Uint8Array {
    return (this.#bytes ??= encodePolicy(this.policy));
  }

  /** The catalog for a hostname; null when no line matches, and the machine is left as it is. */
  catalogFor(hostname: Hostname): Catalog | null {
    const line = this.#table.find(hostname);
    return line === undefined ? null : (this.#catalogs.get(line) ?? this.#makeCatalog(line));
  }

  /** The fingerprint of the catalog for a hostname; empty when no line matches. */
  fingerprintFor(hostname: Hostname): string {
    const line = this.#table.find(hostname);
    return line === undefined ? "" : (this.#fingerprints.get(line) ?? this.#makeCatalog(line).fingerprint);
  }

  /** The fingerprint of a line's catalog. The catalog is not kept, since its machines may be those of other bolts. */
  fingerprintOf(line: PolicyLine): string {
    return this.#fingerprints.getOrInsertComputed(line, () => lineCatalog(this.policy, line).fingerprint);
  }

  /** The level that the agent of a hostname needs to read its catalog (SK-4). */
  levelFor(hostname: Hostname): number {
    if (this.level === 1) return 1;
    const line = this.#table.find(hostname);
    if (line === undefined) return 1;
    return this.#levels.getOrInsertComputed(line, () =>
      Math.max(lineLevel(this.policy, line), this.#levelBySize(line)),
    );
  }

  /** Whether the catalog for a hostname names the file with this digest. */
  givesFile(hostname: Hostname, digest: string): boolean {
    const line = this.#table.find(hostname);
    if (line === undefined) return false;
    const gives = (crate: Crate): boolean => {
      const own = addedFor(crate, line).filter((at) => sourcesIn(resourcesAt(crate, [at]))[0]?.digest === digest);
      const usual = keptFor(crate, line, usualByDigest(crate).get(digest) ?? []);
      return resourcesAt(crate, [...usual, ...own]).some(
        (one) => isWantedWith(one, new Map([...crate.variables, ...line.variables])) !== false,
      );
    };
    return cratesOf(this.policy, line).some(gives);
  }

  /** The declarations that the variables of a hostname's line keep out of its catalog. `known` has its facts. */
  leftOutFor(hostname: Hostname, known?: Known): readonly LeftOut[] {
    const line = this.#table.find(hostname);
    if (line === undefined || this.level < conditionsLevel) return [];
    return leftOutOf(
      declaredBy(this.policy, line).filter((one) => isWanted(one) === false),
      known,
    );
  }

  /** The first line that matches a hostname. */
  lineFor(hostname: Hostname): PolicyLine | undefined {
    return this.#table.find(hostname);
  }

  /** The first lines that match a hostname in vain, because an earlier one does; if none does, the closest ones. */
  otherLinesFor(hostname: Hostname, count: number): readonly PolicyLine[] {
    return this.#table.others(hostname, count);
  }

  /** The level that a line needs for the size of its catalog alone: older agents have lower limits. */
  #levelBySize(line: PolicyLine): number {
    const { policy } = this;
    this.#largeLines ??= new Set(
      excessOf(policy, firstLimits).flatMap(({ type, at }) => (type === "line" ? [policy.lines[at]] : [])),
    );
    return this.#largeLines.has(line) ? composedLevel : 1;
  }

  #makeCatalog(line: PolicyLine): Catalog {
    const catalog = lineCatalog(this.policy, line);
    this.#fingerprints.set(line, catalog.fingerprint);
    this.#catalogs.set(line, catalog);
    this.#catalogBytes += catalog.bytes.length;
    for (const [oldest, { bytes }] of this.#catalogs) {
      if (this.#catalogBytes <= policyLimits.heldCatalogBytes) break;
      this.#catalogs.delete(oldest);
      this.#catalogBytes -= bytes.length;
    }
    return catalog;
  }
}

/** By the digest of a source, the places of the usual resources that have it. */
const usualByDigest = memoized((crate: Crate) => {
  const places = new Map<string, number[]>();
  for (const [at, one] of crate.resources.slice(0, usualCount(crate)).entries())
    for (const { digest } of sourcesIn([one])) append(places, digest, at);
  return places;
});

/** The catalog of a policy line. Authors sign its hash, so for a given policy its bytes must never change (AU-1). */
export function lineCatalog(policy: Policy, line: PolicyLine): Catalog {
  return catalogOf(catalogResources(policy, line));
}

/** What that catalog holds: the `lineResources`, and the mark if a crate is strict. */
export function catalogResources(policy: Policy, line: PolicyLine): readonly Resource[] {
  const ordered = sortResources(
    cratesOf(policy, line).flatMap((crate) => [...markOf(crate), ...declaredIn(crate, line)]),
  );
  return ordered.ok ? ordered.resources : [];
}

function markOf({ isStrict }: Crate): readonly Resource[] {
  return isStrict === true ? [strictMark] : [];
}

export function catalogOf(resources: readonly Resource[]): Catalog {
  const bytes = encodeCatalog(resources);
  return { bytes, fingerprint: catalogFingerprint(bytes) };
}

export function catalogFingerprint(bytes: Uint8Array): string {
  return sha256Hex(bytes, 32);
}

/** The digest of a policy in its POLICY row: SHA-256 of its bytes, 64 hex digits. */
export function policyDigest(bytes: Uint8Array): string {
  return sha256Hex(bytes);
}

/** The level of the catalog that a line gives. */
export function lineLevel(policy: Policy, line: PolicyLine): number {
  return cratesOf(policy, line).reduce((highest, crate) => Math.max(highest, levelOf(resourcesFor(crate, line))), 1);
}

export const cratesByName: (crates: Policy["crates"]) => ReadonlyMap<string, Policy["crates"][number]> = memoized(
  (crates: Policy["crates"]) => new Map(crates.map((crate) => [crate.name, crate])),
);

export function cratesOf({ crates }: Policy, line: PolicyLine): Crate[] {
  return line.crates.map((name) => required(cratesByName(crates).get(name), "a policy line names an unknown crate"));
}

const fingerprintOf = (resources: readonly Resource[]): string => catalogFingerprint(encodeCatalog(resources));
const usualContent = memoized((crate: Crate) =>
  fingerprintOf([...markOf(crate), ...crate.resources.slice(0, usualCount(crate))]),
);
const selectedContents = memoized((_crate: Crate) => new Map<Selection, string>());

/** A text that is equal for two crates and lines only if the lines get the same resources, variables aside. */
export function contentFor(crate: Crate, line: PolicyLine): string {
  const selection = selectionFor(crate, line);
  if (selection === undefined) return usualContent(crate);
  const known = selectedContents(crate).get(selection);
  if (known !== undefined) return known;
  const edits = selection.edits.map(({ at, removes, adds }) => [at, removes, adds.length]);
  const content = [usualContent(crate), edits, fingerprintOf(resourcesAt(crate, addedFor(crate, line)))].join(" ");
  selectedContents(crate).set(selection, content);
  return content;
}

/** The sorted resources of a line, with the variables of crates and lines filled in. */
export function lineResources(policy: Policy, line: PolicyLine, known?: Known): SortResult {
  return sortResources(declaredBy(policy, line), known);
}

/** The resources of a line before they are selected, merged and sorted. */
export function declaredBy(policy: Policy, line: PolicyLine): readonly Resource[] {
  return cratesOf(policy, line).flatMap((crate) => declaredIn(crate, line));
}

/** The same for one of the line's crates. */
export function declaredIn(crate: Crate, line: PolicyLine): readonly Resource[] {
  const values = new Map([...crate.variables, ...line.variables]);
  return resourcesFor(crate, line).map((resource) => fillResource(resource, values));
}

/** A resource with the values of its crate and line. */
export function fillResource(resource: Resource, values: ReadonlyMap<string, Variables[number][1]>): Resource {
  return fillAll(resource, (text) => fillText(text, (name) => values.get(name)));
}
