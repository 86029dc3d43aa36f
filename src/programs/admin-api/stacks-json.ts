/** The JSON of previews, pulls and signatures. Bytes are hex. */

export type StacksAnswerJson =
  /** Bytes null: nothing is served. `unseen`: a later version that is not here yet. */
  | {
      readonly answer: "policy-export";
      readonly version: number;
      readonly bytes: string | null;
      readonly unseen: number | null;
    }
  /** Null: this bolt does not have it. */
  | { readonly answer: "policy-file"; readonly bytes: string | null }
  | { readonly answer: "uploaded"; readonly digest: string }
  | { readonly answer: "authors"; readonly isOn: boolean; readonly signing: string | null }
  | {
      readonly answer: "pulled";
      readonly version: number;
      readonly tree: string;
      readonly isLive: boolean;
      readonly folder: string;
      readonly written: readonly string[];
      readonly removed: readonly string[];
      /** The folder with the files that were replaced or removed; null without any. */
      readonly keptIn: string | null;
      readonly dryRun: boolean;
    };

export type PreviewJson = {
  /** The digest of the policy that it was compared with; empty without one. */
  readonly after: string;
  /** Without secrets; of a file its digest and size. */
  readonly texts: readonly {
    readonly what: "added" | "removed" | "changed";
    readonly of: "line" | "crate" | "resource" | "file" | "rendering";
    readonly name: string;
    readonly before: string;
    readonly after: string;
    /** A file whose lines are not to be shown. */
    readonly isPrivate?: boolean;
  }[];
  /** What was published at another bolt since this server's last publish or pull. */
  readonly elsewhere: { readonly version: number; readonly bolt: string; readonly comment: string } | null;
  /** The digests of its files that the bolt does not hold. */
  readonly lacking: readonly string[];
};

export type SignaturesJson = {
  /**
   * `waiting`: a proposal; `closed`: one that was published or overtaken. `beside`, `foreign`: under a list of authors
   * that this bolt does not follow.
   */
  readonly state: "signed" | "unsigned" | "waiting" | "closed" | "beside" | "foreign";
  readonly by: readonly string[];
  /** How many more authors have to sign, at least. */
  readonly missing: number;
};
