/** The answers of the verbs in key-verbs.ts as JSON. */

export type KeyAnswerJson =
  | {
      readonly answer: "recovery";
      readonly genesis: string;
      /** The public half. */
      readonly key: string;
      /** The last rows that it has signed. */
      readonly cut: readonly string[];
      /** The bolt that may replace it. */
      readonly oldest: { readonly bolt: string; readonly name: string } | null;
      readonly former: readonly {
        readonly key: string;
        readonly by: string;
        readonly byName: string;
        readonly replacedMs: number;
        /** The cut with which it can still remove that bolt; null: it is void. */
        readonly undoCut: string | null;
      }[];
    }
  | {
      readonly answer: "recovery-replaced";
      readonly key: string;
      readonly row: string | null;
      readonly dryRun: boolean;
    }
  | { readonly answer: "removal-draft"; readonly payload: string; readonly notAsked: readonly string[] }
  | { readonly answer: "envoy-admitted"; readonly envoy: string; readonly hostname: string; readonly dryRun: boolean }
  | {
      readonly answer: "token-envoys";
      /** Each with the bolt that let it in. */
      readonly envoys: readonly {
        readonly envoy: string;
        readonly hostname: string;
        readonly bolt: string;
        readonly boltName: string;
      }[];
      /** For the next page; null after the last. */
      readonly next: string | null;
      readonly missing: readonly string[];
    };
